package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.ClockRow;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cell that does not show its written value because of a conflict, so that a client cannot copy it.
///
/// @param shown the placeholder value, or null if the whole row is hidden
public record Placeholder(
    PackedKey key, String column, SqlValue written, @Nullable SqlValue shown) {
  /// Returns those of a present table.
  public static List<Placeholder> findAll(EngineSql sql, ReplicatedTable table) {
    if (!table.hasAltered() || !ConflictTable.tableExists(sql)) {
      return List.of();
    }
    String query =
        "SELECT DISTINCT pk FROM "
            + Names.CONFLICTS
            + " WHERE table_name = ?1 AND kind IN (?2, ?3)";
    return sql
        .query(query, table.name(), Conflict.Kind.UNIQUE.text(), Conflict.Kind.EXPRESSION.text())
        .map(row -> new PackedKey(row.requireBlob(0)))
        .stream()
        .flatMap(key -> findInRow(sql, table, key).stream())
        .toList();
  }

  private static List<Placeholder> findInRow(EngineSql sql, ReplicatedTable table, PackedKey key) {
    var found = new ArrayList<Placeholder>();
    var tableSql = new TableSql(table);
    Statement row = KeyBinder.bind(sql.get(tableSql.selectRowAndClock()), key);
    try {
      var clock = new ClockRow();
      if (!row.step()) {
        return found;
      }
      clock.read(table, row, 0);
      for (int column = 0; clock.isAlive() && column < table.columns().size(); column++) {
        if (table.hasColumn(column) && clock.cells().isPresent(column)) {
          String name = table.columns().get(column);
          SqlValue written = SqlValues.read(row, ClockRow.COLUMNS + column);
          List<SqlValue> shown =
              sql.queryByKey(tableSql.selectOfRow(Names.quoted(name)), key)
                  .map(visible -> SqlValues.read(visible, 0));
          if (!shown.contains(written)) {
            found.add(
                new Placeholder(key, name, written, shown.isEmpty() ? null : shown.getFirst()));
          }
        }
      }
      return found;
    } finally {
      row.reset();
    }
  }
}
