package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Catalog.Affinity;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Source;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `column = literal` conditions that every row of a query satisfies. They are extracted so
/// that queries that differ only in these literals share a template.
///
/// A condition is extracted only if equality implies identical values, so that a subscription can
/// be found by hash lookup. For text, no collation or affinity conversion may apply. For numbers,
/// the column must store integral values as INTEGER.
///
/// @param columns the columns of the block, in the order of the values
/// @param block the query block without these conditions
record RoutingPredicates(List<Expression> columns, List<SqlValue> values, QueryBlock block) {
  /// Above 2^53, a REAL may compare equal to a neighbouring INTEGER.
  private static final long INTEGER_EXACT_MAX = 1L << 53;

  static RoutingPredicates none(QueryBlock block) {
    return new RoutingPredicates(List.of(), List.of(), block);
  }

  static RoutingPredicates of(QueryBlock block, EqualityAnalysis equality) {
    var columns = new ArrayList<Expression>();
    var values = new ArrayList<SqlValue>();
    var rest = new ArrayList<Expression>();
    for (Expression condition : block.where()) {
      SqlValue value = null;
      if (condition instanceof Expression.Binary(var left, var operator, var right, _)
          && operator == BinaryOperator.EQUAL) {
        boolean isSwapped = right instanceof Expression.Column;
        Expression column = isSwapped ? right : left;
        Expression other = isSwapped ? left : right;
        value = isTableColumn(column, block) ? exactLiteral(other, column, equality) : null;
        if (value != null) {
          columns.add(column);
          values.add(value);
        }
      }
      if (value == null) {
        rest.add(condition);
      }
    }
    return new RoutingPredicates(columns, values, block.withWhere(rest));
  }

  static boolean isTableColumn(Expression value, QueryBlock block) {
    if (!(value instanceof Expression.Column column) || column.table() == null) {
      return false;
    }
    FromItem item = block.find(column.table().text());
    return item != null && !item.nullable() && item.source() instanceof Source.Table;
  }

  private static @Nullable SqlValue exactLiteral(
      Expression value, Expression column, EqualityAnalysis equality) {
    Long number = integerLiteral(value, column, equality);
    if (number != null) {
      return Math.abs(number) < INTEGER_EXACT_MAX ? SqlValue.of(number) : null;
    }
    if (!(value instanceof Literal(var kind, var text, _))) {
      return null;
    }
    Affinity affinity = equality.affinity(column);
    return switch (kind) {
      case TEXT ->
          (affinity == Affinity.TEXT || affinity == Affinity.NONE) && equality.isBinary(column)
              ? SqlValue.of(text.substring(1, text.length() - 1).replace("''", "'"))
              : null;
      case BLOB -> SqlValue.ofBlob(HexFormat.of().parseHex(text.substring(2, text.length() - 1)));
      case INTEGER, REAL, NULL -> null;
    };
  }

  /// Returns the value of a 64-bit integer literal if the column compares it as an integer, and
  /// null otherwise.
  static @Nullable Long integerLiteral(
      Expression value, Expression column, EqualityAnalysis equality) {
    if (value instanceof Expression.Unary(var operator, var operand, _)
        && operator == Expression.UnaryOperator.MINUS) {
      Long number = integerLiteral(operand, column, equality);
      return number == null ? null : -number;
    }
    if (!(value instanceof Literal(var kind, var text, _)) || kind != Literal.Kind.INTEGER) {
      return null;
    }
    Affinity affinity = equality.affinity(column);
    try {
      return affinity == Affinity.INTEGER || affinity == Affinity.NUMERIC
          ? Long.valueOf(text)
          : null;
    } catch (NumberFormatException _) {
      return null; // Not decimal, or so large that SQLite treats it as REAL.
    }
  }
}
