package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.types.ListedConflict;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;

/// Reads the table `verdigris_conflicts`.
public final class ConflictTable {
  private ConflictTable() {}

  /// Reads up to `max` conflicts, on any connection.
  public static List<ListedConflict> read(EngineSql sql, int max) {
    var listed = new ArrayList<ListedConflict>();
    if (tableExists(sql)) {
      Statement row =
          sql.get(
              "SELECT kind, table_name, \"key\", columns, value, "
                  + "other_table, other_key, since FROM "
                  + Names.CONFLICTS
                  + " LIMIT ?1");
      row.bindLong(1, max);
      while (row.step()) {
        listed.add(
            new ListedConflict(
                row.requireText(0),
                row.requireText(1),
                SqlValues.read(row, 2),
                row.requireText(3),
                SqlValues.read(row, 4),
                row.requireText(5),
                SqlValues.read(row, 6),
                row.requireText(7)));
      }
      row.reset();
    }
    return listed;
  }

  /// Counts the conflicts, on any connection.
  public static long count(EngineSql sql) {
    return tableExists(sql) ? sql.queryLong("SELECT count(*) FROM " + Names.CONFLICTS) : 0;
  }

  public static boolean tableExists(EngineSql sql) {
    return sql.hasTable(Names.CONFLICTS);
  }
}
