package dev.verdigris.access;

/// Somebody whose proof was accepted.
///
/// @param name as the configuration calls them
public record Identity(String name, Role role) {
  public boolean may(Role needed) {
    return role.includes(needed);
  }
}
