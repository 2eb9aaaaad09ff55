package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.PackedCells;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Raises the causal length of rows that only this node has written above that of every
/// garbage-collected tombstone.
///
/// A joining node may have written such rows before it discovered the cluster. Without the upgrade,
/// a row would lose on nodes that still have a tombstone for its key and win on nodes that have
/// removed it.
public final class CausalLengthUpgrade {
  private final EngineSql sql;
  private final ClockScanner scanner;
  private final PackedCells cells = new PackedCells();

  public CausalLengthUpgrade(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.scanner = new ClockScanner(sql, tables);
  }

  private record Row(
      ReplicatedTable table, PackedKey key, byte @Nullable [] cells, boolean hasCells) {}

  /// Runs one step, within a local transaction that is being captured.
  ///
  /// @return where the next step starts, or null if the scan is complete
  public Reaper.@Nullable Position step(Reaper.Position from, int clocksMax) {
    var rows = new ArrayList<Row>();
    Reaper.Position next =
        scanner.step(
            from,
            clocksMax,
            (table, clock, key) -> {
              if (clock.isAlive()
                  && clock.causalLength() < table.initialCausalLength()
                  && isWrittenOnlyLocally(clock)) {
                rows.add(row(table, clock, key.get()));
              }
            });
    rows.forEach(this::upgrade);
    return next;
  }

  private static boolean isWrittenOnlyLocally(ClockRow clock) {
    PackedCells cells = clock.cells();
    boolean isLocal = !clock.hasSentinel() || clock.site() == Sites.OWN;
    for (int column = 0; column < cells.columns() && isLocal; column++) {
      isLocal = !cells.isPresent(column) || cells.site(column) == Sites.OWN;
    }
    return isLocal;
  }

  /// Builds cell clocks as if each cell had been written once, together with the row.
  private Row row(ReplicatedTable table, ClockRow clock, PackedKey key) {
    cells.reset(table);
    boolean hasCells = false;
    for (int column = 0; column < clock.cells().columns(); column++) {
      if (clock.cells().isPresent(column)) {
        cells.set(column, 1, 0, 0);
        hasCells = true;
      }
    }
    return new Row(table, key, cells.pack(0, 0), hasCells);
  }

  private void upgrade(Row row) {
    long causalLength = row.table().initialCausalLength();
    int next = row.key().valueCount() + 1;
    Statement update =
        KeyBinder.bind(sql.get(new TableSql(row.table()).rewriteClockAsLocal()), row.key());
    update
        .bindLong(next, row.hasCells() ? -causalLength : causalLength)
        .bindBlob(next + 1, row.cells())
        .run();
  }
}
