package dev.verdigris.access;

/// An authenticated user.
///
/// @param name the user's name in the configuration
/// @param mayRegister whether the user may register services and checks. An admin always may
public record Identity(String name, Role role, boolean mayRegister) {
  public Identity {
    mayRegister = mayRegister || role == Role.ADMIN;
  }

  public Identity(String name, Role role) {
    this(name, role, false);
  }

  public boolean hasRole(Role needed) {
    return role.includes(needed);
  }
}
