package dev.verdigris.schema;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.MalformedSql;
import dev.verdigris.sql.PostgresScript;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What PostgreSQL's clients say of tables and indexes in one statement, and SQLite in several:
/// `DROP TABLE a, b CASCADE` and `ALTER INDEX … RENAME`.
///
/// @param statements for SQLite, in this order
/// @param leavesReferences whether rows that refer to those of a dropped table stay as they are
public record PostgresSteps(List<String> statements, boolean leavesReferences) {
  private static final Pattern WORDS =
      Pattern.compile(
          "\\s*+(?:DROP\\s++TABLE|ALTER\\s++INDEX)\\b.*+",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// What PostgreSQL calls the indexes of keys and unique columns, which have no names here.
  private static final Pattern OF_CONSTRAINT = Pattern.compile(".+_(?:pkey|key)");

  public PostgresSteps {
    statements = List.copyOf(statements);
  }

  /// Null if it is another statement.
  public static @Nullable PostgresSteps of(Connection connection, String sql) {
    if (!WORDS.matcher(sql).matches()) {
      return null;
    }
    try {
      var script = new PostgresScript(sql);
      Command command = script.command();
      return script.hasNext()
          ? null
          : switch (command) {
            case Command.DropTables drops ->
                new PostgresSteps(childrenFirst(connection, drops), drops.cascade());
            case Command.RenameIndex rename ->
                new PostgresSteps(renamed(connection, rename), false);
            default -> null;
          };
    } catch (MalformedSql _) {
      return null; // SQLite says what is wrong
    }
  }

  private static List<String> childrenFirst(Connection connection, Command.DropTables drops) {
    var left = new ArrayList<>(drops.drops());
    var statements = new ArrayList<String>();
    while (!left.isEmpty()) {
      Command.Drop next =
          left.stream()
              .filter(
                  parent ->
                      left.stream()
                          .noneMatch(child -> child != parent && refers(connection, child, parent)))
              .findFirst()
              .orElse(left.getFirst());
      left.remove(next);
      statements.add(next.sql());
    }
    return statements;
  }

  private static boolean refers(Connection connection, Command.Drop child, Command.Drop parent) {
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM pragma_foreign_key_list(?1) " + "WHERE \"table\" = ?2 COLLATE NOCASE")) {
      return row.bindText(1, child.name().text()).bindText(2, parent.name().text()).step();
    }
  }

  private static List<String> renamed(Connection connection, Command.RenameIndex rename) {
    String drop = "DROP INDEX " + rename.index().sql();
    try (Statement row =
        connection.prepare(
            "SELECT sql FROM sqlite_schema "
                + "WHERE type = 'index' AND sql IS NOT NULL AND name = ?1 COLLATE NOCASE")) {
      if (row.bindText(1, rename.index().text()).step()) {
        var index = (Command.CreateIndex) Sql.parse(Objects.requireNonNull(row.columnText(0)));
        return List.of(
            drop,
            new Command.CreateIndex(
                    index.unique(),
                    false,
                    null,
                    rename.name(),
                    index.table(),
                    index.columns(),
                    index.where(),
                    index.span())
                .sql());
      }
    }
    boolean isNone = rename.ifExists() || OF_CONSTRAINT.matcher(rename.index().text()).matches();
    return isNone ? List.of() : List.of(drop); // SQLite says what is wrong
  }
}
