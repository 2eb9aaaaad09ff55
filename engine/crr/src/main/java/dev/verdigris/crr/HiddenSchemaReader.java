package dev.verdigris.crr;

import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.ReplicationObjects;
import dev.verdigris.crr.tables.TableSql;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.HiddenSchemaStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Collects the [HiddenSchemaStats] of a database.
public final class HiddenSchemaReader {
  /// The maximum number of distinct reasons reported.
  private static final int REASONS_MAX = 20;

  private HiddenSchemaReader() {}

  /// Reads the statistics in one transaction.
  public static HiddenSchemaStats read(EngineSql sql) {
    sql.control("BEGIN");
    try {
      var tables = new Tables(sql);
      tables.refresh();
      var absent = new ArrayList<HiddenSchemaStats.Absent>();
      // What DDL has dropped only waits for its collection, and is no difference between schemas.
      var drops = new DropMarks(sql, tables);
      Set<String> droppedTables = drops.tables();
      for (ReplicatedTable table : tables.all()) {
        if (!table.isPresent()
            && (droppedTables.contains(table.identity()) || drops.isErasedCopy(table))
            && sql.queryLong(new TableSql(table).countRows()) == 0) {
          continue;
        }
        List<String> columns =
            IntStream.range(0, table.columns().size())
                .filter(column -> !table.hasColumn(column) && drops.of(table, column) == null)
                .mapToObj(table::columnIdentity)
                .filter(column -> !column.equals(ReplicationObjects.FREE_COLUMN))
                .toList();
        if (!Names.isInternal(Identities.initialName(table.identity()))
            && (!table.isPresent() || !columns.isEmpty())) {
          absent.add(absent(sql, table, columns));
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

  private static HiddenSchemaStats.Absent absent(
      EngineSql sql, ReplicatedTable table, List<String> columns) {
    return new HiddenSchemaStats.Absent(
        table.isPresent() ? table.name() : table.identity(),
        table.keys().size(),
        table.isPresent(),
        columns,
        sql.queryLong(new TableSql(table).countRows()),
        sql.queryLong(
            "SELECT count(*) FROM __vg_attic WHERE tbl = "
                + table.id()
                + " AND col IN (SELECT id FROM __vg_column WHERE tbl = "
                + table.id()
                + " AND present = "
                + ReplicationObjects.ABSENT
                + ")"));
  }

  private static List<HiddenSchemaStats.Altered> altered(EngineSql sql) {
    return sql.query(
            "SELECT t.name, c.name, count(*) FROM __vg_attic a "
                + "JOIN __vg_column c ON c.tbl = a.tbl AND c.id = a.col "
                + "JOIN __vg_table t ON t.id = a.tbl WHERE c.present = "
                + ReplicationObjects.ALTERED
                + " GROUP BY c.tbl, c.id ORDER BY 1, 2")
        .map(row ->
            new HiddenSchemaStats.Altered(
                row.requireText(0), row.requireText(1), row.columnLong(2)));
  }

  private static Map<String, Long> parked(EngineSql sql) {
    var parked = new TreeMap<String, Long>();
    sql.query(
            "SELECT reason, count(*) FROM __vg_parked GROUP BY reason "
                + "ORDER BY 2 DESC LIMIT "
                + REASONS_MAX)
        .forEach(row -> parked.put(row.requireText(0), row.columnLong(1)));
    return parked;
  }
}
