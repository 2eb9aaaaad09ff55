package dev.verdigris.schema;

import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Sql;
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
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Tables and their indexes, as SQLite understands them.
///
/// @param tables by name
record ParsedSchema(Map<String, Table> tables) {
  /// @param keys the columns of the primary key, in its order
  /// @param keyCollations by key column, in capitals
  /// @param columns all of them, by name, in the table's order
  /// @param constraints of the table, and its options
  /// @param indexes the statement of each index, by its name
  record Table(
      String name,
      String sql,
      List<String> keys,
      Map<String, String> keyCollations,
      Map<String, Column> columns,
      List<String> constraints,
      Map<String, String> indexes) {
    /// Whether the same values name the same rows in both.
    boolean hasKeyOf(Table other) {
      return keys.equals(other.keys) && keyCollations.equals(other.keyCollations);
    }

    /// Whether both are the same but for their indexes.
    boolean hasShapeOf(Table other) {
      return columns.equals(other.columns) && constraints.equals(other.constraints);
    }
  }

  /// @param definition as SQL that is written in one way, whatever the way of the schema
  /// @param mayBeNull of one of the key that is not said: it never is
  /// @param isRequired whether it is `NOT NULL` and whoever inserts a row must give it
  /// @param isInEachRow whether SQLite cannot add it without writing it into the rows that are
  ///     there: it is required or unique, or generated and stored, or its default is no constant
  record Column(String definition, boolean mayBeNull, boolean isRequired, boolean isInEachRow) {
    private static Column of(ColumnDefinition column) {
      List<Constraint> constraints = column.constraints();
      boolean mayBeNull = constraints.stream().noneMatch(Constraint.NotNull.class::isInstance);
      boolean isRequired =
          !mayBeNull
              && constraints.stream()
                  .noneMatch(
                      constraint ->
                          constraint instanceof Constraint.Generated
                              || constraint instanceof Constraint.Default byDefault
                                  && !byDefault.value().isNull());
      boolean isInEachRow =
          isRequired
              || constraints.stream()
                  .anyMatch(
                      constraint ->
                          ImplicitDefault.isMarker(constraint)
                              || constraint instanceof Constraint.Unique
                              || constraint instanceof Constraint.Generated generated
                                  && generated.stored()
                              || constraint instanceof Constraint.Default other
                                  && !isConstant(other.value()));
      return new Column(column.sql(), mayBeNull, isRequired, isInEachRow);
    }

    /// Of a key, which is never NULL, whether that is said or not.
    private static Column ofKey(ColumnDefinition column) {
      return of(
          new ColumnDefinition(
              column.name(),
              column.type(),
              column.constraints().stream()
                  .filter(constraint -> !(constraint instanceof Constraint.NotNull))
                  .map(Column::picked)
                  .toList(),
              column.span()));
    }

    /// Whether it says `AUTOINCREMENT` makes no difference for a replicated table.
    private static Constraint picked(Constraint constraint) {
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

  /// Whether SQLite cannot add a column without writing it into the rows that are there.
  static boolean isInEachRow(ColumnDefinition column) {
    return Column.of(column).isInEachRow()
        || column.constraints().stream().anyMatch(Constraint.PrimaryKey.class::isInstance);
  }

  /// All that a database has.
  static ParsedSchema of(Connection connection) {
    return of(connection, _ -> true);
  }

  /// What a database has of some tables.
  ///
  /// @param wanted asked with the name of each. SQLite has no index for them, so whoever wants
  ///     many asks for all at once
  static ParsedSchema of(Connection connection, Predicate<String> wanted) {
    Map<String, Map<String, String>> indexes = indexes(connection);
    var tables = new TreeMap<String, Table>();
    try (Statement rows =
        connection.prepare(
            """
            SELECT name, sql FROM sqlite_schema
            WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'\
            """)) {
      while (rows.step()) {
        String name = Objects.requireNonNull(rows.columnText(0));
        if (wanted.test(name)) {
          tables.put(
              name,
              table(
                  connection,
                  name,
                  Objects.requireNonNull(rows.columnText(1)),
                  indexes.getOrDefault(name, Map.of())));
        }
      }
    }
    return new ParsedSchema(tables);
  }

  private static Table table(
      Connection connection, String name, String sql, Map<String, String> indexes) {
    var keys = new ArrayList<String>();
    try (Statement rows =
        connection.prepare("SELECT name FROM pragma_table_xinfo(?1) WHERE pk > 0 ORDER BY pk")) {
      rows.bindText(1, name);
      while (rows.step()) {
        keys.add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    var columns = new LinkedHashMap<String, Column>();
    var constraints = new ArrayList<String>();
    if (Sql.parse(sql) instanceof CreateTable create) {
      create
          .columns()
          .forEach(
              column ->
                  columns.put(
                      column.name().text(),
                      keys.contains(column.name().text())
                          ? Column.ofKey(column)
                          : Column.of(column)));
      create.constraints().forEach(constraint -> constraints.add(Column.picked(constraint).sql()));
      constraints.add(create.withoutRowid() ? "WITHOUT ROWID" : "");
      constraints.add(create.strict() ? "STRICT" : "");
      constraints.removeIf(String::isEmpty);
    } else { // a virtual table, which is like no other
      constraints.add(sql);
    }
    return new Table(
        name, sql, keys, keyCollations(connection, name, keys), columns, constraints, indexes);
  }

  /// A key that is the row's number has no index, and never holds text.
  private static Map<String, String> keyCollations(
      Connection connection, String table, Collection<String> keys) {
    var collations = new TreeMap<String, String>();
    keys.forEach(key -> collations.put(key, "BINARY"));
    try (Statement rows =
        connection.prepare(
            "SELECT c.name, c.coll FROM pragma_index_list(?1) "
                + "i, pragma_index_xinfo(i.name) c WHERE i.origin = 'pk' AND c.key")) {
      rows.bindText(1, table);
      while (rows.step()) {
        collations.put(
            Objects.requireNonNull(rows.columnText(0)),
            Objects.requireNonNull(rows.columnText(1)).toUpperCase(Locale.ROOT));
      }
    }
    return collations;
  }

  /// All names that nothing else can have, [folded][Name#folded()].
  static Set<String> names(Connection connection) {
    try (Statement rows =
        connection.prepare("SELECT name FROM sqlite_schema WHERE type <> 'trigger'")) {
      var names = new HashSet<String>();
      while (rows.step()) {
        names.add(Name.of(Objects.requireNonNull(rows.columnText(0))).folded());
      }
      return names;
    }
  }

  /// By table.
  static Map<String, Map<String, String>> indexes(Connection connection) {
    try (Statement rows =
        connection.prepare(
            "SELECT tbl_name, name, sql FROM sqlite_schema "
                + "WHERE type = 'index' AND sql IS NOT NULL")) {
      var indexes = new HashMap<String, Map<String, String>>();
      while (rows.step()) {
        indexes
            .computeIfAbsent(Objects.requireNonNull(rows.columnText(0)), _ -> new TreeMap<>())
            .put(
                Objects.requireNonNull(rows.columnText(1)),
                Objects.requireNonNull(rows.columnText(2)));
      }
      return indexes;
    }
  }
}
