package dev.verdigris.importer;

import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A cr-sqlite replicated table and the SQL that reads it.
///
/// @param keys the primary key columns, in key order
/// @param columns the other writable columns, in table order
record SourceTable(String name, List<String> keys, List<String> columns) {
  SourceTable {
    keys = List.copyOf(keys);
    columns = List.copyOf(columns);
  }

  static SourceTable of(Source source, String name) {
    Map<Long, String> keys = new TreeMap<>();
    var columns = new ArrayList<String>();
    try (Statement rows =
        source
            .connection()
            .prepare("SELECT name, pk, hidden FROM pragma_table_xinfo(?1) ORDER BY cid")) {
      rows.bindText(1, name);
      while (rows.step()) {
        String column = rows.requireText(0);
        if (rows.columnLong(1) > 0) {
          keys.put(rows.columnLong(1), column);
        } else if (rows.columnLong(2) == 0) { // generated columns are hidden
          columns.add(column);
        }
      }
    }
    return new SourceTable(name, List.copyOf(keys.values()), columns);
  }

  List<String> all() {
    var all = new ArrayList<>(keys);
    all.addAll(columns);
    return all;
  }

  String clock() {
    return name + Source.CLOCK_SUFFIX;
  }

  String keyTable() {
    return name + Source.KEYS_SUFFIX;
  }

  /// Returns `ORDER BY` terms that group all cr-sqlite keys of one row, or an empty string if the
  /// key has no collation.
  ///
  /// @param collations the collation of each key column
  String rowOrder(Map<String, String> collations) {
    return collations.values().stream().allMatch("BINARY"::equals)
        ? ""
        : list(keys, key -> "p." + Source.quoted(key) + " COLLATE " + collations.get(key)) + ", ";
  }

  /// Selects the key ID, the key as cr-sqlite recorded it, whether the row exists, and the row.
  /// The parameter is the first key ID.
  ///
  /// @param rowOrder the result of [#rowOrder], or an empty string to order by key ID
  String selectKeysAndRows(String rowOrder) {
    return "SELECT p.__crsql_key, "
        + list(keys, key -> "p." + Source.quoted(key))
        + ", t."
        + Source.quoted(keys.getFirst())
        + " IS NOT NULL, "
        + list(all(), column -> "t." + Source.quoted(column))
        + " FROM "
        + Source.quoted(keyTable())
        + " p LEFT JOIN "
        + Source.quoted(name)
        + " t ON "
        + keys.stream()
            .map(key -> "t." + Source.quoted(key) + " = p." + Source.quoted(key))
            .collect(Collectors.joining(" AND "))
        + " WHERE p.__crsql_key >= ?1 ORDER BY "
        + rowOrder
        + "p.__crsql_key";
  }

  String selectRows() {
    return "SELECT "
        + list(all(), column -> "t." + Source.quoted(column))
        + " FROM "
        + Source.quoted(name)
        + " t";
  }

  /// Selects the rows for which cr-sqlite has no key, or has it with a different type.
  String selectRowsWithoutKey() {
    return selectRows()
        + " WHERE NOT EXISTS (SELECT 1 FROM "
        + Source.quoted(keyTable())
        + " p WHERE "
        + keys.stream()
            .map(key -> "p." + Source.quoted(key) + " = +t." + Source.quoted(key))
            .collect(Collectors.joining(" AND "))
        + ")";
  }

  /// Selects the clocks in the same order as the keys. With a row order, clocks without a key are
  /// omitted. The parameter is the first key ID.
  String selectClocks(boolean hasTimestamps, String rowOrder) {
    return "SELECT c.key, c.col_name, c.col_version, c.db_version, c.site_id, c.seq, "
        + (hasTimestamps ? "c.ts" : "'0'")
        + " FROM "
        + Source.quoted(clock())
        + " c"
        + (rowOrder.isEmpty()
            ? ""
            : " JOIN " + Source.quoted(keyTable()) + " p ON p.__crsql_key = c.key")
        + " WHERE c.key >= ?1 ORDER BY "
        + rowOrder
        + "c.key, c.col_name";
  }

  private static String list(List<String> names, Function<String, String> format) {
    return names.stream().map(format).collect(Collectors.joining(", "));
  }
}
