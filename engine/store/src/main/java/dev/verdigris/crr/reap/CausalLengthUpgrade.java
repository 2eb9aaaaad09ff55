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

/// Gives rows that nobody else has heard of a life that no forgotten tombstone can end.
///
/// A node that joins may have written such rows before it knew of the cluster. Where somebody has a
/// tombstone of the key still and others have forgotten it, they would lose here and win there.
public final class CausalLengthUpgrade {
  private final EngineSql sql;
  private final ClockWalk walk;
  private final PackedCells cells = new PackedCells();

  public CausalLengthUpgrade(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.walk = new ClockWalk(sql, tables);
  }

  private record Row(
      ReplicatedTable table, PackedKey key, byte @Nullable [] cells, boolean hasCells) {}

  /// One step, within a transaction of ours whose writes are captured.
  ///
  /// @return where the next step begins; null if this one has seen the end
  public Reaper.@Nullable Position step(Reaper.Position from, int clocksMax) {
    var rows = new ArrayList<Row>();
    Reaper.Position next =
        walk.step(
            from,
            clocksMax,
            (table, clock, key) -> {
              if (clock.isAlive() && clock.causalLength() < table.firstLife() && isOwn(clock)) {
                rows.add(row(table, clock, key.get()));
              }
            });
    rows.forEach(this::claim);
    return next;
  }

  private static boolean isOwn(ClockRow clock) {
    PackedCells cells = clock.cells();
    boolean all = !clock.hasRecord() || clock.site() == Sites.OWN;
    for (int column = 0; column < cells.columns() && all; column++) {
      all = !cells.isPresent(column) || cells.site(column) == Sites.OWN;
    }
    return all;
  }

  /// The cells as if they had been written once, together with the row.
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

  private void claim(Row row) {
    long life = row.table().firstLife();
    int next = row.key().valueCount() + 1;
    Statement claim = KeyBinder.bind(sql.get(new TableSql(row.table()).claimClock()), row.key());
    claim.bindLong(next, row.hasCells() ? -life : life).bindBlob(next + 1, row.cells()).run();
  }
}
