package dev.verdigris.crr.tables;

import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Adjusts the views and triggers that users have defined, where SQLite's own rename does not.
public final class UserObjects {
  private static final String TRIGGER_ERROR = "error in trigger ";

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

  /// Runs `renames` while the views and triggers that do not compile are removed, because SQLite
  /// renames nothing while there is one. They are in this state between the drop of a table that
  /// they use and the rename that replaces the table.
  ///
  /// @param renamedTables the tables that get new names. Their triggers cannot be removed, because
  ///     they could not be recreated
  /// @param renames may be rolled back and run again
  public void withoutBroken(Collection<String> renamedTables, Runnable renames) {
    List<Definition> all = definitions();
    Set<String> broken =
        all.stream()
            .filter(definition -> definition.isView() && !compiles(definition.name()))
            .map(Definition::table)
            .collect(Collectors.toSet());
    List<Definition> removed =
        all.stream().filter(definition -> broken.contains(definition.table())).toList();
    removed.reversed().forEach(this::drop);
    runWithoutBrokenTriggers(renamedTables.stream().map(Names::lowerAscii).toList(), renames);
    removed.forEach(definition -> connection.exec(definition.sql()));
  }

  /// SQLite cannot compile one trigger alone, but the error of a rename identifies it.
  private void runWithoutBrokenTriggers(List<String> renamedTables, Runnable renames) {
    connection.exec("SAVEPOINT vg_renames");
    try {
      renames.run();
    } catch (SqliteException e) {
      if (!e.message().startsWith(TRIGGER_ERROR)) {
        throw e;
      }
      connection.exec("ROLLBACK TO vg_renames");
      List<Definition> triggers = triggers();
      Definition broken =
          triggers.stream()
              .filter(trigger -> e.message().startsWith(TRIGGER_ERROR + trigger.name() + ": "))
              .filter(trigger -> !renamedTables.contains(trigger.table()))
              .findFirst()
              .orElseThrow(() -> e);
      drop(broken);
      runWithoutBrokenTriggers(renamedTables, renames);
      restore(broken, triggers.indexOf(broken));
    }
    connection.exec("RELEASE vg_renames");
  }

  /// Creates a trigger at its former position, which decides when it fires.
  private void restore(Definition trigger, int position) {
    List<Definition> later = triggers().stream().skip(position).toList();
    later.forEach(this::drop);
    connection.exec(trigger.sql());
    later.forEach(definition -> connection.exec(definition.sql()));
  }

  private List<Definition> triggers() {
    return definitions().stream().filter(definition -> !definition.isView()).toList();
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

  /// Recreates the user triggers whose text `rewrite` changes. Later triggers on the same table are
  /// also recreated, to preserve SQLite's newest-first firing order.
  ///
  /// @param includesTable receives the lowercase name of a trigger's table
  /// @return whether any trigger changed
  public static boolean rewriteTriggers(
      EngineSql sql, Predicate<String> includesTable, UnaryOperator<String> rewrite) {
    var changedTables = new HashSet<String>();
    var recreations = new ArrayList<String>();
    String query =
        "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE type = 'trigger' ORDER BY rowid";
    for (Definition trigger : sql.connection().query(query).map(UserObjects::readDefinition)) {
      if (!Names.maintainsClocks(trigger.name()) && includesTable.test(trigger.table())) {
        String text = rewrite.apply(trigger.sql());
        if (!text.equals(trigger.sql()) || changedTables.contains(trigger.table())) {
          changedTables.add(trigger.table());
          recreations.add("DROP TRIGGER " + Names.quoted(trigger.name()) + "; " + text);
        }
      }
    }
    recreations.forEach(sql.connection()::exec);
    return !recreations.isEmpty();
  }

  private static Definition readDefinition(Statement row) {
    return new Definition(
        row.requireText(0),
        row.requireText(1),
        Names.lowerAscii(row.requireText(2)),
        row.requireText(3));
  }

  /// Returns the views and then the triggers, each in the order of their creation.
  private List<Definition> definitions() {
    String query =
        "SELECT type, name, tbl_name, sql FROM main.sqlite_schema "
            + "WHERE type IN ('view', 'trigger') ORDER BY type DESC, rowid";
    List<Definition> definitions = connection.query(query).map(UserObjects::readDefinition);
    definitions.removeIf(definition -> Names.isInternal(definition.name()));
    return definitions;
  }
}
