package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.Comparator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Scans all clocks in small steps, table by table and in key order.
final class ClockScanner {
  private final EngineSql sql;
  private final Tables tables;
  private final ClockRow clock = new ClockRow();

  ClockScanner(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  /// Receives a clock. The clock and the key supplier are valid only during the call.
  @FunctionalInterface
  interface Visitor {
    void visit(ReplicatedTable table, ClockRow clock, Supplier<PackedKey> key);
  }

  /// Returns the table that a step visits, or null if there is none left.
  @Nullable ReplicatedTable tableAt(Reaper.Position from) {
    return tables.all().stream()
        .filter(candidate -> candidate.id() >= from.table())
        .min(Comparator.comparingInt(ReplicatedTable::id))
        .orElse(null);
  }

  /// Visits the clocks of one table after a position.
  ///
  /// @param rowsMax the maximum number of clocks to visit
  /// @return where the next step starts, or null if the scan is complete
  Reaper.@Nullable Position step(Reaper.Position from, int rowsMax, Visitor visitor) {
    ReplicatedTable table = tableAt(from);
    if (table == null) {
      return null;
    }
    PackedKey after = table.id() == from.table() ? from.after() : null;
    Statement rows = sql.get(new TableSql(table).selectClocks(after != null));
    int keys = table.keys().size();
    if (after != null) {
      KeyBinder.bind(rows, after);
    }
    rows.bindLong(after != null ? keys + 1 : 1, rowsMax);
    int seen = 0;
    PackedKey last = null;
    try {
      while (rows.step()) {
        seen++;
        clock.read(table, rows, keys);
        visitor.visit(table, clock, () -> key(rows, keys));
        last = seen == rowsMax ? key(rows, keys) : null;
      }
    } finally {
      rows.reset();
    }
    return last != null
        ? new Reaper.Position(table.id(), last, null)
        : new Reaper.Position(table.id() + 1, null, null);
  }

  private static PackedKey key(Statement row, int keys) {
    return PackedKey.pack(SqlValues.read(row, 0, keys));
  }
}
