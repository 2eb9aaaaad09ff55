package dev.verdigris.schema;

import dev.verdigris.crr.Alterations;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.model.Change;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.Conflict;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Validates that a table can be replicated.
public final class TableRules {
  private static final List<String> KEY_COLLATIONS = List.of("BINARY", "NOCASE", "RTRIM");

  private TableRules() {}

  /// Creates a table, adjusting common schemas so that they can be replicated. The key becomes `NOT
  /// NULL`, as in every database except SQLite. `AUTOINCREMENT` is removed, because [generated
  /// keys][dev.verdigris.crr.keys.KeyGenerator] already increase and are never reused.
  ///
  /// @param sql a syntactically valid `CREATE TABLE` statement
  public static void create(Connection connection, String sql) {
    var table = (CreateTable) Sql.parse(sql);
    String adjustedSql =
        Stream.concat(
                table.constraints().stream(),
                table.columns().stream().flatMap(column -> column.constraints().stream()))
            .filter(constraint ->
                constraint instanceof Constraint.PrimaryKey key && key.autoincrement())
            .map(constraint -> (Constraint.PrimaryKey) constraint)
            .findFirst()
            .map(key ->
                sql.substring(0, key.span().start())
                    + new Constraint.PrimaryKey(
                            key.columns(), key.descending(), false, key.conflict(), key.span())
                        .sql()
                    + sql.substring(key.span().end()))
            .orElse(sql);
    connection.exec(adjustedSql);
    forbidNullKeys(connection, table.name().text());
  }

  /// Makes the key columns `NOT NULL`.
  ///
  /// @throws dev.verdigris.sqlite.SqliteException if a row has a NULL key
  static void forbidNullKeys(Connection connection, String table) {
    String nullableKeys =
        "SELECT name FROM pragma_table_xinfo(?1) "
            + "WHERE pk > 0 AND NOT \"notnull\" AND EXISTS(SELECT 1 FROM pragma_index_list(?1) "
            + "WHERE origin = 'pk')"; // a key without an index is the rowid
    for (String column : connection.query(nullableKeys, table).texts()) {
      connection.exec(
          "ALTER TABLE "
              + Names.quoted(table)
              + " ALTER COLUMN "
              + Names.quoted(column)
              + " SET NOT NULL");
    }
  }

  /// Validates a standalone table, which must not have foreign keys.
  ///
  /// @param connection the database that contains the table
  /// @throws SchemaException if the table violates a rule
  public static void check(Connection connection, String table) {
    check(connection, parse(connection, table));
    if (exists(connection, "SELECT 1 FROM pragma_foreign_key_list(?1)", table)) {
      throw new SchemaException(
          Code.FOREIGN_KEY,
          "table '"
              + table
              + "' has a foreign key, which is not supported here; remove REFERENCES");
    }
  }

  private static ParsedSchema.Table parse(Connection connection, String table) {
    return Objects.requireNonNull(ParsedSchema.of(connection, table::equals).tables().get(table));
  }

  static void check(Connection connection, ParsedSchema.Table parsed) {
    String table = parsed.name();
    checkName("table", table);
    checkKeyAndColumns(connection, parsed);
    checkIndexes(connection, parsed);
    checkUniqueKeys(connection, parsed);
    checkKeyLength(parsed);
  }

  /// Returns the collation of each key column.
  public static Map<String, String> keyCollations(Connection connection, String table) {
    return parse(connection, table).keyCollations();
  }

  private static void checkName(String kind, String name) {
    if (Names.isInternal(name) || name.equals(Change.ROW)) {
      throw new SchemaException(
          Code.RESERVED_NAME, "the name " + name + " is reserved; rename the " + kind);
    }
    if (name.getBytes(StandardCharsets.UTF_8).length > WireFormat.NAME_BYTES_MAX) {
      throw new SchemaException(
          Code.NAME_TOO_LONG,
          "a name must have at most "
              + WireFormat.NAME_BYTES_MAX
              + " bytes; shorten the name of the "
              + kind
              + " "
              + name);
    }
  }

