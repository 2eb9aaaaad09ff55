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

/// What a database holds beside what its schema shows.
///
/// @param tables that are replicated
/// @param absent tables and columns that clocks speak of and the schema does not have
/// @param altered columns that show some values otherwise than they were written
/// @param parked how many versions are parked, by reason
public record HiddenSchemaStats(
    List<String> tables, List<Absent> absent, List<Altered> altered, Map<String, Long> parked) {
  /// Reasons that are told apart.
  private static final int REASONS_MAX = 20;

  public HiddenSchemaStats {
    tables = List.copyOf(tables);
    absent = List.copyOf(absent);
    altered = List.copyOf(altered);
    parked = Collections.unmodifiableMap(new TreeMap<>(parked));
  }

  /// A table that the schema does not have, or of which it lacks columns.
  ///
  /// @param isPresent whether the schema has the table
  /// @param columns those that it does not have
  /// @param rows without those that are deleted
  /// @param cells of these columns that are kept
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

  /// A column whose type alters what peers with another type write, or wrote.
  ///
  /// @param cells whose values are kept as they were written
  public record Altered(String table, String column, long cells) {}

  /// Reads it in one transaction.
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
