package dev.verdigris.crr.merge;

import dev.verdigris.sqlite.SqliteException;

/// Thrown when SQLite cannot compute a generated column or an index entry for a merged row, and the
/// table must first be [prepared][dev.verdigris.crr.conflicts.ExpressionFailures#prepare] for that.
public final class UnstorableRowException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String table;
  private final boolean hidesRow;

  UnstorableRowException(String table, SqliteException cause, boolean hidesRow) {
    super(cause.message(), cause);
    this.table = table;
    this.hidesRow = hidesRow;
  }

  public String table() {
    return table;
  }

  /// Returns whether the row must be hidden, because no placeholder helps.
  public boolean hidesRow() {
    return hidesRow;
  }
}
