package dev.verdigris.sqlite;

/// A run-time limit of one connection. It cannot exceed SQLite's compile-time limit.
///
/// Sources: sqlite.org/c3ref/c_limit_attached.html.
public enum Limit {
  /// Bytes of a text, blob or row.
  VALUE_BYTES(0),
  /// Columns of a table, index, result or clause.
  COLUMNS(2),
  /// The highest parameter number.
  PARAMETERS(9);

  final int code;

  Limit(int code) {
    this.code = code;
  }
}
