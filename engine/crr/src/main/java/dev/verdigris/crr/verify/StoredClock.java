package dev.verdigris.crr.verify;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.sqlite.Statement;

/// The clock in a result row of [RangeSql#selectRange], which may be corrupt. The object is mutable
/// and reused for successive rows.
final class StoredClock {
  private final ClockRow clock = new ClockRow();
  private final ShownValues shown;
  private long causalLength;
  private boolean hasRow;
  private boolean isDamaged;

  StoredClock(ShownValues shown) {
    this.shown = shown;
  }

  /// Returns the index of the result column with the table's first cell.
  static int firstValue(ReplicatedTable table) {
    return table.keys().size() + 1 + ClockRow.COLUMNS;
  }

  void read(ReplicatedTable table, Statement row) {
    int keys = table.keys().size();
    long presence = row.columnLong(keys);
    hasRow = presence == HiddenRows.VISIBLE;
    try {
      clock.read(table, row, keys + 1);
      causalLength = clock.causalLength();
    } catch (InvariantViolationError | IndexOutOfBoundsException _) { // the cells cannot be decoded
      causalLength = 0;
    }
    isDamaged =
        causalLength == 0
            || table.isPresent() && (presence != 0) != isAlive()
            || shown.findAltered(row) != null;
  }

  /// Valid only if the causal length is not 0.
  ClockRow clock() {
    return clock;
  }

  /// Returns 0 if the clock is unreadable.
  long causalLength() {
    return causalLength;
  }

  boolean isAlive() {
    return causalLength % 2 != 0;
  }

  boolean hasRow() {
    return hasRow;
  }

  /// See [dev.verdigris.verify.RowState#isDamaged].
  boolean isDamaged() {
    return isDamaged;
  }
}
