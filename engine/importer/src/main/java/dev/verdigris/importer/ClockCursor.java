package dev.verdigris.importer;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Iterates over the cr-sqlite clocks of a table, key by key.
final class ClockCursor implements AutoCloseable {
  /// The column name under which cr-sqlite stores a sentinel.
  private static final String SENTINEL = "-1";

  private final Statement rows;
  private final ImportTally tally;
  private final boolean isInKeyIdOrder;
  private final boolean isLegacy;
  private boolean isOnRow;

  /// Opens the cursor.
  ///
  /// @param rowOrder see [SourceTable#rowOrder]
  ClockCursor(
      Source source, SourceTable table, String rowOrder, long firstKeyId, ImportTally tally) {
    this.rows =
        source
            .connection()
            .prepare(table.selectClocks(source.hasColumn(table.clock(), "ts"), rowOrder))
            .bindLong(1, firstKeyId);
    this.isLegacy = source.isLegacy();
    this.tally = tally;
    this.isInKeyIdOrder = rowOrder.isEmpty();
    this.isOnRow = rows.step();
  }

  /// Returns the clock of a key, or null if it has none. Keys must be requested in cursor order.
  @Nullable SourceClock clockFor(long key, Map<String, Integer> columnIds) {
    while (isOnRow && isInKeyIdOrder && rows.columnLong(0) < key) {
      tally.countClockWithoutKey();
      isOnRow = rows.step();
    }
    SourceClock clock = null;
    while (isOnRow && rows.columnLong(0) == key) {
      if (clock == null) {
        clock = new SourceClock(columnIds.size());
      }
      add(clock, columnIds);
      isOnRow = rows.step();
    }
    return clock;
  }

  private void add(SourceClock clock, Map<String, Integer> columnIds) {
    String name = rows.requireText(1);
    Stamp stamp =
        isLegacy
            ? tally.importVersion()
            : tally.versionVector().stamp(rows.columnLong(4), rows.columnLong(3));
    long columnVersion = rows.columnLong(2);
    long seq = isLegacy ? tally.nextImportSeq() : rows.columnLong(5);
    Timestamp timestamp = isLegacy ? tally.now() : TableImport.timestamp(rows.columnText(6));
    if (stamp == null) {
      tally.countClockWithoutVersion();
    }
    if (name.equals(SENTINEL)) {
      clock.setSentinel(columnVersion, stamp, seq, timestamp);
      return;
    }
    Integer column = columnIds.get(name);
    if (column == null) {
      tally.countClockOfDroppedColumn();
    } else if (columnVersion < 1) {
      tally.countColumnVersionZero();
    } else if (stamp != null) {
      clock.setCell(column, columnVersion, stamp, seq, timestamp);
    }
  }

  void finish() {
    while (isOnRow) {
      tally.countClockWithoutKey();
      isOnRow = rows.step();
    }
  }

  @Override
  public void close() {
    rows.close();
  }
}
