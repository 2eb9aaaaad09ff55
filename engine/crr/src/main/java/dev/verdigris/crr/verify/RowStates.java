package dev.verdigris.crr.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.RangeSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.verify.CellState;
import dev.verdigris.verify.RowState;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/// Reads the full state of the rows of one table, within the current transaction.
final class RowStates {
  private final EngineSql sql;
  private final Sites sites;
  private final ReplicatedTable table;
  private final String select;
  private final String selectWithoutClock;
  private final StoredClock stored;

  RowStates(EngineSql sql, Sites sites, ReplicatedTable table) {
    this.sql = sql;
    this.sites = sites;
    this.table = table;
    stored = new StoredClock(new ShownValues(sql, table));
    select = new RangeSql(table).selectKey();
    selectWithoutClock = new RangeSql(table).selectRowWithoutClock();
  }

  RowState read(PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(select), key);
    try {
      if (!row.step()) {
        return hasRowWithoutClock(key) ? withoutClock(key) : RowState.absent(key);
      }
      stored.read(table, row);
      return stored.causalLength() == 0 ? withoutClock(key) : read(key, row);
    } finally {
      row.reset();
    }
  }

  private RowState read(PackedKey key, Statement row) {
    ClockRow clock = stored.clock();
    PackedCells clocks = clock.cells();
    var cells = new TreeMap<String, CellState>();
    try {
      for (int column = 0; column < clocks.columns(); column++) {
        if (clocks.isPresent(column)) {
          cells.put(
              table.columnIdentity(column),
              new CellState(
                  clocks.columnVersion(column),
                  stamp(clocks.site(column), clocks.version(column)),
                  SqlValues.read(row, StoredClock.firstValue(table) + column)));
        }
      }
      Stamp sentinel = clock.hasSentinel() ? stamp(clock.site(), clock.version()) : null;
      return new RowState(
          key, stored.causalLength(), sentinel, cells, stored.isDamaged(), List.of());
    } catch (IllegalStateException | IllegalArgumentException _) { // no such actor or version
      return withoutClock(key);
    }
  }

  private Stamp stamp(long site, long version) {
    return new Stamp(sites.actor(site), new DbVersion(version));
  }

  /// A key that a peer's type or collation keeps distinct may match another row of this table. That
  /// row has a clock, so it is not selected.
  boolean hasRowWithoutClock(PackedKey key) {
    return table.isPresent() && sql.queryByKey(selectWithoutClock, key).exist();
  }

  private static RowState withoutClock(PackedKey key) {
    return new RowState(key, 0, null, Collections.emptySortedMap(), true, List.of());
  }
}
