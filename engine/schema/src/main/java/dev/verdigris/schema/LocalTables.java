package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Alters local tables, which exist on this node only. Tables without a primary key are always
/// local, because other nodes could not identify their rows.
///
/// SQLite performs the changes that it supports. PostgreSQL-only changes rebuild the table.
final class LocalTables {
  /// The temporary name of a table while its rows are copied to its replacement.
  private static final String OLD_TABLE = Names.TABLE_PREFIX + "former";

  private static final String OLD_TABLE_KEY_INDEX = OLD_TABLE + "_key";

  private final Engine engine;
  private final Connection connection;

  LocalTables(Engine engine) {
    this.engine = engine;
    this.connection = engine.sql().connection();
  }

  /// Alters a local table with SQLite's own `ALTER TABLE`, if that needs no rebuild.
  ///
  /// @return whether the table was altered
  boolean tryAlterNatively(AlterTable alter) {
    if (alter.changes().getFirst() instanceof AlterTable.RenameTo(Name name, var _)
        && Names.isInternal(name.text())) {
      throw new SchemaException(Code.RESERVED_NAME, "the name " + name.text() + " is reserved");
    }
    boolean isNativelySupported = isNativelySupported(alter);
    if (isNativelySupported) {
      exec(
          new AlterTable(false, alter.schema(), alter.table(), alter.changes(), alter.span())
              .sql());
    }
    return isNativelySupported;
  }

  static boolean isNativelySupported(AlterTable alter) {
    return alter.changes().size() == 1
        && switch (alter.changes().getFirst()) {
          case AlterTable.RenameTo _, AlterTable.RenameColumn _ -> true;
          case AlterTable.DropColumn drop -> !drop.ifExists();
          case AlterTable.AddColumn add ->
              !add.ifNotExists() && !ParsedSchema.needsRebuild(add.column());
          case AlterTable.AddConstraint _,
              AlterTable.DropConstraint _,
              AlterTable.RenameConstraint _,
              AlterTable.SetNotNull _,
              AlterTable.SetDefault _,
              AlterTable.SetIdentity _,
              AlterTable.SetType _ ->
              false;
        };
  }

  /// Rebuilds a table with a new definition, keeping its rows.
  void replace(ParsedSchema.Table before, ParsedSchema.Table after) {
    replace(
        before,
        after,
        () -> {
          exec(after.sql());
          after.indexes().values().forEach(this::exec);
        });
  }

  /// Replaces a local table with another table, keeping its rows. Its triggers do not fire and are
  /// recreated afterwards.
  ///
  /// @param after the new definition
  /// @param create creates the new table. If that already has rows, the old rows are upserted into
  ///     it
  /// @throws SchemaException if the old rows have duplicate or NULL keys
  void replace(ParsedSchema.Table before, ParsedSchema.Table after, Runnable create) {
    String name = Names.quoted(before.name());
    List<String> triggers = triggers(before.name());
    before.indexes().keySet().forEach(index -> exec("DROP INDEX " + Names.quoted(index)));
    engine.alterations().rename(before.name(), OLD_TABLE);
    List<String> oldColumns = columns(OLD_TABLE);
    List<String> keys = after.keys();
    boolean hasKeys = oldColumns.containsAll(keys);
    if (hasKeys && !keys.isEmpty()) {
      requireKeys(before.name(), keys);
    }
    create.run();
    List<String> common = columns(before.name()).stream().filter(oldColumns::contains).toList();
    String sameKey =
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
              + OLD_TABLE
              + " f WHERE "
              + sameKey);
    }
    boolean generatesKey =
        !hasKeys
            && keys.size() == 1
            && queryStrings(
                    "SELECT name FROM pragma_table_info(?1) WHERE pk AND dflt_value NOTNULL",
                    before.name())
                .isEmpty();
    exec(
        "INSERT INTO "
            + name
            + "("
            + list(common, column -> column, ", ")
            + (generatesKey ? ", " + Names.quoted(keys.getFirst()) : "")
            + ") SELECT "
            + list(common, column -> column, ", ")
            + (generatesKey
                ? ", " + GeneratedDefault.FUNCTION + "(" + Names.literal(before.name()) + ")"
                : "")
            + " FROM "
            + OLD_TABLE
            + " f WHERE NOT EXISTS (SELECT 1 FROM "
            + name
            + " t WHERE "
            + sameKey
            + ")");
    exec("DROP TABLE " + OLD_TABLE);
    triggers.forEach(this::exec);
  }

  private void requireKeys(String table, List<String> keys) {
    String names = String.join(", ", keys);
    String hasNull = list(keys, key -> key + " IS NULL", " OR ");
    if (connection.query("SELECT 1 FROM " + OLD_TABLE + " WHERE " + hasNull + " LIMIT 1").exist()) {
      throw new SchemaException(
          Code.ROWS_DO_NOT_FIT,
          "table '"
              + table
              + "' has rows with NULL in the primary key ("
              + names
              + "); update or delete them first",
          null,
          ResultCode.CONSTRAINT_NOTNULL);
    }
    try {
      exec(
          "CREATE UNIQUE INDEX "
              + OLD_TABLE_KEY_INDEX
              + " ON "
              + OLD_TABLE
              + "("
              + list(keys, key -> key, ", ")
              + ")");
    } catch (SqliteException e) {
      if (!e.isUniqueViolation()) {
        throw e;
      }
      throw new SchemaException(
          Code.ROWS_DO_NOT_FIT,
          "table '"
              + table
              + "' has several rows with the same primary key ("
              + names
              + "); update or delete them first",
          null,
          ResultCode.CONSTRAINT_UNIQUE);
    }
  }

  private List<String> triggers(String table) {
    return queryStrings(
        "SELECT sql FROM sqlite_schema WHERE type = 'trigger' "
            + "AND tbl_name = ?1 COLLATE NOCASE ORDER BY rowid",
        table);
  }

  /// Returns the writable columns.
  private List<String> columns(String table) {
    return queryStrings("SELECT name FROM pragma_table_info(?1) ORDER BY cid", table);
  }

  private List<String> queryStrings(String query, String table) {
    return connection.query(query, table).texts();
  }

  /// Joins one term per column.
  ///
  /// @param term maps a quoted column name to its term
  private static String list(
      List<String> columns, Function<String, String> term, String separator) {
    return columns.stream().map(Names::quoted).map(term).collect(Collectors.joining(separator));
  }

  private void exec(String statement) {
    connection.exec(statement);
  }
}
