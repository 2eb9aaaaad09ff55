package dev.verdigris.postgres.sql.command;

/// The rules by which a statement from a PostgreSQL client is evaluated.
public enum Dialect {
  /// A statement has PostgreSQL's result or is rejected.
  POSTGRES,
  /// A statement that is valid in SQLite has SQLite's result.
  SQLITE
}
