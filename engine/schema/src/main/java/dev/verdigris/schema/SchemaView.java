package dev.verdigris.schema;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
      ClusterNames naming = ClusterTable.isPresent(replicated) ? ClusterTable.read(sql) : null;
      var tables = new ArrayList<Table>();
      ParsedSchema.of(
              sql.connection(), name -> !Names.isInternal(name) && replicated.find(name) != null)
          .tables()
          .forEach((name, table) -> {
            var statements = new ArrayList<String>(List.of(table.sql()));
            statements.addAll(table.indexes().values());
            tables.add(
                new Table(
                    name,
                    statements,
                    naming != null
                        && naming
                            .tables()
                            .isLive(replicated.identities().tables().identityOf(name))));
          });
      return naming == null || !ClusterTable.recordsApplied(sql)
          ? new SchemaView(tables, Map.of(), List.of())
          : withDifferences(sql, tables, naming);
    } finally {
      sql.control("COMMIT");
    }
  }

  /// Reads only the [#failures], which is cheap if there are none.
  public static Map<String, String> readFailures(EngineSql sql) {
    return ClusterTable.hasFailures(sql)
        ? withDifferences(sql, List.of(), ClusterTable.read(sql)).failures()
        : Map.of();
  }

  private static SchemaView withDifferences(
      EngineSql sql, List<Table> tables, ClusterNames naming) {
    var failures = new TreeMap<String, String>();
    var overruled = new ArrayList<String>();
    Statement rows = sql.get("SELECT tbl, kind, refused, overruled FROM __vg_followed");
    while (rows.step()) {
      String identity = rows.requireText(0);
      boolean isLive = naming.tables().isLive(identity);
      String table =
          isLive ? naming.tables().nameOf(identity) : naming.tables().requestedName(identity);
      if (!rows.columnIsNull(2)) {
        failures.put(table, rows.requireText(2));
      }
      if (!rows.columnIsNull(3)) {
        overruled.add(table + ": " + rows.columnText(3));
      }
      if (isLive && SchemaElement.Kind.TABLE.name().equals(rows.columnText(1))) {
        overruled.addAll(naming.describeDisplaced(identity));
      }
    }
    rows.reset();
    return new SchemaView(tables, failures, overruled);
  }

  /// Returns the name that each column of a dropped table had last, by identity. Of the columns that
  /// have had one name, its likely last holder is first.
  public static Map<String, String> readLastColumnNames(EngineSql sql, String tableIdentity) {
    var names = new LinkedHashMap<String, String>();
    if (sql.hasTable(ClusterTable.NAME)) {
      ClusterNames naming = ClusterTable.read(sql);
      for (String column : naming.rows(tableIdentity).columnsLatestFirst()) {
        names.put(column, naming.columns(tableIdentity).requestedName(column));
      }
    }
    return names;
  }
}
