package dev.verdigris.crr;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Statistics on the data that a database stores but its schema does not show.
///
/// @param tables the replicated tables
/// @param absent the tables and columns that have clocks but are not in the schema
/// @param altered the columns that show some values differently from how they were written
/// @param parked the number of parked versions, by reason
public record HiddenSchemaStats(
    List<String> tables, List<Absent> absent, List<Altered> altered, Map<String, Long> parked) {
  /// The maximum number of distinct reasons reported.
  private static final int REASONS_MAX = 20;

  public HiddenSchemaStats {
    tables = List.copyOf(tables);
    absent = List.copyOf(absent);
    altered = List.copyOf(altered);
    parked = Collections.unmodifiableMap(new TreeMap<>(parked));
  }

  /// A table that the schema lacks entirely or in part.
  ///
  /// @param isPresent whether the schema has the table
  /// @param columns the columns that the schema lacks
  /// @param rows the number of rows, excluding deleted ones
  /// @param cells the number of shadow values in those columns
  public record Absent(
      String table,
      int keyColumns,
      boolean isPresent,
      List<String> columns,
      long rows,
      long cells) {
    public Absent {
      columns = List.copyOf(columns);
    }
  }

  /// A column that converts values written by peers with a different column type.
  ///
  /// @param cells the number of original values in shadow storage
  public record Altered(String table, String column, long cells) {}

  /// Reads the statistics in one transaction.
  public static HiddenSchemaStats read(EngineSql sql) {
    sql.control("BEGIN");
    try {
      var tables = new Tables(sql);
      tables.refresh();
      var absent = new ArrayList<Absent>();
      for (ReplicatedTable table : tables.all()) {
        if (!Names.isInternal(table.name()) && (!table.isPresent() || !table.hasAllColumns())) {
          absent.add(absent(sql, table));
        }
      }
      return new HiddenSchemaStats(
          tables.present().stream()
              .map(ReplicatedTable::name)
              .filter(table -> !Names.isInternal(table))
              .toList(),
          absent,
          altered(sql),
          parked(sql));
    } finally {
      sql.control("COMMIT");
    }
  }

  private static Absent absent(EngineSql sql, ReplicatedTable table) {
    List<String> columns =
        IntStream.range(0, table.columns().size())
            .filter(column -> !table.hasColumn(column))
            .mapToObj(table.columns()::get)
            .toList();
    return new Absent(
        table.name(),
        table.keys().size(),
        table.isPresent(),
        columns,
        sql.number(new TableSql(table).countRows()),
        sql.number(
            "SELECT count(*) FROM __vg_attic WHERE tbl = "
                + table.id()
                + " AND col IN (SELECT id FROM __vg_column WHERE tbl = "
                + table.id()
                + " AND present = "
                + ReplicationObjects.ABSENT
                + ")"));
  }

  private static List<Altered> altered(EngineSql sql) {
    var altered = new ArrayList<Altered>();
    Statement rows =
        sql.get(
            "SELECT t.name, c.name, count(*) FROM __vg_attic a "
                + "JOIN __vg_column c ON c.tbl = a.tbl AND c.id = a.col "
                + "JOIN __vg_table t ON t.id = a.tbl WHERE c.present = "
                + ReplicationObjects.ALTERED
                + " GROUP BY c.tbl, c.id ORDER BY 1, 2");
    while (rows.step()) {
      altered.add(
          new Altered(
              Objects.requireNonNull(rows.columnText(0)),
              Objects.requireNonNull(rows.columnText(1)),
              rows.columnLong(2)));
    }
    rows.reset();
    return altered;
  }

  private static Map<String, Long> parked(EngineSql sql) {
    var parked = new TreeMap<String, Long>();
    Statement rows =
        sql.get(
            "SELECT reason, count(*) FROM __vg_parked GROUP BY reason "
                + "ORDER BY 2 DESC LIMIT "
                + REASONS_MAX);
    while (rows.step()) {
      parked.put(Objects.requireNonNull(rows.columnText(0)), rows.columnLong(1));
    }
    rows.reset();
    return parked;
  }
}
