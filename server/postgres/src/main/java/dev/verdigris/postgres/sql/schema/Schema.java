package dev.verdigris.postgres.sql.schema;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.OrderTerm;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The schema information that the translator needs to infer the types of columns and parameters.
public interface Schema {
  /// A schema without tables.
  Schema EMPTY =
      new Schema() {
        @Override
        public @Nullable List<Column> columns(String table) {
          return null;
        }

        @Override
        public List<String> uniqueColumns(String table, String constraint) {
          return List.of();
        }
      };

  /// Returns the stored definition of a table, or null if there is no such ordinary table.
  ///
  /// @param table the case-insensitive name
  default @Nullable CreateTable definition(String table) {
    return null;
  }

  /// Returns the indexes of a table, apart from those of its constraints.
  default List<Command.CreateIndex> indexes(String table) {
    return List.of();
  }

  /// Returns the keys of a table's indexes that are expressions rather than columns.
  default List<Expression> indexedExpressions(String table) {
    return indexes(table).stream()
        .flatMap(index -> index.columns().stream())
        .map(OrderTerm::expression)
        .filter(key -> !(key instanceof Expression.Column))
        .toList();
  }

  /// Returns the stored `CREATE VIEW` statement, or null if there is no such view.
  default @Nullable String view(String name) {
    return null;
  }

  /// Returns the session's `search_path` setting.
  default String searchPath() {
    return "\"$user\", public";
  }

  /// Returns the names of the views that clients can use.
  default List<String> views() {
    return List.of();
  }

  /// Returns the names of the tables that clients can use.
  default List<String> tables() {
    return List.of();
  }

  /// Returns whether a table, view or index has this case-insensitive name.
  default boolean hasObject(String name) {
    return columns(name) != null;
  }

  /// Returns a column's declared type, or null if there is no such column.
  default @Nullable String declaration(String table, String column) {
    for (Column each : Objects.requireNonNullElse(columns(table), List.<Column>of())) {
      if (each.name().equalsIgnoreCase(column)) {
        return each.type();
      }
    }
    return null;
  }

  /// Returns the columns of a table or view in order, or null if it does not exist.
  ///
  /// @param table the case-insensitive name
  @Nullable List<Column> columns(String table);

  /// Returns the columns of a unique constraint or unique index, or an empty list if it does not
  /// exist.
  ///
  /// @param table the case-insensitive name
  List<String> uniqueColumns(String table, String constraint);

  /// @param type the declared type; empty if there is none
  record Column(String name, String type) {}
}
