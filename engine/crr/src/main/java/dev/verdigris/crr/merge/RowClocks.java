package dev.verdigris.crr.merge;

import dev.verdigris.crdt.RowMerge;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;

/// Reads and writes the clock of the row that is being merged.
final class RowClocks {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final RowMerge row;
  private final String selectClock;
  private final String insertClock;
  private final String updateClock;
  private final ClockRow clock = new ClockRow();
  private final PackedCells cells = new PackedCells();

  RowClocks(EngineSql sql, ReplicatedTable table, RowMerge row) {
    this.sql = sql;
    this.table = table;
    this.row = row;
    var mergeSql = new MergeSql(table);
    this.selectClock = new TableSql(table).selectClock();
    this.insertClock = mergeSql.insertClock();
    this.updateClock = mergeSql.updateClock();
  }

  /// Begins the merge of a row with its stored clock, and returns whether it has one.
  boolean read(PackedKey key) {
    int columns = table.columns().size();
    if (!clock.load(table, KeyBinder.bind(sql.get(selectClock), key))) {
      row.begin(columns);
      return false;
    }
    row.beginExisting(columns, clock.causalLength());
    if (clock.hasSentinel()) {
      row.loadSentinel(clock.site(), clock.version());
    }
    PackedCells known = clock.cells();
    for (int column = 0; column < columns; column++) {
      if (known.isPresent(column)) {
        row.loadCell(
            column, known.columnVersion(column), known.site(column), known.version(column));
      }
    }
    return true;
  }

  /// Inserts the clock. Returns false without writing if it already exists.
  ///
  /// @param site with `version`, the stamp of a clock that has no other
  boolean insert(PackedKey key, long site, long version) {
    bind(insertClock, key, site, version).run();
    return sql.connection().changes() > 0;
  }

  /// Replaces the stored clock, with the same parameters as [#insert].
  void update(PackedKey key, long site, long version) {
    bind(updateClock, key, site, version).run();
  }

  private Statement bind(String statement, PackedKey key, long writerSite, long writerVersion) {
    Statement bound = KeyBinder.bind(sql.get(statement), key);
    int next = key.valueCount() + 1;
    if (row.hasSentinel()) {
      bound.bindLong(next, row.causalLength());
    } else if (row.causalLength() == 1) {
      bound.bindNull(next);
    } else {
      bound.bindLong(next, -row.causalLength());
    }
    cells.reset(table);
    int shared = -1;
    for (int column = 0; column < row.columns(); column++) {
      if (row.columnVersion(column) != 0) {
        shared = shared < 0 ? column : shared;
        cells.set(column, row.columnVersion(column), row.actor(column), row.version(column));
      }
    }
    long site = writerSite;
    long version = writerVersion;
    if (row.hasSentinel()) {
      site = row.sentinelActor();
      version = row.sentinelVersion();
    } else if (shared >= 0) {
      shared = CommonStamps.mostCommonStampColumn(row, shared);
      site = row.actor(shared);
      version = row.version(shared);
    }
    return bound
        .bindLong(next + 1, site)
        .bindLong(next + 2, version)
        .bindBlob(next + 3, row.isAlive() ? cells.pack(site, version) : null);
  }

  /// Returns the clock that [#read] found.
  ClockRow stored() {
    return clock;
  }
}
