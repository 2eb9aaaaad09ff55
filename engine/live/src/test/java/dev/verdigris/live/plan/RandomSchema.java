package dev.verdigris.live.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// A random schema of one to five replicated tables with varied keys and columns.
///
/// Values come from small domains, so that joins match, groups have several rows and keys are
/// reused.
record RandomSchema(List<Table> tables) {
  /// The values that a column can hold, and how they compare.
  enum Kind {
    INTEGER,
    TEXT,
    /// Multiples of 0.5, whose sums are exact in any order.
    REAL,
    /// Text that may be equal under NOCASE without being identical.
    NOCASE,
    /// Values of any type, where 1 equals 1.0.
    ANY,
    /// A JSON array.
    JSON
  }

  /// @param writable false for a generated column
  record Column(String name, Kind kind, boolean writable) {}

  /// @param keys the number of leading columns that form the primary key
  record Table(String name, List<Column> columns, int keys, String sql) {}

  static RandomSchema generate(Random random) {
    int count = 1 + Math.min(random.nextInt(5), random.nextInt(5));
    var tables = new ArrayList<Table>();
    for (int i = 0; i < count; i++) {
      tables.add(table("t" + i, random));
    }
    return new RandomSchema(tables);
  }

  /// Returns the DDL, with an index on every column so that any of them can be joined on.
  List<String> statements() {
    var statements = new ArrayList<>(tables.stream().map(Table::sql).toList());
    for (Table table : tables) {
      for (Column column : table.columns()) {
        statements.add(
            "CREATE INDEX "
                + table.name()
                + "_"
                + column.name()
                + " ON "
                + table.name()
                + "("
                + column.name()
                + ")");
      }
    }
    return statements;
  }

  private static Table table(String name, Random random) {
    var columns = new ArrayList<Column>();
    var definitions = new ArrayList<String>();
    switch (random.nextInt(6)) {
      case 0, 1 -> key(columns, definitions, "id", Kind.INTEGER);
      case 2 -> key(columns, definitions, "id", Kind.TEXT);
      case 3 -> key(columns, definitions, "id", Kind.NOCASE);
      case 4 -> {
        key(columns, definitions, "id", Kind.INTEGER);
        key(columns, definitions, "k", Kind.TEXT);
      }
      default -> {
        key(columns, definitions, "k", Kind.NOCASE);
        key(columns, definitions, "id", Kind.INTEGER);
      }
    }
    int keys = columns.size();
    String primary = String.join(", ", columns.stream().map(Column::name).toList());
    if (random.nextInt(7) > 0) { // Otherwise the table has only key columns.
      column(columns, definitions, "n", Kind.INTEGER, "INTEGER");
      column(columns, definitions, "s", Kind.TEXT, "TEXT");
      for (int more = random.nextInt(4); more > 0; more--) {
        switch (random.nextInt(6)) {
          case 0 -> column(columns, definitions, "r" + more, Kind.REAL, "REAL");
          case 1 -> column(columns, definitions, "c" + more, Kind.NOCASE, "TEXT COLLATE NOCASE");
          case 2 -> column(columns, definitions, "x" + more, Kind.ANY, "");
          case 3 ->
              column(columns, definitions, "j" + more, Kind.JSON, "TEXT NOT NULL DEFAULT '[]'");
          case 4 -> generated(columns, definitions, "g" + more, Kind.INTEGER, "INTEGER AS (n * 2)");
          default ->
              generated(
                  columns,
                  definitions,
                  "h" + more,
                  Kind.TEXT,
                  "TEXT AS (CASE WHEN n > 1 THEN s END)");
        }
      }
    }
    String sql =
        "CREATE TABLE "
            + name
            + "("
            + String.join(", ", definitions)
            + ", PRIMARY KEY ("
            + primary
            + "))"
            + (random.nextBoolean() ? " WITHOUT ROWID" : "");
    return new Table(name, List.copyOf(columns), keys, sql);
  }

  private static void key(List<Column> columns, List<String> definitions, String name, Kind kind) {
    column(
        columns,
        definitions,
        name,
        kind,
        switch (kind) {
          case INTEGER -> "INTEGER NOT NULL";
          case NOCASE -> "TEXT COLLATE NOCASE NOT NULL";
          case TEXT, REAL, ANY, JSON -> "TEXT NOT NULL";
        });
  }

  private static void column(
      List<Column> columns, List<String> definitions, String name, Kind kind, String definition) {
    columns.add(new Column(name, kind, true));
    definitions.add((name + " " + definition).strip());
  }

  private static void generated(
      List<Column> columns, List<String> definitions, String name, Kind kind, String definition) {
    columns.add(new Column(name, kind, false));
    definitions.add(name + " " + definition);
  }

  /// Returns a random value as an SQL literal.
  static String value(Kind kind, boolean key, Random random) {
    if (!key && kind != Kind.JSON && random.nextInt(6) == 0) {
      return "NULL";
    }
    return switch (kind) {
      case INTEGER -> "" + random.nextInt(5);
      case TEXT -> "'" + "abcd".charAt(random.nextInt(4)) + "'";
      case REAL -> random.nextInt(5) / 2.0 + "";
      case NOCASE -> "'" + "aAbBc".charAt(random.nextInt(5)) + "'";
      case ANY -> List.of("1", "1.0", "'1'", "'a'", "x'61'", "2", "''").get(random.nextInt(7));
      case JSON -> List.of("'[]'", "'[1]'", "'[1,2]'", "'[2,2,\"a\"]'").get(random.nextInt(4));
    };
  }
}
