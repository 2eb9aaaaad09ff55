package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Tables;
import java.util.List;

/// Updates the names in the table of [Conflicts] when a table or column is renamed.
public final class ConflictRenames {
  private static final String UPDATE = "UPDATE " + Names.CONFLICTS + " SET ";

  /// The list of columns with a separator at both ends, so that it can be searched for whole names.
  private static final String REPLACED = "replace(', ' || columns || ', ', ?2, ?3)";

  private final EngineSql sql;
  private final Tables tables;

  public ConflictRenames(EngineSql sql, Tables tables) {
    this.sql = sql;
    this.tables = tables;
  }

  public void renameTable(String from, String to) {
    if (tables.haveConflicts()) {
      for (String column : List.of("table_name", "other_table")) {
        sql.get(UPDATE + column + " = ?2 WHERE " + column + " = ?1")
            .bindText(1, from)
            .bindText(2, to)
            .run();
      }
    }
  }

  public void renameColumn(String table, String from, String to) {
    if (tables.haveConflicts()) {
      sql.get(
              UPDATE
                  + "columns = substr("
                  + REPLACED
                  + ", 3, length("
                  + REPLACED
                  + ") - 4)"
                  + " WHERE table_name = ?1")
          .bindText(1, table)
          .bindText(2, ", " + Conflicts.columns(List.of(from)) + ", ")
          .bindText(3, ", " + Conflicts.columns(List.of(to)) + ", ")
          .run();
    }
  }
}
