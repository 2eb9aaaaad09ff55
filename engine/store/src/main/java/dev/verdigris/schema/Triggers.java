package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The triggers that users have made. One that uses a column or table that is gone lets no write to
/// its table through, not even those of peers.
final class Triggers {
  private Triggers() {}

  /// What is wrong with the triggers of each table; nothing of the tables where they work.
  static Map<String, String> broken(Connection connection) {
    var broken = new TreeMap<String, String>();
    ofUsers(connection)
        .forEach(
            (table, names) -> {
              try {
                for (String write : writes(connection, table)) {
                  connection.prepare(write).close(); // compiles the triggers too
                }
              } catch (SqliteException e) {
                broken.put(table, names + ": " + e.message());
              }
            });
    return broken;
  }

  /// Has those that pick keys for a table do so under its new name.
  static void pickFor(Connection connection, String former, String name) {
    String pick = GeneratedDefault.FUNCTION + "(" + Names.literal(former) + ")";
    var anew = new TreeMap<String, String>();
    try (Statement rows =
        connection.prepare(
            "SELECT name, sql FROM sqlite_schema "
                + "WHERE type = 'trigger' AND instr(sql, ?1) > 0")) {
      rows.bindText(1, pick);
      while (rows.step()) {
        anew.put(
            Objects.requireNonNull(rows.columnText(0)),
            Objects.requireNonNull(rows.columnText(1))
                .replace(pick, GeneratedDefault.FUNCTION + "(" + Names.literal(name) + ")"));
      }
    }
    anew.forEach(
        (trigger, sql) -> connection.exec("DROP TRIGGER " + Names.quoted(trigger) + "; " + sql));
  }

  /// Their names by table, for people.
  private static Map<String, String> ofUsers(Connection connection) {
    var names = new TreeMap<String, String>();
    try (Statement rows =
        connection.prepare(
            "SELECT t.name, r.name FROM sqlite_schema r "
                + "JOIN sqlite_schema t ON t.type = 'table' AND t.name = r.tbl_name COLLATE NOCASE "
                + "WHERE r.type = 'trigger' ORDER BY r.name")) {
      while (rows.step()) {
        String name = Objects.requireNonNull(rows.columnText(1));
        if (!Names.keepsClocks(name)) {
          names.merge(
              Objects.requireNonNull(rows.columnText(0)),
              name,
              (before, next) -> before + ", " + next);
        }
      }
    }
    return names;
  }

  private static List<String> writes(Connection connection, String table) {
    String quoted = Names.quoted(table);
    try (Statement row = connection.prepare("SELECT name FROM pragma_table_info(?1)")) {
      row.bindText(1, table);
      var same = new ArrayList<String>();
      while (row.step()) {
        String column = Names.quoted(Objects.requireNonNull(row.columnText(0)));
        same.add(column + " = " + column);
      }
      return List.of(
          "INSERT INTO " + quoted + " DEFAULT VALUES",
          "DELETE FROM " + quoted,
          "UPDATE " + quoted + " SET " + String.join(", ", same));
    }
  }
}
