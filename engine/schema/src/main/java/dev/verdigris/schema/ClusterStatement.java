package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A client statement that changes the cluster schema: `CREATE`, `ALTER` or `DROP` of a table, or
/// of an index on a replicated table. SQLite itself handles local objects, such as tables without a
/// primary key, and reports name errors.
///
/// @param table the affected table, with its local spelling if it exists
public record ClusterStatement(Command command, String table) {
  private static final Pattern DDL_KEYWORD =
      Pattern.compile(
          "(?:\\s|;|--[^\n]*+\n|/\\*(?s:.*?)\\*/)*+(?:CREATE|ALTER|DROP)\\b.*+",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// Returns whether the SQL could be such a statement. This is a cheap filter with few false
  /// positives.
  public static boolean mayMatch(String sql) {
    return DDL_KEYWORD.matcher(sql).matches();
  }

  /// Parses a statement, or returns null if it does not change the cluster schema.
  public static @Nullable ClusterStatement read(Engine engine, String sql) {
    try {
      Command command = parse(sql);
      String table = table(engine.tables(), engine.sql().connection(), command);
      return table == null ? null : new ClusterStatement(command, table);
    } catch (MalformedSqlException _) {
      return null; // let SQLite report the error
    }
  }

  /// Returns whether this is an `ALTER TABLE` that SQLite cannot run, on a local table or, with `IF
  /// EXISTS`, on a missing one. That includes any rename and `DROP COLUMN`: SQLite then also
  /// writes to the temporary schema, which clients may not do.
  public boolean altersLocalTable(Tables tables) {
    return command instanceof AlterTable alter
        && tables.find(table) == null
        && (alter.ifExists()
            || !LocalTables.isNativelySupported(alter)
            || !(alter.changes().getFirst() instanceof AlterTable.AddColumn));
  }

  /// Parses SQLite syntax, and also PostgreSQL's `ALTER TABLE` syntax, which is implemented here.
  private static Command parse(String sql) {
    try {
      return Sql.parse(sql);
    } catch (MalformedSqlException e) {
      var script = new PostgresScript(sql);
      if (script.is("ALTER", "TABLE")) {
        Command command = script.command();
        if (!script.hasNext()) {
          return command;
        }
      }
      throw e;
    }
  }

  /// Returns the table that the statement creates or changes, or null if it is not handled here.
  private static @Nullable String table(Tables tables, Connection connection, Command command) {
    return switch (command) {
      case CreateTable create ->
          create.temporary()
                  || !isMain(create.schema())
                  || !AlterTableEvaluator.hasKey(create)
                  || Names.isInternal(create.name().text())
                  || tableOf(connection, create.name().text()) != null
              ? null
              : create.name().text();
      case Command.CreateIndex create ->
          !isMain(create.schema()) || tableOf(connection, create.name().text()) != null
              ? null
              : replicatedName(tables, create.table().text());
      case AlterTable alter ->
          isMain(alter.schema()) ? alteredTable(tables, connection, alter) : null;
      case Command.Drop drop ->
          !isMain(drop.schema())
              ? null
              : switch (drop.objectType()) {
                case TABLE -> replicatedName(tables, drop.name().text());
                case INDEX -> {
                  String owner = tableOf(connection, drop.name().text());
                  yield owner == null || Name.of(owner).is(drop.name())
                      ? null
                      : replicatedName(tables, owner);
                }
                case VIEW, TRIGGER -> null;
              };
      default -> null;
    };
  }

  private static @Nullable String alteredTable(
      Tables tables, Connection connection, AlterTable alter) {
    String name = alter.table().text();
    String replicated = replicatedName(tables, name);
    if (replicated != null || Names.isInternal(name)) {
      return replicated;
    }
    String query =
        "SELECT name FROM sqlite_schema WHERE name = ?1"
            + " COLLATE NOCASE AND type = 'table' AND sql NOT LIKE 'CREATE VIRTUAL%'";
    String local = connection.query(query, name).text();
    return local == null && alter.ifExists() ? name : local;
  }

  private static boolean isMain(@Nullable Name schema) {
    return schema == null || schema.is("main");
  }

  /// Returns the table that has this name or owns the index with this name, or null if there is
  /// none.
  private static @Nullable String tableOf(Connection connection, String name) {
    String query =
        "SELECT tbl_name FROM sqlite_schema WHERE name = ?1"
            + " COLLATE NOCASE AND type <> 'trigger'";
    return connection.query(query, name).text();
  }

  /// Returns the exact name of the replicated table that a name refers to, or null.
  private static @Nullable String replicatedName(Tables tables, String name) {
    return tables.present().stream()
        .map(ReplicatedTable::name)
        .filter(Name.of(name)::is)
        .findFirst()
        .orElse(null);
  }
}
