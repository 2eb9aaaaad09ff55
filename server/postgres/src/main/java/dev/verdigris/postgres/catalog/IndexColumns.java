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
  /// @param expression null for a plain column
  private record Column(
      int number, String name, @Nullable Expression expression, boolean descending) {}

  private final Table table;
  private final List<Column> columns = new ArrayList<>();

  IndexColumns(Table table) {
    this.table = table;
  }

  /// @param folded the case-folded name of a table column
  void add(String folded, boolean descending) {
    SchemaReader.Column column = table.columns().get(folded);
    columns.add(
        column == null
            ? new Column(0, folded, null, descending)
            : new Column(column.number(), column.name(), null, descending));
  }

  void addExpression(Expression expression, boolean descending) {
    String name = expression instanceof Expression.Call call ? call.function().text() : "expr";
    columns.add(new Column(0, name, expression, descending));
  }

  private String sql(Column column, Style style) {
    return column.expression() == null
        ? Identifiers.quoted(column.name())
        : new ExpressionPrinter(table, style).indexKey(column.expression());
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
    List<Column> computed = columns.stream().filter(column -> column.number() == 0).toList();
    return computed.isEmpty()
        ? null
        : Style.all(style ->
            computed.stream().map(column -> sql(column, style)).collect(Collectors.joining(", ")));
  }

  String plainDefinition() {
    return Identifiers.list(names());
  }

  String definition(Style style) {
    return columns.stream()
        .map(column -> sql(column, style) + (column.descending() ? " DESC" : ""))
        .collect(Collectors.joining(", "));
  }

  void addParts(long oid, Staging staging) {
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      staging.add("part", oid, i + 1, Style.all(style -> sql(column, style)));
    }
  }
}
