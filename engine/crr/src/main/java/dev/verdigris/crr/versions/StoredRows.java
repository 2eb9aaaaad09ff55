package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.Change;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the rows and clocks of one table in order to reconstruct versions.
final class StoredRows {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final String select;
  private final String selectClock;
  private final ClockRow clock = new ClockRow();

  StoredRows(EngineSql sql, ReplicatedTable table) {
    this.sql = sql;
    this.table = table;
    var tableSql = new TableSql(table);
    this.select = tableSql.selectRowAndClock();
    this.selectClock = tableSql.selectClock();
  }

  /// Returns whether this instance was created for exactly this table descriptor.
  boolean isFor(ReplicatedTable other) {
    return table == other;
  }

  /// Returns a version's surviving changes to a row: the sentinel, then the cells, all with the
  /// row's current causal length.
  ///
  /// @param site the ordinal of the version's actor
  List<Change> changes(long site, long version, PackedKey key, Seq seq) {
    return changes(site, version, key, seq, null);
  }

  /// Like [#changes(long, long, PackedKey, Seq)], and adds the row's writers to `later`.
  List<Change> changes(
      long site, long version, PackedKey key, Seq seq, @Nullable LaterWrites later) {
    Statement row = KeyBinder.bind(sql.get(select), key);
    try {
      if (!row.step()) {
        return List.of();
      }
      clock.read(table, row, 0);
      if (later != null) {
        later.addWritersOf(clock);
      }
      var changes = new ArrayList<Change>();
      long length = clock.causalLength();
      if (clock.hasSentinel() && clock.site() == site && clock.version() == version) {
        changes.add(
            new Change(table.identity(), key, Change.ROW, SqlValue.NULL, length, length, seq));
      }
      PackedCells cells = clock.cells();
      for (int column = 0; column < cells.columns(); column++) {
        if (cells.isPresent(column)
            && cells.site(column) == site
            && cells.version(column) == version) {
          changes.add(
              new Change(
                  table.identity(),
                  key,
                  table.columnIdentity(column),
                  SqlValues.read(row, ClockRow.COLUMNS + column),
                  cells.columnVersion(column),
                  length,
                  seq));
        }
      }
      return changes;
    } finally {
      row.reset();
    }
  }

  /// Returns whether any change of a version may survive in a row. If the row has no clock, the
  /// result is true unless tombstones are garbage-collected.
  boolean maySurvive(long site, long version, PackedKey key) {
    if (!clock.load(table, KeyBinder.bind(sql.get(selectClock), key))) {
      return table.initialCausalLength() == 1;
    }
    PackedCells cells = clock.cells();
    boolean survives = clock.hasSentinel() && clock.site() == site && clock.version() == version;
    for (int column = 0; column < cells.columns() && !survives; column++) {
      survives =
          cells.isPresent(column) && cells.site(column) == site && cells.version(column) == version;
    }
    return survives;
  }
}
