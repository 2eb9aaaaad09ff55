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

/// The equalities of a column and a literal that every row of a query fulfils, taken out of it so
/// that queries which differ in nothing else are one shape.
///
/// A column is taken only if what it holds equals the literal just if both are the same value: then
/// a subscription can be found by hash. So text only where no collation and no affinity gets
/// between, and numbers only where the column keeps whole numbers as INTEGER.
///
/// @param columns of the frame, in the order of the values
/// @param frame what is left
record RoutingPredicates(List<Expression> columns, List<SqlValue> values, Frame frame) {
  /// Beyond 2^53 a REAL may equal an INTEGER next to it.
  private static final long INTEGER_EXACT_MAX = 1L << 53;

  static RoutingPredicates none(Frame frame) {
    return new RoutingPredicates(List.of(), List.of(), frame);
  }

  static RoutingPredicates of(Frame frame, EqualityAnalysis forms) {
    var columns = new ArrayList<Expression>();
    var values = new ArrayList<SqlValue>();
    var rest = new ArrayList<Expression>();
    for (Expression condition : frame.where()) {
      SqlValue value = null;
      if (condition instanceof Expression.Binary(var left, var operator, var right, _)
          && operator == BinaryOperator.EQUAL) {
        boolean turned = right instanceof Expression.Column;
        Expression column = turned ? right : left;
        Expression other = turned ? left : right;
        value = isStored(column, frame) ? exact(other, column, forms) : null;
        if (value != null) {
          columns.add(column);
          values.add(value);
        }
      }
      if (value == null) {
        rest.add(condition);
      }
    }
    return new RoutingPredicates(columns, values, frame.withWhere(rest));
  }

  static boolean isStored(Expression value, Frame frame) {
    if (!(value instanceof Expression.Column column) || column.table() == null) {
      return false;
    }
    Item item = frame.find(column.table().text());
    return item != null && !item.nullable() && item.source() instanceof Source.Table;
  }

  private static @Nullable SqlValue exact(
      Expression value, Expression column, EqualityAnalysis forms) {
    Long number = whole(value, column, forms);
    if (number != null) {
      return Math.abs(number) < INTEGER_EXACT_MAX ? SqlValue.of(number) : null;
    }
    if (!(value instanceof Literal(var kind, var text, _))) {
      return null;
    }
    Affinity affinity = forms.affinity(column);
    return switch (kind) {
      case TEXT ->
          (affinity == Affinity.TEXT || affinity == Affinity.NONE) && forms.isBinary(column)
              ? SqlValue.of(text.substring(1, text.length() - 1).replace("''", "'"))
              : null;
      case BLOB -> SqlValue.ofBlob(HexFormat.of().parseHex(text.substring(2, text.length() - 1)));
      case INTEGER, REAL, NULL -> null;
    };
  }

  /// The number that is written there, if it is a whole one of 64 bits and the column compares
  /// it as such.
  static @Nullable Long whole(Expression value, Expression column, EqualityAnalysis forms) {
    if (value instanceof Expression.Unary(var operator, var operand, _)
        && operator == Expression.UnaryOperator.MINUS) {
      Long number = whole(operand, column, forms);
      return number == null ? null : -number;
    }
    if (!(value instanceof Literal(var kind, var text, _)) || kind != Literal.Kind.INTEGER) {
      return null;
    }
    Affinity affinity = forms.affinity(column);
    try {
      return affinity == Affinity.INTEGER || affinity == Affinity.NUMERIC
          ? Long.valueOf(text)
          : null;
    } catch (NumberFormatException _) {
      return null; // not decimal, or so large that SQLite makes a REAL of it
    }
  }
}
