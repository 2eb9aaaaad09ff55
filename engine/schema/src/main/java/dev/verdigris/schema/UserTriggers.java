package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the user-defined triggers that a schema change breaks. SQLite compiles a table's triggers
/// with each write, so one that uses a missing table or column makes those writes fail.
///
/// Only the result of a change counts: a table rebuild breaks triggers between its steps.
public final class UserTriggers {
  private final Engine engine;
  private final Set<String> working = new HashSet<>();

  /// The triggers of one table.
  ///
  /// @param error why they do not compile, or null if they do
  private record Group(String table, List<String> names, @Nullable String error) {
    String describeError() {
      return String.join(", ", names) + ": " + error;
    }
  }

  /// Creates an instance for one change.
  public UserTriggers(Engine engine) {
    this.engine = engine;
  }

  /// Records the triggers that compile now. Call it before the change.
  public void recordWorking() {
    compile().stream()
        .filter(group -> group.error() == null)
        .forEach(group -> working.addAll(group.names()));
  }

  /// Checks the result of the change.
  ///
  /// @throws SchemaException if a recorded trigger no longer compiles. The caller must roll back
  public void requireStillWorking() {
    requireStillWorking(_ -> null);
  }

  /// @param locations returns where a schema file defines a table
  void requireStillWorking(Function<String, @Nullable SourceLocation> locations) {
    if (working.isEmpty()) {
      return;
    }
    for (Group group : compile()) {
      if (group.error() != null && !Collections.disjoint(working, group.names())) {
        throw new SchemaException(
            SchemaException.Code.TRIGGER_BREAKS,
            "triggers of table '"
                + group.table()
                + "' would break, and every write to it would fail ("
                + group.describeError()
                + "); drop them on this node, or recreate them to work with both the old"
                + " and the new schema",
            locations.apply(group.table()));
      }
    }
  }

  /// Returns the recorded triggers that no longer exist, in the order of their names.
  List<String> dropped() {
    var dropped = new TreeSet<>(working);
    if (!dropped.isEmpty()) {
      namesByTable().values().forEach(names -> names.forEach(dropped::remove));
    }
    return List.copyOf(dropped);
  }

  /// Returns the problem and its remedy for each replicated table whose triggers do not compile.
  public Map<String, String> broken() {
    var broken = new TreeMap<String, String>();
    for (Group group : compile()) {
      if (group.error() != null && engine.tables().contains(group.table())) {
        broken.put(
            group.table(),
            "its triggers do not fit the schema, so writes to it fail on this node ("
                + group.describeError()
                + "); drop or recreate them");
      }
    }
    return broken;
  }

  private List<Group> compile() {
    var groups = new ArrayList<Group>();
    if (engine.tables().haveUserTriggers()) {
      // Foreign key actions would also compile the triggers of other tables.
      engine
          .sql()
          .withoutForeignKeys(() ->
              namesByTable()
                  .forEach((table, names) -> groups.add(new Group(table, names, errorOf(table)))));
    }
    return groups;
  }

  private @Nullable String errorOf(String table) {
    Connection connection = engine.sql().connection();
    try {
      writes(connection, table).forEach(write -> connection.prepare(write).close());
      return null;
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      }
      return e.message();
    }
  }

  private Map<String, List<String>> namesByTable() {
    var names = new TreeMap<String, List<String>>();
    try (Statement rows =
        engine
            .sql()
            .connection()
            .prepare(
                "SELECT t.name, r.name FROM sqlite_schema r JOIN sqlite_schema t ON t.type ="
                    + " 'table' AND t.name = r.tbl_name COLLATE NOCASE WHERE r.type = 'trigger'"
                    + " ORDER BY r.name")) {
      while (rows.step()) {
        String name = rows.requireText(1);
        if (!Names.maintainsClocks(name)) {
          names.computeIfAbsent(rows.requireText(0), _ -> new ArrayList<>()).add(name);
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
