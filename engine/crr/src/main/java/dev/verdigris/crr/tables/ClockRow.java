package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import org.jspecify.annotations.Nullable;

/// A decoded row of a clock table. The object is mutable and reused for successive rows.
public final class ClockRow {
  /// The number of result columns that [#read] consumes: cl, site, ver and cells.
  public static final int COLUMNS = 4;

  private final PackedCells cells = new PackedCells();
  private long storedCausalLength;
  private long site;
  private long version;

  /// Creates an empty instance; call [#read] before using it.
  public ClockRow() {}

  /// Runs a bound [TableSql#selectClock] and resets it.
  ///
  /// @return false if the row has no clock, which leaves this object unchanged
  public boolean load(ReplicatedTable table, Statement select) {
    try {
      boolean exists = select.step();
      if (exists) {
        read(table, select, 0);
      }
      return exists;
    } finally {
      select.reset();
    }
  }

  /// Returns the clock of a row, or null if it has none.
  public static @Nullable ClockRow find(EngineSql sql, ReplicatedTable table, PackedKey key) {
    var clock = new ClockRow();
    return clock.load(table, KeyBinder.bind(sql.get(new TableSql(table).selectClock()), key))
        ? clock
        : null;
  }

  public void read(ReplicatedTable table, Statement row, int first) {
    storedCausalLength = row.columnIsNull(first) ? -1 : row.columnLong(first);
    site = row.columnLong(first + 1);
    version = row.columnLong(first + 2);
    if (isAlive()) {
      cells.unpack(table, site, version, row.columnBlob(first + 3));
    } else {
      cells.reset(table);
    }
  }

  public long causalLength() {
    return Math.abs(storedCausalLength);
  }

  public boolean isAlive() {
    return storedCausalLength % 2 != 0;
  }

  /// Returns whether the sentinel (the explicit change of the causal length) has been received.
  /// If so, [#site] and [#version] identify its writer.
  public boolean hasSentinel() {
    return storedCausalLength > 0;
  }

  /// Returns the ordinal of the actor that wrote the sentinel or, without one, most of the cells.
  public long site() {
    return site;
  }

  public long version() {
    return version;
  }

  /// Returns the cell clocks. A deleted row has none.
  public PackedCells cells() {
    return cells;
  }
}
