package dev.verdigris.crr.tables;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers the rows whose triggers have rolled back a merge, as `INSERT OR ROLLBACK` can. The
/// next attempt [writes them][ForcedWrite] without triggers. It also remembers the tables whose triggers have rolled
/// back a move of rows into them, which the next attempt omits.
public final class TriggerRollbacks {
  /// Each row costs one attempt. Beyond this many, the triggers of the whole table are skipped.
  static final int ROWS_MAX = 16;

  private final Map<RowKey, String> errorsByRow = new HashMap<>();
  private final Map<String, String> errorsByTable = new HashMap<>();
  private final Map<String, String> errorsOfMoves = new HashMap<>();
  private boolean hasGrown;

  /// Returns whether a rollback was recorded since the last call, so that a retry gets further.
  public boolean takeProgress() {
    boolean grown = hasGrown;
    hasGrown = false;
    return grown;
  }

  /// Discards all records. Call it before the first attempt and after the last.
  public void clear() {
    errorsByRow.clear();
    errorsByTable.clear();
    errorsOfMoves.clear();
    hasGrown = false;
  }

  public void addMove(String table, String error) {
    errorsOfMoves.put(table, error);
    hasGrown = true;
  }

  /// Returns the error because of which no rows can be moved into a table, or null.
  public @Nullable String errorOfMove(String table) {
    return errorsOfMoves.get(table);
  }

  void add(RowKey row, String error) {
    if (errorsByRow.size() < ROWS_MAX) {
      errorsByRow.put(row, error);
    } else {
      errorsByTable.put(row.table(), error);
    }
    hasGrown = true;
  }

  /// Returns the error because of which a row's triggers must be skipped, or null.
  @Nullable String errorOf(RowKey row) {
    return errorsByRow.isEmpty()
        ? null
        : errorsByRow.getOrDefault(row, errorsByTable.get(row.table()));
  }
}
