package dev.verdigris.schema;

import dev.verdigris.crr.Alterations;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.Change;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.Conflict;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// What a table must be like so that it can be replicated.
public final class TableRules {
  private static final List<String> KEY_COLLATIONS = List.of("BINARY", "NOCASE", "RTRIM");

  private TableRules() {}

  /// Makes a table so that it can be replicated where published schemas leave that open. Its key
  /// is never NULL, as in all databases but SQLite. `AUTOINCREMENT` is left out: keys are
  /// [picked][dev.verdigris.crr.keys.KeyGenerator], rise, and do not come back.
  ///
  /// @param sql `CREATE TABLE` that SQLite understands, as far as this can be said before
  public static void create(Connection connection, String sql) {
    var table = (CreateTable) Sql.parse(sql);
    String picked =
        Stream.concat(
                table.constraints().stream(),
                table.columns().stream().flatMap(column -> column.constraints().stream()))
            .filter(
                constraint ->
                    constraint instanceof Constraint.PrimaryKey key && key.autoincrement())
            .map(constraint -> (Constraint.PrimaryKey) constraint)
            .findFirst()
            .map(
                key ->
                    sql.substring(0, key.span().start())
                        + new Constraint.PrimaryKey(
                                key.columns(), key.descending(), false, key.conflict(), key.span())
                            .sql()
                        + sql.substring(key.span().end()))
            .orElse(sql);
    connection.exec(picked);
    forbidNullKeys(connection, table.name().text());
  }

