package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Tables that are on this node only, as those without a primary key: nobody could say on another
/// node which row is meant.
///
/// SQLite changes them where it can. What only PostgreSQL's clients say has the table made anew.
final class PlainTables {
  /// The name of a table while its rows go into the one that takes its place.
  private static final String FORMER = Names.TABLE_PREFIX + "former";

  private static final String FORMER_KEY = FORMER + "_key";

  private final Engine engine;
  private final Connection connection;

  PlainTables(Engine engine) {
    this.engine = engine;
    this.connection = engine.sql().connection();
  }

  /// Has SQLite change a plain table, if it can without looking at each row.
  ///
  /// @return whether it was done
  boolean isDone(AlterTable alter) {
    if (alter.changes().getFirst() instanceof AlterTable.RenameTo(Name name, var _)
        && Names.isInternal(name.text())) {
      throw new SchemaRefused(Code.RESERVED_NAME, "the name " + name.text() + " is reserved");
    }
    boolean isOfSqlite = isOfSqlite(alter);
    if (isOfSqlite) {
      exec(
          new AlterTable(false, alter.schema(), alter.table(), alter.changes(), alter.span())
              .sql());
    }
    return isOfSqlite;
  }

  static boolean isOfSqlite(AlterTable alter) {
    return alter.changes().size() == 1
        && switch (alter.changes().getFirst()) {
          case AlterTable.RenameTo _, AlterTable.RenameColumn _ -> true;
          case AlterTable.DropColumn drop -> !drop.ifExists();
          case AlterTable.AddColumn add ->
              !add.ifNotExists() && !ParsedSchema.isInEachRow(add.column());
          case AlterTable.AddConstraint _,
              AlterTable.DropConstraint _,
              AlterTable.RenameConstraint _,
              AlterTable.SetNotNull _,
              AlterTable.SetDefault _,
              AlterTable.SetType _ ->
              false;
        };
  }

  /// Makes a table anew, with its rows.
  void replace(ParsedSchema.Table before, ParsedSchema.Table after) {
    replace(
        before,
        after,
        () -> {
          exec(after.sql());
          after.indexes().values().forEach(this::exec);
        });
  }

  /// Puts another table into the place of a plain one, with its rows. Triggers do not fire, and
  /// are there again afterwards.
  ///
  /// @param after what the table is to be
  /// @param create makes it; it may have rows then, which the former ones change and add to
  /// @throws SchemaRefused if there are two rows of one key, or some without
  void replace(ParsedSchema.Table before, ParsedSchema.Table after, Runnable create) {
    String name = Names.quoted(before.name());
    List<String> triggers = triggers(before.name());
    before.indexes().keySet().forEach(index -> exec("DROP INDEX " + Names.quoted(index)));
    engine.alterations().rename(before.name(), FORMER);
    List<String> former = columns(FORMER);
    List<String> keys = after.keys();
    boolean hasKeys = former.containsAll(keys);
    if (hasKeys && !keys.isEmpty()) {
      requireKeys(before.name(), keys);
    }
    create.run();
    List<String> common = columns(before.name()).stream().filter(former::contains).toList();
    String isSame =
        hasKeys && !keys.isEmpty()
            ? list(keys, key -> "f." + key + " = t." + key, " AND ")
            : "false";
    List<String> others = common.stream().filter(column -> !keys.contains(column)).toList();
    if (!others.isEmpty()) {
      exec(
          "UPDATE "
              + name
              + " AS t SET "
              + list(others, column -> column + " = f." + column, ", ")
              + " FROM "
              + FORMER
              + " f WHERE "
              + isSame);
    }
    boolean isPicked = !hasKeys && keys.size() == 1;
    exec(
        "INSERT INTO "
            + name
            + "("
            + list(common, column -> column, ", ")
            + (isPicked ? ", " + Names.quoted(keys.getFirst()) : "")
            + ") SELECT "
            + list(common, column -> column, ", ")
            + (isPicked
                ? ", " + GeneratedDefault.FUNCTION + "(" + Names.literal(before.name()) + ")"
                : "")
            + " FROM "
            + FORMER
            + " f WHERE NOT EXISTS (SELECT 1 FROM "
            + name
            + " t WHERE "
            + isSame
            + ")");
    exec("DROP TABLE " + FORMER);
    triggers.forEach(this::exec);
  }

  private void requireKeys(String table, List<String> keys) {
    String names = String.join(", ", keys);
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM "
                + FORMER
                + " WHERE "
                + list(keys, key -> key + " IS NULL", " OR ")
                + " LIMIT 1")) {
      if (row.step()) {
        throw new SchemaRefused(
            Code.ROWS_DO_NOT_FIT,
            "table '"
                + table
                + "' has rows"
                + " without a value for its key ("
                + names
                + "): UPDATE or delete them"
                + " first",
            null,
            ResultCode.CONSTRAINT_NOTNULL);
      }
    }
    try {
      exec(
          "CREATE UNIQUE INDEX "
              + FORMER_KEY
              + " ON "
              + FORMER
              + "("
              + list(keys, key -> key, ", ")
              + ")");
    } catch (SqliteException e) {
      if (!e.isOfUnique()) {
        throw e;
      }
      throw new SchemaRefused(
          Code.ROWS_DO_NOT_FIT,
          "table '"
              + table
              + "' has several rows"
              + " with the same key ("
              + names
              + "): change or delete them first",
          null,
          ResultCode.CONSTRAINT_UNIQUE);
    }
  }

  private List<String> triggers(String table) {
    return texts(
        "SELECT sql FROM sqlite_schema WHERE type = 'trigger' "
            + "AND tbl_name = ?1 COLLATE NOCASE ORDER BY rowid",
        table);
  }

  /// Those that can be written.
  private List<String> columns(String table) {
    return texts("SELECT name FROM pragma_table_info(?1) ORDER BY cid", table);
  }

  private List<String> texts(String query, String table) {
    var texts = new ArrayList<String>();
    try (Statement rows = connection.prepare(query)) {
      rows.bindText(1, table);
      while (rows.step()) {
        texts.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    return texts;
  }

  /// @param term what is said of each, by its quoted name
  private static String list(List<String> columns, Function<String, String> term, String between) {
    return columns.stream().map(Names::quoted).map(term).collect(Collectors.joining(between));
  }

  private void exec(String statement) {
    connection.exec(statement);
  }
}
