package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// The identities of a database's tables and columns.
///
/// Changes refer to a table or column by its *identity*, which is the same on all nodes and never
/// changes. SQL refers to it by its local name. The two are equal unless DDL has renamed the table
/// or column, or has reused its name. `__vg_identity` lists those exceptions, and exists only once
/// there has been one.
public record Identities(NameMap tables, Map<String, NameMap> columnsByTable) {
  public static final String TABLE = Names.TABLE_PREFIX + "identity";

  static final Identities NONE = new Identities(NameMap.EMPTY, Map.of());

  private static final String HIDDEN_SUFFIX = Names.TABLE_PREFIX + "hidden";
  private static final Pattern GENERATION_SUFFIX = Pattern.compile(Names.TABLE_PREFIX + "[0-9]+$");

  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS "
          + TABLE
          + "(is_column INTEGER NOT NULL, tbl TEXT NOT NULL, identity TEXT NOT NULL, "
          + "name TEXT NOT NULL, PRIMARY KEY (is_column, tbl, identity)) WITHOUT ROWID";

  public Identities {
    columnsByTable = Map.copyOf(columnsByTable);
  }

  /// Returns the identity of the table or column that is the n-th to be created under a name, from
  /// 1. The suffix of later generations is reserved, so no user's name equals such an identity.
  public static String ofGeneration(String name, int generation) {
    return generation == 1 ? name : name + Names.TABLE_PREFIX + generation;
  }

  /// Returns the name under which a table or column was created.
  public static String initialName(String identity) {
    return identity.contains(Names.TABLE_PREFIX)
        ? GENERATION_SUFFIX.matcher(identity).replaceFirst("")
        : identity;
  }

  /// Returns the reserved name for a table or column that is not shown and whose name is in use.
  public static String hidden(String identity) {
    return identity + HIDDEN_SUFFIX;
  }

  public static boolean isHidden(String name) {
    return name.endsWith(HIDDEN_SUFFIX);
  }

  /// Returns the map for the columns of the table with this identity, including its key columns.
  public NameMap columns(String tableIdentity) {
    return columnsByTable.getOrDefault(tableIdentity, NameMap.EMPTY);
  }

  static Identities load(EngineSql sql) {
    try (Statement row =
        sql.connection().prepare("SELECT 1 FROM sqlite_schema WHERE name = '" + TABLE + "'")) {
      if (!row.step()) {
        return NONE;
      }
    }
    var tables = new HashMap<String, String>();
    var columns = new HashMap<String, Map<String, String>>();
    try (Statement rows =
        sql.connection().prepare("SELECT is_column, tbl, identity, name FROM " + TABLE)) {
      while (rows.step()) {
        Map<String, String> names =
            rows.columnLong(0) == 0
                ? tables
                : columns.computeIfAbsent(rows.requireText(1), _ -> new HashMap<>());
        names.put(rows.requireText(2), rows.requireText(3));
      }
    }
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
    DatabaseFormat.Feature.EXTENDED_METADATA.markUsed(sql);
    sql.get("DELETE FROM " + TABLE + " WHERE is_column = ?1 AND tbl = ?2")
        .bindLong(1, isColumn ? 1 : 0)
        .bindText(2, table)
        .run();
    names
        .entries()
        .forEach((identity, name) ->
            sql.get("INSERT INTO " + TABLE + " VALUES (?1, ?2, ?3, ?4)")
                .bindLong(1, isColumn ? 1 : 0)
                .bindText(2, table)
                .bindText(3, identity)
                .bindText(4, name)
                .run());
  }
}
