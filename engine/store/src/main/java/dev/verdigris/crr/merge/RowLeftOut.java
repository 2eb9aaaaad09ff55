package dev.verdigris.crr.merge;

/// A row was not written, and SQLite has no error for that: a trigger of the user's said
/// `RAISE(IGNORE)`, or the table has a conflict clause that says the same.
final class RowLeftOut extends RuntimeException {
  private static final long serialVersionUID = 1;

  RowLeftOut(String table) {
    super("a trigger or a constraint of table " + table + " ignores the write to a row");
  }
}
