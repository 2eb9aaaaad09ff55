package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.MalformedSql;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.PostgresScript;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A client's statement that changes the tables of the cluster: `CREATE`, `ALTER` and `DROP` of
/// tables, and of indexes on replicated ones. SQLite itself makes what is on this node only, as
/// tables without a key are, and says what is wrong with names.
///
/// @param table the one that it is about, as it is called here if it is there
public record ClusterStatement(Command command, String table) {
  private static final Pattern WORD =
      Pattern.compile(
          "(?:\\s|;|--[^\n]*+\n|/\\*(?s:.*?)\\*/)*+(?:CREATE|ALTER|DROP)\\b.*+",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  /// Whether it has to be read to know; said of few others.
  public static boolean mayBe(String sql) {
    return WORD.matcher(sql).matches();
  }

  /// Null if it is none.
  public static @Nullable ClusterStatement read(Engine engine, String sql) {
    try {
      Command command = parse(sql);
      String table = table(engine.tables(), engine.sql().connection(), command);
      return table == null ? null : new ClusterStatement(command, table);
    } catch (MalformedSql _) {
      return null; // SQLite says what is wrong
    }
  }

  /// Whether it alters a table that is on this node only, or none if that is no failure, in a way
  /// that is not SQLite's.
  public boolean isOfPlainTable(Tables tables) {
    return command instanceof AlterTable alter
        && tables.find(table) == null
        && (alter.ifExists() || !PlainTables.isOfSqlite(alter));
  }

  /// Of `ALTER TABLE` all that PostgreSQL's clients may say is done here, where SQLite cannot.
  private static Command parse(String sql) {
    try {
      return Sql.parse(sql);
    } catch (MalformedSql e) {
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

  /// The replicated table that the statement makes or changes; null if there is none.
  private static @Nullable String table(Tables tables, Connection connection, Command command) {
    return switch (command) {
      case CreateTable create ->
          create.temporary()
                  || !isMain(create.schema())
                  || !Alteration.hasKey(create)
                  || Names.isInternal(create.name().text())
                  || tableOf(connection, create.name().text()) != null
              ? null
              : create.name().text();
      case Command.CreateIndex create ->
          !isMain(create.schema()) || tableOf(connection, create.name().text()) != null
              ? null
              : called(tables, create.table().text());
      case AlterTable alter -> isMain(alter.schema()) ? altered(tables, connection, alter) : null;
      case Command.Drop drop ->
          !isMain(drop.schema())
              ? null
              : switch (drop.what()) {
                case TABLE -> called(tables, drop.name().text());
                case INDEX -> {
                  String of = tableOf(connection, drop.name().text());
                  yield of == null || Name.of(of).is(drop.name()) ? null : called(tables, of);
                }
                case VIEW, TRIGGER -> null;
              };
      default -> null;
    };
  }

  private static @Nullable String altered(Tables tables, Connection connection, AlterTable alter) {
    String name = alter.table().text();
    String replicated = called(tables, name);
    if (replicated != null || Names.isInternal(name)) {
      return replicated;
    }
    try (Statement row =
        connection.prepare(
            "SELECT name FROM sqlite_schema WHERE name = ?1"
                + " COLLATE NOCASE AND type = 'table' AND sql NOT LIKE 'CREATE VIRTUAL%'")) {
      return row.bindText(1, name).step() ? row.columnText(0) : alter.ifExists() ? name : null;
    }
  }

  private static boolean isMain(@Nullable Name schema) {
    return schema == null || schema.is("main");
  }

  /// The table that something of a name belongs to, or is; null if there is none of that name.
  private static @Nullable String tableOf(Connection connection, String name) {
    try (Statement row =
        connection.prepare(
            "SELECT tbl_name FROM sqlite_schema WHERE name = ?1"
                + " COLLATE NOCASE AND type <> 'trigger'")) {
      return row.bindText(1, name).step() ? row.columnText(0) : null;
    }
  }

  /// The replicated table that a statement means by a name; null if there is none.
  private static @Nullable String called(Tables tables, String name) {
    return tables.present().stream()
        .map(ReplicatedTable::name)
        .filter(Name.of(name)::is)
        .findFirst()
        .orElse(null);
  }
}
