package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Inspects and updates user-defined triggers. A trigger that uses a dropped column or table makes
/// every write to its table fail, including merges.
final class UserTriggers {
  private UserTriggers() {}

  /// Returns an error description for each table whose triggers do not compile.
  static Map<String, String> broken(Connection connection) {
    var broken = new TreeMap<String, String>();
    userTriggers(connection)
        .forEach(
            (table, names) -> {
              try {
                for (String write : writes(connection, table)) {
                  connection.prepare(write).close(); // also compiles the triggers
                }
              } catch (SqliteException e) {
                broken.put(table, names + ": " + e.message());
              }
            });
    return broken;
  }

  /// Returns the comma-separated names of each table's user triggers.
  private static Map<String, String> userTriggers(Connection connection) {
    var names = new TreeMap<String, String>();
    try (Statement rows =
        connection.prepare(
            "SELECT t.name, r.name FROM sqlite_schema r "
                + "JOIN sqlite_schema t ON t.type = 'table' AND t.name = r.tbl_name COLLATE NOCASE "
                + "WHERE r.type = 'trigger' ORDER BY r.name")) {
      while (rows.step()) {
        String name = rows.requireText(1);
        if (!Names.maintainsClocks(name)) {
          names.merge(rows.requireText(0), name, (before, next) -> before + ", " + next);
        }
      }
    }
    return names;
  }

  private static List<String> writes(Connection connection, String table) {
    String quoted = Names.quoted(table);
    List<String> assignments =
        connection
            .query("SELECT name FROM pragma_table_info(?1)", table)
            .map(row -> "%1$s = %1$s".formatted(Names.quoted(row.requireText(0))));
    return List.of(
        "INSERT INTO " + quoted + " DEFAULT VALUES",
        "DELETE FROM " + quoted,
        "UPDATE " + quoted + " SET " + String.join(", ", assignments));
  }
}
