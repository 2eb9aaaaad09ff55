package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Helpers that analyze and build the expressions of a query that [Qualifier] has rewritten.
final class Terms {
  private Terms() {}

  /// Splits a condition at `AND`. Returns an empty list for null.
  static List<Expression> conjuncts(@Nullable Expression condition) {
    var found = new ArrayList<Expression>();
    if (condition != null) {
      split(condition, found);
    }
    return found;
  }

  private static void split(Expression condition, List<Expression> into) {
    if (condition instanceof Expression.Binary(var left, var operator, var right, _)
        && operator == BinaryOperator.AND) {
      split(left, into);
      split(right, into);
    } else {
      into.add(condition);
    }
  }

  static @Nullable Expression all(Collection<Expression> conditions) {
    Expression all = null;
    for (Expression condition : conditions) {
      all = Expression.and(all, condition);
    }
    return all;
  }

  /// Returns the aliases of all referenced sources, including those in subqueries.
  static Set<String> sources(Node... nodes) {
    var found = new LinkedHashSet<String>();
    for (Node node : nodes) {
      node.walk(child -> {
        if (child instanceof Expression.Column column && column.table() != null) {
          found.add(column.table().text());
        }
        return true;
      });
    }
    return found;
  }

  /// Returns the expression for display to users, without the generated aliases.
  static String asWritten(Expression value) {
    return !value.span().isSynthetic()
        ? value.span().text()
        : value instanceof Expression.Column column ? column.name().text() : value.sql();
  }

  static boolean hasSubquery(Node node) {
    var found = new boolean[1];
    node.walk(child -> {
      found[0] |= child instanceof Select;
      return !found[0];
    });
    return found[0];
  }

  static Expression equal(Expression left, Expression right) {
    return new Expression.Binary(left, BinaryOperator.EQUAL, right);
  }

  static Expression or(Expression left, Expression right) {
    return new Expression.Binary(left, BinaryOperator.OR, right);
  }

  /// Returns whether an index can serve the condition: an equality, or an `OR` that starts with
  /// one.
  static boolean isEquality(Expression condition) {
    return condition instanceof Expression.Binary(var left, var operator, _, _)
        && (operator == BinaryOperator.EQUAL
            || operator == BinaryOperator.IS
            || operator == BinaryOperator.OR && isEquality(left));
  }

  /// Builds `value = ?first AND ...`, for values that are not NULL.
  static List<Expression> equalToParameters(List<Expression> values, int first) {
    var conditions = new ArrayList<Expression>();
    for (int i = 0; i < values.size(); i++) {
      conditions.add(equal(values.get(i), new Expression.Parameter(first + i)));
    }
    return conditions;
  }

  /// Builds `value IS ?first AND ...`.
  static List<Expression> sameAsParameters(List<Expression> values, int first) {
    var conditions = new ArrayList<Expression>();
    for (int i = 0; i < values.size(); i++) {
      conditions.add(same(values.get(i), new Expression.Parameter(first + i)));
    }
    return conditions;
  }

  /// Converts expressions to result columns.
  static List<ResultColumn> columns(List<Expression> values) {
    return values.stream()
        .<ResultColumn>map(value -> new ResultColumn.Single(value, null))
        .toList();
  }

  /// Builds a query for the distinct values of `key`, or an existence check if `key` is empty.
  static Select lookupQuery(List<Expression> key, Select.Plain rows) {
    return key.isEmpty()
        ? new Select(rows.withColumns(columns(List.of(Expression.Literal.integer(1)))))
            .withLimit(new Select.Limit(Expression.Literal.integer(1), null))
        : new Select(rows.withColumns(columns(key)).withDistinct(true));
  }

  static Expression same(Expression left, Expression right) {
    return new Expression.Binary(left, BinaryOperator.IS, right);
  }

  static Expression column(String alias, String column) {
    return Expression.column(Name.of(alias), Name.of(column));
  }

  /// Returns the sources for which the condition is null-rejecting: it is false or NULL if all of
  /// their columns are NULL.
  static Set<String> nullRejected(Expression condition) {
    return switch (condition) {
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case AND -> union(nullRejected(left), nullRejected(right));
            case OR -> intersection(nullRejected(left), nullRejected(right));
            case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
                union(nullPropagating(left), nullPropagating(right));
            case IS_NOT -> right.equals(Expression.Literal.NULL) ? nullPropagating(left) : Set.of();
            default -> Set.of();
          };
      case Expression.Unary(var operator, var operand, _) ->
          operator == Expression.UnaryOperator.NOT ? nullRejectedUnderNot(operand) : Set.of();
      case Expression.InSelect in -> in.not() ? Set.of() : nullPropagating(in.left());
      default -> nullRejectedUnderNot(condition);
    };
  }

  /// Like [#nullRejected], but only for conditions that are NULL rather than false when the source
  /// has no row. These remain null-rejecting under `NOT`.
  private static Set<String> nullRejectedUnderNot(Expression condition) {
    return switch (condition) {
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
                union(nullPropagating(left), nullPropagating(right));
            default -> Set.of();
          };
      case Expression.Like like ->
          like.escape() == null && like.matcher() != Expression.Like.Matcher.MATCH
              ? union(nullPropagating(like.left()), nullPropagating(like.pattern()))
              : Set.of();
      case Expression.InList in -> in.items().isEmpty() ? Set.of() : nullPropagating(in.left());
      default -> Set.of();
    };
  }

  /// Returns the sources whose missing row makes the value NULL.
  private static Set<String> nullPropagating(Expression value) {
    return switch (value) {
      case Expression.Column column when column.table() != null -> Set.of(column.table().text());
      case Expression.Collate collate -> nullPropagating(collate.left());
      case Expression.Cast cast -> nullPropagating(cast.operand());
      case Expression.Unary(var operator, var operand, _) ->
          operator == Expression.UnaryOperator.NOT ? Set.of() : nullPropagating(operand);
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case PLUS, MINUS, TIMES, DIVIDE, REMAINDER, CONCAT ->
                union(nullPropagating(left), nullPropagating(right));
            default -> Set.of();
          };
      default -> Set.of();
    };
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    var all = new LinkedHashSet<>(one);
    all.addAll(other);
    return all;
  }

  private static Set<String> intersection(Set<String> one, Set<String> other) {
    var both = new LinkedHashSet<>(one);
    both.retainAll(other);
    return both;
  }
}
