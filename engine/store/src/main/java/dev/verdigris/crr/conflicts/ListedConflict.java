package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A [Conflict] as the list shows it to people. Several values of a key or of columns are one text.
///
/// @param kind `unique` or `reference`
/// @param key of the row that waits
/// @param value that was written to the columns
/// @param otherKey of the row that has the value, or that is missing
/// @param since when the value was written: date and time in UTC
public record ListedConflict(
    String kind,
    String table,
    SqlValue key,
    String columns,
    SqlValue value,
    String otherTable,
    SqlValue otherKey,
    String since) {
  /// Reads them, on any connection.
  ///
  /// @param max how many at most
  public static List<ListedConflict> read(EngineSql sql, int max) {
    var listed = new ArrayList<ListedConflict>();
    if (isThere(sql)) {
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

  /// How many there are, on any connection.
  public static long count(EngineSql sql) {
    return isThere(sql) ? sql.number("SELECT count(*) FROM " + Names.CONFLICTS) : 0;
  }

  static boolean isThere(EngineSql sql) {
    return sql.number(
            "SELECT EXISTS(SELECT 1 FROM sqlite_schema WHERE name = '" + Names.CONFLICTS + "')")
        != 0;
  }
}
