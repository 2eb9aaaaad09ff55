package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Translates the PostgreSQL statements that need several SQLite statements: `DROP TABLE a, b
/// CASCADE`, `ALTER INDEX ... RENAME`, and `ADD PRIMARY KEY` on a table with a
/// [HiddenKey].
///
/// @param statements the SQLite statements, in execution order
/// @param ignoresForeignKeys whether rows that reference a dropped table are left unchanged
/// @param rekeyed the table whose hidden key is replaced, or null
public record PostgresSteps(
    List<String> statements, boolean ignoresForeignKeys, @Nullable String rekeyed) {
  private static final Pattern STATEMENT_PREFIX =
      Pattern.compile(
          "\\s*+(?:DROP\\s++TABLE|ALTER\\s++(?:INDEX|TABLE))\\b.*+",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// Matches PostgreSQL's names for the indexes of primary key and unique constraints, which are
  /// unnamed in SQLite.
  private static final Pattern CONSTRAINT_INDEX_NAME = Pattern.compile(".+_(?:pkey|key)");

  /// Holds a table's rows while its hidden key is replaced.
  private static final String COPY = "vg_rekeyed_rows";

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
                new PostgresSteps(childrenFirst(connection, drops), drops.cascade(), null);
            case Command.RenameIndex rename ->
                new PostgresSteps(renameIndex(connection, rename), false, null);
            case AlterTable alter when HiddenKey.isReplacedBy(alter) ->
                replaceHiddenKey(connection, alter);
            default -> null;
          };
    } catch (MalformedSqlException _) {
      return null; // let SQLite report the error
    }
  }

  /// Replication identifies rows by their key, so the table is dropped and created again, as a
  /// local table that the statement then promotes.
  ///
  /// @return null if the table has no hidden key
  private static @Nullable PostgresSteps replaceHiddenKey(Connection connection, AlterTable alter) {
    List<String> tables = definitions(connection, "table", alter.table());
    if (tables.isEmpty()
        || !(Sql.parse(tables.getFirst()) instanceof CreateTable table)
        || !HiddenKey.isIn(table)) {
      return null;
    }
    String name = table.name().sql();
    String columns =
        HiddenKey.insertedColumns(table).stream().map(Name::sql).collect(Collectors.joining(", "));
    var statements = new ArrayList<String>();
    statements.add("CREATE TABLE " + COPY + " AS SELECT " + columns + " FROM " + name);
    statements.add("DROP TABLE " + name);
    statements.add(HiddenKey.removeFrom(table).sql());
    statements.add("INSERT INTO " + name + " (" + columns + ") SELECT * FROM " + COPY);
    statements.add("DROP TABLE " + COPY);
    statements.addAll(definitions(connection, "index", table.name()));
    statements.addAll(definitions(connection, "trigger", table.name()));
    statements.add(alter.sql());
    return new PostgresSteps(statements, true, table.name().text());
  }

  /// Returns the statements that created a table, or the user's indexes or triggers on it.
  private static List<String> definitions(Connection connection, String type, Name table) {
    var definitions = new ArrayList<String>();
    try (Statement rows =
        connection.prepare(
            "SELECT name, sql FROM sqlite_schema WHERE type = ?1 AND sql IS NOT NULL"
                + " AND tbl_name = ?2 COLLATE NOCASE ORDER BY rowid")) {
      rows.bindText(1, type).bindText(2, table.text());
      while (rows.step()) {
        if (!Names.isInternal(Objects.requireNonNull(rows.columnText(0)))) {
          definitions.add(Objects.requireNonNull(rows.columnText(1)));
        }
      }
    }
    return definitions;
  }

  private static List<String> childrenFirst(Connection connection, Command.DropTables drops) {
    var remaining = new ArrayList<>(drops.drops());
    var statements = new ArrayList<String>();
    while (!remaining.isEmpty()) {
      Command.Drop next =
          remaining.stream()
              .filter(
                  parent ->
                      remaining.stream()
                          .noneMatch(
                              child -> child != parent && references(connection, child, parent)))
              .findFirst()
              .orElse(remaining.getFirst());
      remaining.remove(next);
      statements.add(next.sql());
    }
    return statements;
  }

  private static boolean references(
      Connection connection, Command.Drop child, Command.Drop parent) {
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM pragma_foreign_key_list(?1) " + "WHERE \"table\" = ?2 COLLATE NOCASE")) {
      return row.bindText(1, child.name().text()).bindText(2, parent.name().text()).step();
    }
  }

  private static List<String> renameIndex(Connection connection, Command.RenameIndex rename) {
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
    boolean isNoOp =
        rename.ifExists() || CONSTRAINT_INDEX_NAME.matcher(rename.index().text()).matches();
    return isNoOp ? List.of() : List.of(drop); // let SQLite report the error
  }
}
