package dev.verdigris.schema;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Translates the PostgreSQL statements that need several SQLite statements: `DROP TABLE a, b
/// CASCADE` and `ALTER INDEX ... RENAME`.
///
/// @param statements the SQLite statements, in execution order
/// @param ignoresForeignKeys whether rows that reference a dropped table are left unchanged
public record PostgresSteps(List<String> statements, boolean ignoresForeignKeys) {
  private static final Pattern STATEMENT_PREFIX =
      Pattern.compile(
          "\\s*+(?:DROP\\s++TABLE|ALTER\\s++INDEX)\\b.*+",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// Matches PostgreSQL's names for the indexes of primary key and unique constraints, which are
  /// unnamed in SQLite.
  private static final Pattern CONSTRAINT_INDEX_NAME = Pattern.compile(".+_(?:pkey|key)");

  public PostgresSteps {
    statements = List.copyOf(statements);
  }

  /// Translates a statement, or returns null if it is of another kind.
  public static @Nullable PostgresSteps of(Connection connection, String sql) {
    if (!STATEMENT_PREFIX.matcher(sql).matches()) {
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
                new PostgresSteps(renameIndex(connection, rename), false);
            default -> null;
          };
    } catch (MalformedSqlException _) {
      return null; // let SQLite report the error
    }
  }

  private static List<String> childrenFirst(Connection connection, Command.DropTables drops) {
    var remaining = new ArrayList<>(drops.drops());
    var statements = new ArrayList<String>();
    while (!remaining.isEmpty()) {
      Command.Drop next =
          remaining.stream()
              .filter(parent ->
                  remaining.stream()
                      .noneMatch(child -> child != parent && references(connection, child, parent)))
              .findFirst()
              .orElse(remaining.getFirst());
      remaining.remove(next);
      statements.add(next.sql());
    }
    return statements;
  }

  private static boolean references(
      Connection connection, Command.Drop child, Command.Drop parent) {
    String query = "SELECT 1 FROM pragma_foreign_key_list(?1) WHERE \"table\" = ?2 COLLATE NOCASE";
    return connection.query(query, child.name().text(), parent.name().text()).exist();
  }

  private static List<String> renameIndex(Connection connection, Command.RenameIndex rename) {
    String drop = "DROP INDEX " + rename.index().sql();
    try (Statement row =
        connection.prepare(
            "SELECT sql FROM sqlite_schema "
                + "WHERE type = 'index' AND sql IS NOT NULL AND name = ?1 COLLATE NOCASE")) {
      if (row.bindText(1, rename.index().text()).step()) {
        var index = (Command.CreateIndex) Sql.parse(row.requireText(0));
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
    boolean isNoOp =
        rename.ifExists() || CONSTRAINT_INDEX_NAME.matcher(rename.index().text()).matches();
    return isNoOp ? List.of() : List.of(drop); // let SQLite report the error
  }
}
