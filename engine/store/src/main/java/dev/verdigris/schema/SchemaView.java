package dev.verdigris.schema;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The replicated tables as they are defined here, and what differs from the cluster's.
///
/// @param tables by their names
/// @param refused tables of the cluster that cannot be here what they are elsewhere, and why
/// @param overruled definitions that stood here and lost against others made at the same time, as
///     `t: x INTEGER`, until the same is defined anew
public record SchemaView(List<Table> tables, Map<String, String> refused, List<String> overruled) {
  public SchemaView {
    tables = List.copyOf(tables);
    refused = Collections.unmodifiableMap(new TreeMap<>(refused));
    overruled = List.copyOf(overruled);
  }

  /// @param statements that make it: `CREATE TABLE` and its indexes
  /// @param isOfCluster whether clients of some node have made it
  public record Table(String name, List<String> statements, boolean isOfCluster) {
    public Table {
      statements = List.copyOf(statements);
    }
  }

  /// Reads it in one transaction.
  public static SchemaView read(EngineSql sql) {
    sql.control("BEGIN");
    try {
      var known = new Tables(sql);
      known.refresh();
      List<String> ofCluster =
          ClusterTable.isPresent(known)
              ? column(
                  sql,
                  "SELECT tbl FROM "
                      + ClusterTable.NAME
                      + " WHERE kind = 'TABLE' AND definition IS NOT NULL")
              : List.of();
      var tables = new ArrayList<Table>();
      ParsedSchema.of(sql.connection(), name -> !Names.isInternal(name) && known.find(name) != null)
          .tables()
          .forEach(
              (name, table) -> {
                var statements = new ArrayList<String>(List.of(table.sql()));
                statements.addAll(table.indexes().values());
                tables.add(new Table(name, statements, ofCluster.contains(name)));
              });
      return ClusterTable.isPresent(known)
          ? new SchemaView(
              tables,
              refused(sql),
              column(
                  sql,
                  "SELECT tbl || ': ' || "
                      + "overruled FROM __vg_followed WHERE overruled IS NOT NULL"))
          : new SchemaView(tables, Map.of(), List.of());
    } finally {
      sql.control("COMMIT");
    }
  }

  private static Map<String, String> refused(EngineSql sql) {
    var refused = new TreeMap<String, String>();
    Statement rows = sql.get("SELECT tbl, refused FROM __vg_followed WHERE refused IS NOT NULL");
    while (rows.step()) {
      refused.put(
          Objects.requireNonNull(rows.columnText(0)), Objects.requireNonNull(rows.columnText(1)));
    }
    rows.reset();
    return refused;
  }

  private static List<String> column(EngineSql sql, String query) {
    var values = new ArrayList<String>();
    Statement rows = sql.get(query);
    while (rows.step()) {
      values.add(Objects.requireNonNull(rows.columnText(0)));
    }
    rows.reset();
    return values;
  }
}
