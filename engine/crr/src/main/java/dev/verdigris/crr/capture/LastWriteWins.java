package dev.verdigris.crr.capture;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.tables.TouchedRows;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import java.time.Instant;

/// Makes the later write to a row of the KV table win. Each local write gets a causal length that
/// is derived from its hybrid time, so the ordinary merge rule selects it, also on nodes of older
/// releases. See `docs/design/crdt-engine.md#last-write-wins-for-the-kv-store`.
public final class LastWriteWins {
  public static final String TABLE = "discovery_kv";

  /// Leaves a resolution of about a microsecond, and causal lengths that a JSON number represents
  /// exactly.
  private static final int DROPPED_TIME_BITS = 12;

  private static final long LENGTHS_PER_SECOND = 2L << (Integer.SIZE - DROPPED_TIME_BITS);

  /// The causal lengths of about 18 hours, whose tombstones are collected together.
  private static final long PERIOD = LENGTHS_PER_SECOND << 16;

  private final EngineSql sql;
  private final Tables tables;
  private final ClockRow clock = new ClockRow();

  public LastWriteWins(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  public static boolean appliesTo(ReplicatedTable table) {
    return appliesTo(table.name());
  }

  public static boolean appliesTo(String table) {
    return table.equals(TABLE);
  }

  /// Returns the even length above which new rows must start once a tombstone is collected. For a
  /// time, this is the end of its period, so that the initial causal length
  /// rarely changes, and is the same on all nodes.
  public static long collectionBound(ReplicatedTable table, long causalLength) {
    return isTime(table, causalLength) ? (causalLength | (PERIOD - 1)) - 1 : causalLength;
  }

  /// Returns whether collecting a tombstone leaves the initial causal length before a time.
  ///
  /// @param seconds since the Unix epoch
  public static boolean isCollectable(ReplicatedTable table, long causalLength, long seconds) {
    return !isTime(table, causalLength)
        || collectionBound(table, causalLength) / LENGTHS_PER_SECOND < seconds;
  }

  /// Returns when the write with a causal length was made.
  public static Instant timeOf(long causalLength) {
    long nanos = causalLength % LENGTHS_PER_SECOND * 1_000_000_000 / LENGTHS_PER_SECOND;
    return Instant.ofEpochSecond(causalLength / LENGTHS_PER_SECOND, nanos);
  }

  private static boolean isTime(ReplicatedTable table, long causalLength) {
    return causalLength >= PERIOD && appliesTo(table);
  }

  /// Rewrites the clocks of a transaction's rows, after the capture has written them.
  public void stamp(TouchedRows touched, long version, Timestamp timestamp) {
    ReplicatedTable table = tables.find(TABLE);
    if (table == null) {
      return;
    }
    for (int row = 0; row < touched.count(); row++) {
      if (touched.table(row) == table.id() && readClock(table, touched, row)) {
        Statement update = sql.get(new MergeSql(table).updateClock());
        KeyBinder.of(update, 1).bind(touched, row);
        bindClock(update, table.keys().size() + 1, version, timestamp).run();
      }
    }
  }

  /// @return false if the row has no clock, because its insert was rolled back
  private boolean readClock(ReplicatedTable table, TouchedRows touched, int row) {
    Statement select = sql.get(new TableSql(table).selectClock());
    return clock.load(table, KeyBinder.of(select, 1).bind(touched, row));
  }

  private Statement bindClock(Statement update, int first, long version, Timestamp timestamp) {
    // A write replaces what this node has received, even if the other writer's clock is ahead.
    long time = timestamp.ntp64() >>> DROPPED_TIME_BITS;
    long length = Math.max(2 * time + clock.causalLength() % 2, clock.causalLength() + 2);
    PackedCells cells = clock.cells();
    boolean hasCells = false;
    for (int column = 0; column < cells.columns(); column++) {
      if (cells.isPresent(column)) {
        cells.set(column, 1, Sites.OWN, version);
        hasCells = true;
      }
    }
    // Cells imply the causal length, so such a row needs no sentinel.
    long rowSite = hasCells ? clock.site() : Sites.OWN;
    long rowVersion = hasCells ? clock.version() : version;
    return update
        .bindLong(first, hasCells ? -length : length)
        .bindLong(first + 1, rowSite)
        .bindLong(first + 2, rowVersion)
        .bindBlob(first + 3, clock.isAlive() ? cells.pack(rowSite, rowVersion) : null);
  }
}
