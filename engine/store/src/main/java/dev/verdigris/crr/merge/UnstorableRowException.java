package dev.verdigris.crr.merge;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.sqlite.SqliteException;

/// Thrown when SQLite cannot compute a generated column or an index entry for a merged row.
public final class UnstorableRowException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient RowKey row;
  private final boolean needsShadowStorage;

  UnstorableRowException(RowKey row, SqliteException cause, boolean needsShadowStorage) {
    super(cause.message(), cause);
    this.row = row;
    this.needsShadowStorage = needsShadowStorage;
  }

  public RowKey row() {
    return row;
  }

  /// Returns whether placeholders were not tried, because the table must first be
  /// [prepared][dev.verdigris.crr.conflicts.ExpressionFailures#prepare] for them.
  public boolean needsShadowStorage() {
    return needsShadowStorage;
  }
}
