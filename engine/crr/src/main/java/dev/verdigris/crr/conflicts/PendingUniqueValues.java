package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicationObjects;

/// Preserves the original values of rows that lost a `UNIQUE` conflict while they move to a
/// database whose CRDT metadata is reset. Otherwise only their placeholder values would survive.
public final class PendingUniqueValues {
  private static final String NAME = Names.TABLE_PREFIX + "luggage";

  private PendingUniqueValues() {}

  /// Returns whether this is the name of the table that holds the saved values.
  public static boolean isStagingTable(String table) {
    return table.equals(NAME);
  }

  /// Saves the values. Must be called before the engine's tables are dropped.
  public static void save(EngineSql sql) {
    if (ConflictTable.tableExists(sql)) {
      sql.connection()
          .exec(
              "CREATE TABLE "
                  + NAME
                  + " AS SELECT l.table_name, l.pk, "
                  + "l.columns, c.name AS col, a.value FROM "
                  + Names.CONFLICTS
                  + " l "
                  + "JOIN __vg_table t ON t.name = l.table_name AND t.present "
                  + "JOIN __vg_attic a ON a.tbl = t.id AND a.key = l.pk "
                  + "JOIN __vg_column c ON c.tbl = t.id AND c.id = a.col "
                  + "WHERE l.kind = 'unique'");
    }
  }

  /// Restores the values once the tables are replicated again. The caller then resolves the
  /// conflicts.
  ///
  /// @return whether any values had been saved
  static boolean restore(EngineSql sql) {
    if (!sql.hasTable(NAME)) {
      return false;
    }
    sql.connection()
        .exec(
            "INSERT OR REPLACE INTO __vg_attic SELECT t.id, w.pk, c.id, w.value "
                + "FROM "
                + NAME
                + " w JOIN __vg_table t ON t.name = w.table_name AND t.present "
                + "JOIN __vg_column c ON c.tbl = t.id AND c.name = w.col AND c.present = "
                + ReplicationObjects.ALTERED);
    sql.connection()
        .exec(
            "INSERT OR IGNORE INTO "
                + Names.CONFLICTS
                + "(kind, table_name, pk, "
                + "other_table, other_pk, columns, since) SELECT 'unique', table_name, pk, "
                + "table_name, pk, columns, '' FROM "
                + NAME);
    sql.connection().exec("DROP TABLE " + NAME);
    return true;
  }
}
