package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.MergeSql;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.PackedKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Finds the cells of one table that `DROP COLUMN` has discarded, for one step of a scan.
///
/// A cell that was written after the drop is kept, because a schema file may define the column again.
final class DroppedColumns {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final LongBinaryOperator secondsOf;

  /// In the same order on all nodes, so that they give a row the same sentinel.
  private final List<Drop> drops = new ArrayList<>();

  private record Drop(int column, String identity, long seconds) {}

  /// @param before only drops before this time qualify
  /// @param secondsOf returns the time of a site's version, or [Long#MAX_VALUE] if it is unknown
  DroppedColumns(
      EngineSql sql,
      DropMarks marks,
      ReplicatedTable table,
      long before,
      LongBinaryOperator secondsOf) {
    this.sql = sql;
    this.table = table;
    this.secondsOf = secondsOf;
    for (int column = 0; column < table.columns().size(); column++) {
      ClockRow mark = marks.of(table, column);
      if (mark != null) {
        // Unlike the row's stamp, those of its cells converge if several nodes drop the column.
        PackedCells cells = mark.cells();
        long seconds =
            written(cells)
                .mapToLong(cell -> secondsOf.applyAsLong(cells.site(cell), cells.version(cell)))
                .max()
                .orElse(Long.MAX_VALUE);
        if (seconds < before) {
          drops.add(new Drop(column, table.columnIdentity(column), seconds));
        }
      }
    }
    drops.sort(Comparator.comparingLong(Drop::seconds).thenComparing(Drop::identity));
  }

  private static IntStream written(PackedCells cells) {
    return IntStream.range(0, cells.columns()).filter(cells::isPresent);
  }

  /// Adds the columns that have no cell left.
  void findUnused(List<Reaper.Garbage> found) {
    for (Drop drop : drops) {
      if (!hasValues(sql, table, drop.column())) {
        found.add(new UnusedColumn(table.id(), drop.identity()));
      }
    }
  }

  /// Adds the discarded cells of a live row.
  void findCells(PackedCells cells, Supplier<PackedKey> key, List<Reaper.Garbage> found) {
    for (Drop drop : drops) {
      long site = cells.site(drop.column());
      long version = cells.version(drop.column());
      if (cells.isPresent(drop.column())
          && secondsOf.applyAsLong(site, version) <= drop.seconds()) {
        found.add(new Cell(table.id(), key.get(), drop.identity(), site, version));
      }
    }
  }

  private static boolean hasValues(EngineSql sql, ReplicatedTable table, int column) {
    return sql.query("SELECT 1 FROM __vg_attic WHERE tbl = ?1 AND col = ?2", table.id(), column)
        .exist();
  }

  private record Cell(int tableId, PackedKey key, String identity, long site, long version)
      implements Reaper.Garbage {
    @Override
    public void removeIfUnchanged(EngineSql sql, Tables tables) {
      ReplicatedTable table = tables.byId(tableId);
      int column = table.columnWithIdentity(identity);
      ClockRow clock = ClockRow.find(sql, table, key);
      if (clock == null || column < 0 || table.hasColumn(column)) {
        return;
      }
      PackedCells cells = clock.cells();
      if (!cells.isPresent(column)
          || cells.site(column) != site
          || cells.version(column) != version) {
        return;
      }
      cells.set(column, 0, 0, 0);
      // A row is sent to peers only as its cells and its sentinel, so its last cell becomes one.
      boolean isLast = !clock.hasSentinel() && written(cells).findAny().isEmpty();
      long rowSite = isLast ? site : clock.site();
      long rowVersion = isLast ? version : clock.version();
      int next = key.valueCount() + 1;
      var mergeSql = new MergeSql(table);
      KeyBinder.bind(sql.get(mergeSql.updateClock()), key)
          .bindLong(next, (isLast || clock.hasSentinel() ? 1 : -1) * clock.causalLength())
          .bindLong(next + 1, rowSite)
          .bindLong(next + 2, rowVersion)
          .bindBlob(next + 3, cells.pack(rowSite, rowVersion))
          .run();
      KeyBinder.bind(sql.get(mergeSql.deleteShadowValue()), key).bindLong(next, column).run();
    }
  }

  private record UnusedColumn(int tableId, String identity) implements Reaper.Garbage {
    @Override
    public void removeIfUnchanged(EngineSql sql, Tables tables) {
      ReplicatedTable table = tables.byId(tableId);
      int column = table.columnWithIdentity(identity);
      if (column >= 0 && !table.hasColumn(column) && !hasValues(sql, table, column)) {
        new ReplicationObjects(sql, tables).freeColumn(tableId, column);
      }
    }
  }
}
