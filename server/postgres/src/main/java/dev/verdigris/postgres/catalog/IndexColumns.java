package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.catalog.SchemaReader.Table;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The ordered columns of an index or constraint.
final class IndexColumns {
  /// The `pg_index.indoption` flags for `DESC`, which implies `NULLS FIRST`.
  private static final int DESCENDING = 3;

  /// @param number the column number, or 0 for an expression
  /// @param sql the text that appears in the index definition
  private record Column(int number, String name, String sql, boolean descending) {}

  private final Table table;
  private final List<Column> columns = new ArrayList<>();

  IndexColumns(Table table) {
    this.table = table;
  }

  /// @param folded the case-folded name of a table column
  void add(String folded, boolean descending) {
    SchemaReader.Column column =
        table.columns().getOrDefault(folded, new SchemaReader.Column(0, folded));
    columns.add(
        new Column(column.number(), column.name(), Identifiers.quoted(column.name()), descending));
  }

  void addExpression(Expression expression, boolean descending) {
    String sql = expression.sql();
    columns.add(
        expression instanceof Expression.Call call
            ? new Column(0, call.function().text(), sql, descending)
            : new Column(0, "expr", '(' + sql + ')', descending));
  }

  List<String> names() {
    return columns.stream().map(Column::name).toList();
  }

  List<String> folded() {
    return columns.stream().map(column -> Name.of(column.name()).folded()).toList();
  }

  List<Integer> numbers() {
    return columns.stream().map(Column::number).toList();
  }

  List<Integer> sorted() {
    return columns.stream().map(Column::number).sorted().toList();
  }

  List<Integer> options() {
    return columns.stream().map(column -> column.descending() ? DESCENDING : 0).toList();
  }

  /// @return null if no index column is an expression
  @Nullable String expressions() {
    List<String> sql =
        columns.stream().filter(column -> column.number() == 0).map(Column::sql).toList();
    return sql.isEmpty() ? null : String.join(", ", sql);
  }

  String plainDefinition() {
    return columns.stream().map(Column::sql).collect(Collectors.joining(", "));
  }

  String definition() {
    return columns.stream()
        .map(column -> column.sql() + (column.descending() ? " DESC" : ""))
        .collect(Collectors.joining(", "));
  }

  void addParts(long oid, Staging staging) {
    for (int i = 0; i < columns.size(); i++) {
      staging.add("part", oid, i + 1, columns.get(i).sql());
    }
  }
}
