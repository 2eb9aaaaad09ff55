package dev.verdigris.access;

/// What somebody may do. Each role may also do what those before it may.
public enum Role {
  /// Read all tables and follow live queries.
  READ,
  /// Change rows.
  WRITE,
  /// Change the schema, and everything else.
  ADMIN;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }
}
