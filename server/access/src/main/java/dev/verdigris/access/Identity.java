package dev.verdigris.access;

/// An authenticated user.
///
/// @param name the user's name in the configuration
public record Identity(String name, Role role) {
  public boolean hasRole(Role needed) {
    return role.includes(needed);
  }
}
