package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A [Conflict] in the form shown to users. Multi-column keys and values are joined into one string.
///
/// @param kind `unique` or `reference`
/// @param key the key of the conflicting row
/// @param value the value written to the columns
/// @param otherKey the key of the row that owns the value, or of the missing parent
/// @param since when the value was written, as a date and time in UTC
public record ListedConflict(
    String kind,
    String table,
    SqlValue key,
    String columns,
    SqlValue value,
    String otherTable,
    SqlValue otherKey,
    String since) {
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
                text(row, 0),
                text(row, 1),
                SqlValues.read(row, 2),
                text(row, 3),
                SqlValues.read(row, 4),
                text(row, 5),
                SqlValues.read(row, 6),
                text(row, 7)));
      }
      row.reset();
    }
    return listed;
  }

  private static String text(Statement row, int column) {
    return Objects.requireNonNull(row.columnText(column));
  }

  /// Counts the conflicts, on any connection.
  public static long count(EngineSql sql) {
    return tableExists(sql) ? sql.number("SELECT count(*) FROM " + Names.CONFLICTS) : 0;
  }

  static boolean tableExists(EngineSql sql) {
    return sql.number(
            "SELECT EXISTS(SELECT 1 FROM sqlite_schema WHERE name = '" + Names.CONFLICTS + "')")
        != 0;
  }
}
