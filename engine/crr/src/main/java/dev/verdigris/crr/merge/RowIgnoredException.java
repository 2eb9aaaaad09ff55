package dev.verdigris.crr.merge;

/// Thrown when SQLite skips a row without an error, because a user trigger ran `RAISE(IGNORE)` or
/// the table has an `ON CONFLICT IGNORE` clause.
final class RowIgnoredException extends RuntimeException {
  private static final long serialVersionUID = 1;

  RowIgnoredException(String table) {
    super("a trigger or constraint of table " + table + " ignored the write to a row");
  }
}
