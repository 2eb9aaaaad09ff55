package dev.verdigris.sim;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sim.check.RowKey;
import dev.verdigris.store.database.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rows that are compared with the model.
final class ComparedRows {
  /// The columns of a table.
  ///
  /// @param keys the primary key columns, in key order
  /// @param columns the remaining columns
  private record TableColumns(String table, List<String> keys, List<String> columns) {
    String select() {
      var all = new ArrayList<>(keys);
      all.addAll(columns);
      return "SELECT " + String.join(", ", all) + " FROM " + table;
    }
  }

  /// The tables of [Workload#SCHEMA].
  private static final List<TableColumns> TABLES =
      List.of(
          new TableColumns("service", List.of("id"), List.of("name", "port", "note")),
          new TableColumns("tag", List.of("host", "tag"), List.of()),
          new TableColumns("piece", List.of("lot", "number"), List.of("body")));

  /// The tables of [RandomWorkload#MIGRATED_SCHEMA].
  private static final List<TableColumns> MIGRATED_TABLES =
      List.of(
          new TableColumns("service", List.of("id"), List.of("name", "port", "note", "zone")),
          TABLES.get(1),
          TABLES.get(2),
          new TableColumns("lease", List.of("id"), List.of("holder")));

  private static final TableColumns JOURNAL =
      new TableColumns("journal", List.of("id"), List.of("entry"));

  private ComparedRows() {}

  /// Returns whether [#rows] includes a table.
  static boolean isCompared(String table) {
    return table.equals(JOURNAL.table())
        || MIGRATED_TABLES.stream().anyMatch(tableColumns -> tableColumns.table().equals(table));
  }

  /// Returns all rows that a client can see.
  ///
  /// @param migrated whether the database uses [RandomWorkload#MIGRATED_SCHEMA]
  static SortedMap<RowKey, SortedMap<String, SqlValue>> rows(Replica replica, boolean migrated) {
    var rows = new TreeMap<RowKey, SortedMap<String, SqlValue>>();
    var tables = new ArrayList<>(migrated ? MIGRATED_TABLES : TABLES);
    if (!SqlAccess.query(replica, "SELECT 1 FROM sqlite_schema WHERE name = 'journal'").isEmpty()) {
      tables.add(JOURNAL);
    }
    for (TableColumns tableColumns : tables) {
      SqlAccess.read(
          replica,
          tableColumns.select(),
          row -> {
            List<SqlValue> keys = SqlValues.read(row, 0, tableColumns.keys().size());
            var values = new TreeMap<String, SqlValue>();
            for (int i = 0; i < tableColumns.columns().size(); i++) {
              values.put(tableColumns.columns().get(i), SqlValues.read(row, keys.size() + i));
            }
            rows.put(new RowKey(tableColumns.table(), PackedKey.pack(keys)), values);
          });
    }
    return rows;
  }
}
