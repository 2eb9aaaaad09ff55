package dev.verdigris.crr.tables;

import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Adjusts the views and triggers that users have defined, where SQLite's own rename does not.
public final class UserObjects {
  private final Connection connection;

  /// @param table the lowercase name of the view, or of the table or view that has the trigger
  private record Definition(String type, String name, String table, String sql) {
    boolean isView() {
      return type.equals("view");
    }
  }

  public UserObjects(Connection connection) {
    this.connection = connection;
  }

  /// Runs `renames` while the views that do not compile are removed, because SQLite renames nothing
  /// while there is one. A view is in this state between the drop of its table and the rename that
  /// replaces the table.
  public void withoutBrokenViews(Runnable renames) {
    List<Definition> all = definitions();
    Set<String> broken =
        all.stream()
            .filter(definition -> definition.isView() && !compiles(definition.name()))
            .map(Definition::table)
            .collect(Collectors.toSet());
    List<Definition> removed =
        all.stream().filter(definition -> broken.contains(definition.table())).toList();
    removed.reversed().forEach(this::drop);
    renames.run();
    removed.forEach(definition -> connection.exec(definition.sql()));
  }

  private boolean compiles(String view) {
    try {
      connection.prepare("SELECT * FROM main." + Names.quoted(view)).close();
      return true;
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      }
      return false;
    }
  }

  /// Updates the triggers that generate keys for a table that was renamed.
  public void renameKeyTarget(String from, String to) {
    replace(keyCall(from), keyCall(to));
  }

  private static String keyCall(String table) {
    return GeneratedDefault.FUNCTION + "(" + Names.literal(table) + ")";
  }

  /// Replaces text in all definitions. They are recreated in order, which decides the order in
  /// which triggers fire.
  public void replace(String text, String replacement) {
    List<Definition> all = definitions();
    if (all.stream().anyMatch(definition -> definition.sql().contains(text))) {
      all.reversed().forEach(this::drop);
      all.forEach(definition -> connection.exec(definition.sql().replace(text, replacement)));
    }
  }

  private void drop(Definition definition) {
    connection.exec("DROP " + definition.type() + " main." + Names.quoted(definition.name()));
  }

  /// Returns the views and then the triggers, each in the order of their creation.
  private List<Definition> definitions() {
    var definitions = new ArrayList<Definition>();
    try (Statement rows =
        connection.prepare(
            "SELECT type, name, tbl_name, sql FROM main.sqlite_schema "
                + "WHERE type IN ('view', 'trigger') ORDER BY type DESC, rowid")) {
      while (rows.step()) {
        if (!Names.isInternal(rows.requireText(1))) {
          definitions.add(
              new Definition(
                  rows.requireText(0),
                  rows.requireText(1),
                  Names.lowerAscii(rows.requireText(2)),
                  rows.requireText(3)));
        }
      }
    }
    return definitions;
  }
}
