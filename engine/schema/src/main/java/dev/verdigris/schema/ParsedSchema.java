package dev.verdigris.schema;

import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Tables and their indexes, as SQLite interprets them.
///
/// @param tables the tables, by name
record ParsedSchema(Map<String, Table> tables) {
  /// A table definition.
  ///
  /// @param keys the primary key columns, in key order
  /// @param keyCollations the uppercase collation name of each key column
  /// @param columns all columns by name, in table order
  /// @param constraints the table constraints and options
  /// @param indexes the `CREATE INDEX` statements, by index name
  record Table(
      String name,
      String sql,
      List<String> keys,
      Map<String, String> keyCollations,
      Map<String, Column> columns,
      List<String> constraints,
      Map<String, String> indexes) {
    /// Returns whether both tables have the same key columns and collations.
    boolean hasSameKeyAs(Table other) {
      return keys.equals(other.keys) && keyCollations.equals(other.keyCollations);
    }

    /// Returns whether both tables have the same definition, ignoring indexes.
    boolean hasSameDefinitionAs(Table other) {
      return columns.equals(other.columns) && constraints.equals(other.constraints);
    }
  }

  /// A column definition.
  ///
  /// @param definition the definition as canonical SQL
  /// @param mayBeNull whether it lacks `NOT NULL`. It is always true for a key column, which is
  ///     implicitly never NULL
  /// @param isRequired whether it is `NOT NULL` without a default, so that every insert must supply
  ///     it
  /// @param needsRebuild whether SQLite cannot add it without rewriting existing rows: it is
  ///     required, unique or a stored generated column, or its default is not constant
  record Column(String definition, boolean mayBeNull, boolean isRequired, boolean needsRebuild) {
    private static Column of(ColumnDefinition column) {
      List<Constraint> constraints = column.constraints();
      boolean mayBeNull = constraints.stream().noneMatch(Constraint.NotNull.class::isInstance);
      boolean isRequired =
          !mayBeNull
              && constraints.stream()
                  .noneMatch(constraint ->
                      constraint instanceof Constraint.Generated
                          || constraint instanceof Constraint.Default declared
                              && !declared.value().isNull());
      boolean needsRebuild =
          isRequired
              || constraints.stream()
                  .anyMatch(constraint ->
                      ImplicitDefault.isMarker(constraint)
                          || constraint instanceof Constraint.Unique
                          || constraint instanceof Constraint.Generated generated
                              && generated.stored()
                          || constraint instanceof Constraint.Default other
                              && !isConstant(other.value()));
      return new Column(column.sql(), mayBeNull, isRequired, needsRebuild);
    }

    /// Ignores `NOT NULL`, since a key column is never NULL whether or not it is declared so.
    private static Column ofKey(ColumnDefinition column) {
      return of(
          new ColumnDefinition(
              column.name(),
              column.type(),
              column.constraints().stream()
                  .filter(constraint -> !(constraint instanceof Constraint.NotNull))
                  .map(Column::withoutAutoincrement)
                  .toList(),
              column.span()));
    }

    /// Removes `AUTOINCREMENT`, which has no effect on a replicated table.
    private static Constraint withoutAutoincrement(Constraint constraint) {
      return constraint instanceof Constraint.PrimaryKey key
          ? new Constraint.PrimaryKey(
              key.columns(), key.descending(), false, key.conflict(), key.span())
          : constraint;
    }

    private static boolean isConstant(Expression value) {
      return value instanceof Expression.Literal
          || value instanceof Expression.Column
          || value instanceof Expression.Unary signed && isConstant(signed.operand());
    }
  }

  /// Returns whether SQLite cannot add the column without rewriting existing rows.
  static boolean needsRebuild(ColumnDefinition column) {
    return Column.of(column).needsRebuild()
        || column.constraints().stream().anyMatch(Constraint.PrimaryKey.class::isInstance);
  }

  /// Reads all tables of a database.
  static ParsedSchema of(Connection connection) {
    return of(connection, _ -> true);
  }