  /// @throws dev.verdigris.sqlite.SqliteException if the table has a row whose key is NULL
  static void forbidNullKeys(Connection connection, String table) {
    var nullable = new ArrayList<String>();
    try (Statement rows =
        connection.prepare(
            "SELECT name FROM pragma_table_xinfo(?1) "
                + "WHERE pk > 0 AND NOT \"notnull\" AND EXISTS(SELECT 1 FROM pragma_index_list(?1) "
                + "WHERE origin = 'pk')")) { // a key without an index is the row's number
      rows.bindText(1, table);
      while (rows.step()) {
        nullable.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    nullable.forEach(
        column ->
            connection.exec(
                "ALTER TABLE "
                    + Names.quoted(table)
                    + " ALTER COLUMN "
                    + Names.quoted(column)
                    + " SET NOT NULL"));
  }

  /// Checks a table that stands for itself.
  ///
  /// @param connection where the table is
  /// @throws SchemaRefused if it breaks a rule
  public static void check(Connection connection, String table) {
    check(connection, drawn(connection, table));
    if (exists(connection, "SELECT 1 FROM pragma_foreign_key_list(?1)", table)) {
      throw new SchemaRefused(
          Code.FOREIGN_KEY,
          "table '"
              + table
              + "' refers to another, "
              + "which is not supported here: remove REFERENCES");
    }
  }

  private static ParsedSchema.Table drawn(Connection connection, String table) {
    return Objects.requireNonNull(ParsedSchema.of(connection, table::equals).tables().get(table));
  }

  static void check(Connection connection, ParsedSchema.Table drawn) {
    String table = drawn.name();
    checkName("table", table);
    checkKeyAndColumns(connection, drawn);
    checkIndexes(connection, drawn);
    checkUniqueKeys(connection, drawn);
    checkKeyLength(drawn);
  }

  /// By what each column of a table's key is compared.
  public static Map<String, String> keyCollations(Connection connection, String table) {
    return drawn(connection, table).keyCollations();
  }

  private static void checkName(String what, String name) {
    if (Names.isInternal(name) || name.equals(Change.ROW)) {
      throw new SchemaRefused(
          Code.RESERVED_NAME, "the name " + name + " is reserved; rename the " + what);
    }
    if (name.getBytes(StandardCharsets.UTF_8).length > WireFormat.NAME_BYTES_MAX) {
      throw new SchemaRefused(
          Code.NAME_TOO_LONG,
          "a name of more than "
              + WireFormat.NAME_BYTES_MAX
              + " bytes; shorten the name of the "
              + what
              + " "
              + name);
    }
  }

  private static void checkKeyAndColumns(Connection connection, ParsedSchema.Table drawn) {
    String table = drawn.name();
    boolean hasKey = false;
    try (Statement rows = connection.prepare("SELECT name, pk FROM pragma_table_xinfo(?1)")) {
      rows.bindText(1, table);
      while (rows.step()) {
        String column = Objects.requireNonNull(rows.columnText(0));
        checkName("column", column);
        hasKey |= rows.columnLong(1) > 0;
      }
    }
    if (!hasKey) {
      throw new SchemaRefused(
          Code.NO_PRIMARY_KEY,
          "table '"
              + table
              + "' has no primary key, by which nodes know its rows: say PRIMARY KEY in "
              + "CREATE TABLE itself, for instance id INTEGER PRIMARY KEY, or PRIMARY KEY "
              + "(a, b) where it joins two tables");
    }
  }

  private static void checkKeyLength(ParsedSchema.Table drawn) {
    int keys = drawn.keys().size();
    long spelled =
        drawn.keyCollations().values().stream()
            .filter(collation -> !collation.equals("BINARY"))
            .count();
    int max = Alterations.keyColumnsMax(drawn.columns().size() - keys + (int) spelled);
    if (keys > max) {
      throw new SchemaRefused(
          Code.KEY_TOO_LONG,
          "the primary key of table '"
              + drawn.name()
              + "' has "
              + keys
              + " columns, and may have "
              + max
              + ": name the rows by "
              + "fewer, for instance by a UUID, and make the others plain columns");
    }
  }

  private static void checkIndexes(Connection connection, ParsedSchema.Table drawn) {
    String table = drawn.name();
    try (Statement rows =
        connection.prepare("SELECT name, origin FROM " + "pragma_index_list(?1)")) {
      rows.bindText(1, table);
      while (rows.step()) {
        String index = Objects.requireNonNull(rows.columnText(0));
        if ("pk".equals(rows.columnText(1))) {
          drawn
              .keyCollations()
              .forEach((column, collation) -> checkCollation(drawn, column, collation));
        } else if ("c".equals(rows.columnText(1))) {
          checkName("index", index);
        }
      }
    }
  }

  private static void checkUniqueKeys(Connection connection, ParsedSchema.Table drawn) {
    if (Sql.parse(drawn.sql()) instanceof CreateTable create
        && Stream.concat(
                create.constraints().stream(),
                create.columns().stream().flatMap(column -> column.constraints().stream()))
            .anyMatch(TableRules::undoesOtherwise)) {
      throw new SchemaRefused(
          Code.UNIQUE_CONSTRAINT,
          "table '"
              + drawn.name()
              + "' has "
              + "UNIQUE ON CONFLICT ROLLBACK or FAIL, which undo more or less than their "
              + "statement: leave it out, or say IGNORE or REPLACE");
    }
    checkUniqueKeys(connection, drawn.name());
  }

  static void checkUniqueKeys(Connection connection, String table) {
    try (var sql = new EngineSql(connection)) {
      UniqueKeys.of(sql, table);
    } catch (UniqueKeys.UnsupportedUniqueKeyException e) {
      throw new SchemaRefused(Code.UNIQUE_CONSTRAINT, String.valueOf(e.getMessage()));
    }
  }

  private static boolean undoesOtherwise(Constraint constraint) {
    return constraint instanceof Constraint.Unique unique
        && (unique.conflict() == Conflict.ROLLBACK || unique.conflict() == Conflict.FAIL);
  }

  /// Rows are looked up by the column's collation, and told apart by the key's.
  private static void checkCollation(ParsedSchema.Table drawn, String column, String collation) {
    String ofColumn =
        ((CreateTable) Sql.parse(drawn.sql()))
            .columns().stream()
                .filter(definition -> definition.name().is(column))
                .flatMap(definition -> definition.constraints().stream())
                .filter(Constraint.Collation.class::isInstance)
                .map(said -> ((Constraint.Collation) said).name().text().toUpperCase(Locale.ROOT))
                .reduce("BINARY", (_, last) -> last);
    if (!ofColumn.equals(collation) || !KEY_COLLATIONS.contains(collation)) {
      throw new SchemaRefused(
          Code.KEY_COLLATION,
          "the primary key of table '"
              + drawn.name()
              + "' compares column '"
              + column
              + "' by "
              + collation
              + ", the column itself by "
              + ofColumn
              + "; say COLLATE in the definition of "
              + "the column and not in PRIMARY KEY (…), with NOCASE, RTRIM or BINARY");
    }
  }

  private static boolean exists(Connection connection, String sql, String name) {
    try (Statement row = connection.prepare(sql)) {
      return row.bindText(1, name).step();
    }
  }
}