  private static void checkKeyAndColumns(Connection connection, ParsedSchema.Table parsed) {
    String table = parsed.name();
    boolean hasKey = false;
    try (Statement rows = connection.prepare("SELECT name, pk FROM pragma_table_xinfo(?1)")) {
      rows.bindText(1, table);
      while (rows.step()) {
        String column = rows.requireText(0);
        checkName("column", column);
        hasKey |= rows.columnLong(1) > 0;
      }
    }
    if (!hasKey) {
      throw new SchemaException(
          Code.NO_PRIMARY_KEY,
          "table '"
              + table
              + "' has no primary key, which replication needs to identify rows; declare one in"
              + " CREATE TABLE, for example id INTEGER PRIMARY KEY, or PRIMARY KEY (a, b) for a"
              + " join table");
    }
  }

  private static void checkKeyLength(ParsedSchema.Table parsed) {
    int keys = parsed.keys().size();
    long collatedKeys =
        parsed.keyCollations().values().stream()
            .filter(collation -> !collation.equals("BINARY"))
            .count();
    int max = Alterations.keyColumnsMax(parsed.columns().size() - keys + (int) collatedKeys);
    if (keys > max) {
      throw new SchemaException(
          Code.KEY_TOO_LONG,
          "the primary key of table '"
              + parsed.name()
              + "' has "
              + keys
              + " columns, but the limit is "
              + max
              + "; use a shorter key, such as a UUID, and make the others ordinary columns");
    }
  }

  private static void checkIndexes(Connection connection, ParsedSchema.Table parsed) {
    String table = parsed.name();
    try (Statement rows =
        connection.prepare("SELECT name, origin FROM " + "pragma_index_list(?1)")) {
      rows.bindText(1, table);
      while (rows.step()) {
        String index = rows.requireText(0);
        if ("pk".equals(rows.columnText(1))) {
          parsed
              .keyCollations()
              .forEach((column, collation) -> checkCollation(parsed, column, collation));
        } else if ("c".equals(rows.columnText(1))) {
          checkName("index", index);
        }
      }
    }
  }

  private static void checkUniqueKeys(Connection connection, ParsedSchema.Table parsed) {
    if (Sql.parse(parsed.sql()) instanceof CreateTable create
        && Stream.concat(
                create.constraints().stream(),
                create.columns().stream().flatMap(column -> column.constraints().stream()))
            .anyMatch(TableRules::hasRollbackOrFailClause)) {
      throw new SchemaException(
          Code.UNIQUE_CONSTRAINT,
          "table '"
              + parsed.name()
              + "' has UNIQUE ON CONFLICT ROLLBACK or FAIL, which do not roll back exactly one"
              + " statement; remove the clause, or use IGNORE or REPLACE");
    }
    checkUniqueKeys(connection, parsed.name());
  }

  static void checkUniqueKeys(Connection connection, String table) {
    try (var sql = new EngineSql(connection)) {
      UniqueKeys.of(sql, table);
    } catch (UniqueKeys.UnsupportedUniqueKeyException e) {
      throw new SchemaException(Code.UNIQUE_CONSTRAINT, String.valueOf(e.getMessage()));
    }
  }

  private static boolean hasRollbackOrFailClause(Constraint constraint) {
    return constraint instanceof Constraint.Unique unique
        && (unique.conflict() == Conflict.ROLLBACK || unique.conflict() == Conflict.FAIL);
  }

  /// The collations must match: rows are looked up by the column's collation but are unique under
  /// the key's.
  private static void checkCollation(ParsedSchema.Table parsed, String column, String collation) {
    String columnCollation =
        ((CreateTable) Sql.parse(parsed.sql()))
            .columns().stream()
                .filter(definition -> definition.name().is(column))
                .flatMap(definition -> definition.constraints().stream())
                .filter(Constraint.Collation.class::isInstance)
                .map(constraint ->
                    ((Constraint.Collation) constraint).name().text().toUpperCase(Locale.ROOT))
                .reduce("BINARY", (_, last) -> last);
    if (!columnCollation.equals(collation) || !KEY_COLLATIONS.contains(collation)) {
      throw new SchemaException(
          Code.KEY_COLLATION,
          "the primary key of table '"
              + parsed.name()
              + "' compares column '"
              + column
              + "' with collation "
              + collation
              + ", but the column uses "
              + columnCollation
              + "; put COLLATE in the column definition and not in PRIMARY KEY (…), with NOCASE,"
              + " RTRIM or BINARY");
    }
  }

  private static boolean exists(Connection connection, String sql, String name) {
    return connection.query(sql, name).exist();
  }
}