  /// Reads some tables of a database. This scans `sqlite_schema`, which has no index, so request
  /// many tables in one call.
  ///
  /// @param filter selects tables by name
  static ParsedSchema of(Connection connection, Predicate<String> filter) {
    Map<String, Map<String, String>> indexes = indexes(connection);
    var tables = new TreeMap<String, Table>();
    try (Statement rows =
        connection.prepare(
            """
            SELECT name, sql FROM sqlite_schema
            WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'\
            """)) {
      while (rows.step()) {
        String name = rows.requireText(0);
        if (filter.test(name)) {
          tables.put(
              name,
              table(connection, name, rows.requireText(1), indexes.getOrDefault(name, Map.of())));
        }
      }
    }
    return new ParsedSchema(tables);
  }

  private static Table table(
      Connection connection, String name, String sql, Map<String, String> indexes) {
    List<String> keys =
        connection
            .query("SELECT name FROM pragma_table_xinfo(?1) WHERE pk > 0 ORDER BY pk", name)
            .texts();
    var columns = new LinkedHashMap<String, Column>();
    var constraints = new ArrayList<String>();
    String unqualified = withoutQualifiers(sql);
    if (Sql.parse(unqualified) instanceof CreateTable create) {
      create
          .columns()
          .forEach(column ->
              columns.put(
                  column.name().text(),
                  keys.contains(column.name().text()) ? Column.ofKey(column) : Column.of(column)));
      create
          .constraints()
          .forEach(constraint -> constraints.add(Column.withoutAutoincrement(constraint).sql()));
      constraints.add(create.withoutRowid() ? "WITHOUT ROWID" : "");
      constraints.add(create.strict() ? "STRICT" : "");
      constraints.removeIf(String::isEmpty);
    } else { // a virtual table is compared by its full SQL
      constraints.add(sql);
    }
    return new Table(
        name,
        unqualified,
        keys,
        keyCollations(connection, name, keys),
        columns,
        constraints,
        indexes);
  }

  /// Rewrites `CHECK (t.x > 0)` as `CHECK (x > 0)`, because a table is rebuilt under another name.
  private static String withoutQualifiers(String sql) {
    if (sql.indexOf('.') < 0) {
      return sql;
    }
    var columns = new ArrayList<Expression.Column>();
    Sql.parse(sql)
        .walk(node -> {
          if (node instanceof Expression.Column column && column.table() != null) {
            columns.add(column);
          }
          return true;
        });
    var text = new StringBuilder(sql);
    columns
        .reversed()
        .forEach(column -> text.delete(column.span().start(), column.name().span().start()));
    return text.toString();
  }

  /// A rowid key has no index and never holds text, so it counts as BINARY.
  private static Map<String, String> keyCollations(
      Connection connection, String table, Collection<String> keys) {
    var collations = new TreeMap<String, String>();
    keys.forEach(key -> collations.put(key, "BINARY"));
    String query =
        "SELECT c.name, c.coll FROM pragma_index_list(?1) "
            + "i, pragma_index_xinfo(i.name) c WHERE i.origin = 'pk' AND c.key";
    connection
        .query(query, table)
        .forEach(
            row -> collations.put(row.requireText(0), row.requireText(1).toUpperCase(Locale.ROOT)));
    return collations;
  }

  /// Returns the [folded][Name#folded()] names of all tables, views and indexes, which share one
  /// namespace.
  static Set<String> names(Connection connection) {
    return new HashSet<>(
        connection
            .query("SELECT name FROM sqlite_schema WHERE type <> 'trigger'")
            .map(row -> Name.of(row.requireText(0)).folded()));
  }

  /// Returns the `CREATE INDEX` statements, by table and index name.
  static Map<String, Map<String, String>> indexes(Connection connection) {
    try (Statement rows =
        connection.prepare(
            "SELECT tbl_name, name, sql FROM sqlite_schema "
                + "WHERE type = 'index' AND sql IS NOT NULL")) {
      var indexes = new HashMap<String, Map<String, String>>();
      while (rows.step()) {
        indexes
            .computeIfAbsent(rows.requireText(0), _ -> new TreeMap<>())
            .put(rows.requireText(1), rows.requireText(2));
      }
      return indexes;
    }
  }
}
