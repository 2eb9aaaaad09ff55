package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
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

  /// Returns the transactions that wrote some columns of a row. Key columns count as written by
  /// the insert.
  ///
  /// @return null if a cell has no clock. The row then shows a default that no client has written
  public static @Nullable List<SiteVersion> writesOf(
      EngineSql sql, ReplicatedTable table, PackedKey key, List<String> columns) {
    ClockRow clock = find(sql, table, key);
    if (clock == null) {
      return null;
    }
    var writes = new ArrayList<SiteVersion>();
    for (String name : columns) {
      int column = table.columns().indexOf(name);
      if (column < 0) {
        writes.add(new SiteVersion(clock.site, clock.version));
      } else if (clock.cells.isPresent(column)) {
        writes.add(new SiteVersion(clock.cells.site(column), clock.cells.version(column)));
      } else {
        return null;
      }
    }
    return writes;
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

  /// Returns whether one insert has written the whole row, and nothing else has written to it. A
  /// column version of 1 alone does not show that, because an update can be a cell's first write.
  public boolean isUnchangedInsert(ReplicatedTable table) {
    for (int column = 0; column < cells.columns(); column++) {
      boolean isInserted =
          cells.columnVersion(column) == 1
              && cells.site(column) == site
              && cells.version(column) == version;
      if (!isInserted && (cells.isPresent(column) || table.hasColumn(column))) {
        return false;
      }
    }
    return isAlive();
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
