package dev.verdigris.access;

import org.jspecify.annotations.Nullable;

/// An authenticated user.
///
/// @param name the user's name
/// @param mayRegister whether the user may register services and checks. An admin always may
/// @param grants the tables to which the user is limited; null if the role applies to all tables
public record Identity(String name, Role role, boolean mayRegister, @Nullable Grants grants) {
  public Identity {
    mayRegister = mayRegister || role == Role.ADMIN;
  }

  public Identity(String name, Role role) {
    this(name, role, false, null);
  }

  public boolean hasRole(Role needed) {
    return role.includes(needed);
  }
}
