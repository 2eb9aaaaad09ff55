package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Users who create, alter, rename and drop a few tables on any host, without a common history. Their statements
/// contradict each other, so the only rule is that all nodes end with the same tables and rows.
final class AdHocDdlApplication {
  private static final int TABLES = 3;
  private static final int COLUMNS = 3;
  private static final int KEYS = 5;

  private static final List<String> TYPES =
      List.of(
          "TEXT",
          "INTEGER",
          "REAL DEFAULT 2",
          "TEXT UNIQUE",
          "INTEGER REFERENCES adhoc0 ON DELETE CASCADE",
          "INTEGER REFERENCES adhoc1 ON DELETE SET NULL");

  private final Clients clients;

  AdHocDdlApplication(Clients clients) {
    this.clients = clients;
  }

  void write(Endpoint node, RandomGenerator random) {
    String table = "adhoc" + random.nextInt(TABLES);
    List<String> columns = columnsOf(table, node);
    if (columns.isEmpty()) {
      clients.execute(
          node,
          List.of(
              "CREATE TABLE %s (id INTEGER PRIMARY KEY, %s)".formatted(table, newColumn(random))));
      return;
    }
    String column = Choices.anyOf(columns, random);
    String alter = "ALTER TABLE " + table;
    String statement =
        switch (random.nextInt(14)) {
          case 0, 1 -> alter + " ADD COLUMN " + newColumn(random);
          case 2 -> alter + " DROP COLUMN " + column;
          case 3 -> alter + " RENAME COLUMN " + column + " TO c" + random.nextInt(COLUMNS);
          case 4 -> alter + " RENAME TO adhoc" + random.nextInt(TABLES);
          case 5 -> "CREATE UNIQUE INDEX by_%s ON %s (%1$s)".formatted(column, table);
          case 6 -> "DROP TABLE " + table;
          case 7 -> "DELETE FROM %s WHERE id = %d".formatted(table, random.nextInt(KEYS));
          default ->
              "REPLACE INTO %s (id, %s) VALUES (%d, %d)"
                  .formatted(table, column, random.nextInt(KEYS), random.nextInt(KEYS));
        };
    clients.execute(node, List.of(statement));
  }

  private static String newColumn(RandomGenerator random) {
    return "c" + random.nextInt(COLUMNS) + " " + Choices.anyOf(TYPES, random);
  }

  private static List<String> columnsOf(String table, Endpoint node) {
    return node.texts(
        "SELECT name FROM pragma_table_info('%s') WHERE name <> 'id' ORDER BY 1".formatted(table));
  }

  /// Compares two settled nodes.
  void judge(Endpoint node, Endpoint reference) {
    List<String> shown = tablesOf(node);
    List<String> expected = tablesOf(reference);
    if (!shown.equals(expected)) {
      throw new Violation(
          Violation.Rule.SETTLES,
          "%s has %s, but %s has %s".formatted(node, shown, reference, expected));
    }
  }

  private static List<String> tablesOf(Endpoint node) {
    var tables = new ArrayList<String>();
    for (String table :
        node.texts(
            "SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB 'adhoc*' AND name"
                + " NOT GLOB '*__vg*' ORDER BY 1")) {
      var columns = new ArrayList<>(List.of("id"));
      columns.addAll(columnsOf(table, node));
      String query = "SELECT %s FROM %s ORDER BY id".formatted(String.join(", ", columns), table);
      tables.add(table + columns + node.query(query));
    }
    return tables;
  }
}
