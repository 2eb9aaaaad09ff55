package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// The identities of a database's tables and columns.
///
/// Changes refer to a table or column by its *identity*, which is the same on all nodes and never
/// changes. SQL refers to it by its local name. The two are equal unless DDL has renamed the table
/// or column, or has reused its name. `__vg_identity` lists those exceptions, and exists only once
/// there has been one.
public record Identities(NameMap tables, Map<String, NameMap> columnsByTable) {
  public static final String TABLE = Names.TABLE_PREFIX + "identity";

  static final Identities NONE = new Identities(NameMap.EMPTY, Map.of());

  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS "
          + TABLE
          + "(is_column INTEGER NOT NULL, tbl TEXT NOT NULL, identity TEXT NOT NULL, "
          + "name TEXT NOT NULL, PRIMARY KEY (is_column, tbl, identity)) WITHOUT ROWID";

  public Identities {
    columnsByTable = Map.copyOf(columnsByTable);
  }

  /// Returns the map for the columns of the table with this identity, including its key columns.
  public NameMap columns(String tableIdentity) {
    return columnsByTable.getOrDefault(tableIdentity, NameMap.EMPTY);
  }

  static Identities load(EngineSql sql) {
    if (sql.queryLong("SELECT EXISTS(SELECT 1 FROM sqlite_schema WHERE name = '" + TABLE + "')")
        == 0) {
      return NONE;
    }
    var tables = new HashMap<String, String>();
    var columns = new HashMap<String, Map<String, String>>();
    Statement rows = sql.get("SELECT is_column, tbl, identity, name FROM " + TABLE);
    while (rows.step()) {
      Map<String, String> names =
          rows.columnLong(0) == 0
              ? tables
              : columns.computeIfAbsent(text(rows, 1), _ -> new HashMap<>());
      names.put(text(rows, 2), text(rows, 3));
    }
    rows.reset();
    var maps = new HashMap<String, NameMap>();
    columns.forEach((table, names) -> maps.put(table, new NameMap(names)));
    return new Identities(new NameMap(tables), maps);
  }

  /// Replaces the stored names of the tables. The caller must reload [Tables].
  public static void storeTables(EngineSql sql, NameMap names) {
    store(sql, false, "", names);
  }

  /// Replaces the stored names of a table's columns. The caller must reload [Tables].
  public static void storeColumns(EngineSql sql, String tableIdentity, NameMap names) {
    store(sql, true, tableIdentity, names);
  }

  private static void store(EngineSql sql, boolean isColumn, String table, NameMap names) {
    sql.connection().exec(CREATE);
    Layout.flagExtendedMetadata(sql);
    sql.get("DELETE FROM " + TABLE + " WHERE is_column = ?1 AND tbl = ?2")
        .bindLong(1, isColumn ? 1 : 0)
        .bindText(2, table)
        .run();
    names
        .entries()
        .forEach(
            (identity, name) ->
                sql.get("INSERT INTO " + TABLE + " VALUES (?1, ?2, ?3, ?4)")
                    .bindLong(1, isColumn ? 1 : 0)
                    .bindText(2, table)
                    .bindText(3, identity)
                    .bindText(4, name)
                    .run());
  }

  private static String text(Statement row, int column) {
    return Objects.requireNonNull(row.columnText(column));
  }
}
