package dev.verdigris.access;

/// A user's permissions. Each role includes the permissions of the roles before it.
public enum Role {
  /// Read all tables and subscribe to live queries.
  READ,
  /// Change rows.
  WRITE,
  /// Change the schema, and everything else.
  ADMIN;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }
}
