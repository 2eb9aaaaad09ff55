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

/// The local definitions of the replicated tables, and their differences from the cluster schema.
///
/// @param tables the tables, sorted by name
/// @param failures the cluster tables whose definition could not be applied on this node, with the
///     reason
/// @param overruled the local definitions that lost to concurrent ones, such as `t: x INTEGER`.
///     Each is listed until its element is redefined
public record SchemaView(List<Table> tables, Map<String, String> failures, List<String> overruled) {
  public SchemaView {
    tables = List.copyOf(tables);
    failures = Collections.unmodifiableMap(new TreeMap<>(failures));
    overruled = List.copyOf(overruled);
  }

  /// A replicated table.
  ///
  /// @param statements its `CREATE TABLE` and `CREATE INDEX` statements
  /// @param isClusterTable whether a client of some node created it with DDL
  public record Table(String name, List<String> statements, boolean isClusterTable) {
    public Table {
      statements = List.copyOf(statements);
    }
  }

  /// Reads the view in one transaction.
  public static SchemaView read(EngineSql sql) {
    sql.control("BEGIN");
    try {
      var replicated = new Tables(sql);
      replicated.refresh();
      List<String> clusterTables =
          ClusterTable.isPresent(replicated)
              ? queryStrings(
                  sql,
                  "SELECT tbl FROM "
                      + ClusterTable.NAME
                      + " WHERE kind = 'TABLE' AND definition IS NOT NULL")
              : List.of();
      var tables = new ArrayList<Table>();
      ParsedSchema.of(
              sql.connection(), name -> !Names.isInternal(name) && replicated.find(name) != null)
          .tables()
          .forEach(
              (name, table) -> {
                var statements = new ArrayList<String>(List.of(table.sql()));
                statements.addAll(table.indexes().values());
                tables.add(new Table(name, statements, clusterTables.contains(name)));
              });
      return ClusterTable.isPresent(replicated)
          ? new SchemaView(
              tables,
              readFailures(sql),
              queryStrings(
                  sql,
                  "SELECT tbl || ': ' || "
                      + "overruled FROM __vg_followed WHERE overruled IS NOT NULL"))
          : new SchemaView(tables, Map.of(), List.of());
    } finally {
      sql.control("COMMIT");
    }
  }

  private static Map<String, String> readFailures(EngineSql sql) {
    var failures = new TreeMap<String, String>();
    Statement rows = sql.get("SELECT tbl, refused FROM __vg_followed WHERE refused IS NOT NULL");
    while (rows.step()) {
      failures.put(
          Objects.requireNonNull(rows.columnText(0)), Objects.requireNonNull(rows.columnText(1)));
    }
    rows.reset();
    return failures;
  }

  private static List<String> queryStrings(EngineSql sql, String query) {
    var values = new ArrayList<String>();
    Statement rows = sql.get(query);
    while (rows.step()) {
      values.add(Objects.requireNonNull(rows.columnText(0)));
    }
    rows.reset();
    return values;
  }
}
