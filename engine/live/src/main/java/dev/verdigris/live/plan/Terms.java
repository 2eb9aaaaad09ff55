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

/// Questions about expressions of a query that [Qualifier] has written.
final class Terms {
  private Terms() {}

  /// What all must be true; none for null.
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

  /// The aliases of all sources that are mentioned, those of subqueries included.
  static Set<String> sources(Node... nodes) {
    var found = new LinkedHashSet<String>();
    for (Node node : nodes) {
      node.walk(
          below -> {
            if (below instanceof Expression.Column column && column.table() != null) {
              found.add(column.table().text());
            }
            return true;
          });
    }
    return found;
  }

  /// For people, who do not know our aliases.
  static String asWritten(Expression value) {
    return !value.span().isMade()
        ? value.span().text()
        : value instanceof Expression.Column column ? column.name().text() : value.sql();
  }

  static boolean hasSubquery(Node node) {
    var found = new boolean[1];
    node.walk(
        below -> {
          found[0] |= below instanceof Select;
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

  /// Whether an index can find what fulfils it: an equality, or one among alternatives.
  static boolean isEquality(Expression condition) {
    return condition instanceof Expression.Binary(var left, var operator, _, _)
        && (operator == BinaryOperator.EQUAL
            || operator == BinaryOperator.IS
            || operator == BinaryOperator.OR && isEquality(left));
  }

  /// `value = ?first AND ...`, for values that are not NULL.
  static List<Expression> equalToParameters(List<Expression> values, int first) {
    var conditions = new ArrayList<Expression>();
    for (int i = 0; i < values.size(); i++) {
      conditions.add(equal(values.get(i), new Expression.Parameter(first + i)));
    }
    return conditions;
  }

  /// `value IS ?first AND ...`
  static List<Expression> sameAsParameters(List<Expression> values, int first) {
    var conditions = new ArrayList<Expression>();
    for (int i = 0; i < values.size(); i++) {
      conditions.add(same(values.get(i), new Expression.Parameter(first + i)));
    }
    return conditions;
  }

  /// Values as columns of a result.
  static List<ResultColumn> columns(List<Expression> values) {
    return values.stream()
        .<ResultColumn>map(value -> new ResultColumn.Single(value, null))
        .toList();
  }

  /// Asks for the different values of `key`; without one, whether there is a row.
  static Select question(List<Expression> key, Select.Plain rows) {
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

  /// Sources that must have a row for the condition to be true: with NULL in all their columns it
  /// is false or NULL.
  static Set<String> required(Expression condition) {
    return switch (condition) {
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case AND -> union(required(left), required(right));
            case OR -> intersection(required(left), required(right));
            case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
                union(nulling(left), nulling(right));
            case IS_NOT -> right.equals(Expression.Literal.NULL) ? nulling(left) : Set.of();
            default -> Set.of();
          };
      case Expression.Unary(var operator, var operand, _) ->
          operator == Expression.UnaryOperator.NOT ? compared(operand) : Set.of();
      case Expression.InSelect in -> in.not() ? Set.of() : nulling(in.left());
      default -> compared(condition);
    };
  }

  /// As [#required], for what is NULL and not false if the source has no row; that may also stand
  /// behind a `NOT`.
  private static Set<String> compared(Expression condition) {
    return switch (condition) {
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
                union(nulling(left), nulling(right));
            default -> Set.of();
          };
      case Expression.Like like ->
          like.escape() == null && like.matcher() != Expression.Like.Matcher.MATCH
              ? union(nulling(like.left()), nulling(like.pattern()))
              : Set.of();
      case Expression.InList in -> in.items().isEmpty() ? Set.of() : nulling(in.left());
      default -> Set.of();
    };
  }

  /// Sources without whose row the value is NULL.
  private static Set<String> nulling(Expression value) {
    return switch (value) {
      case Expression.Column column when column.table() != null -> Set.of(column.table().text());
      case Expression.Collate collate -> nulling(collate.left());
      case Expression.Cast cast -> nulling(cast.operand());
      case Expression.Unary(var operator, var operand, _) ->
          operator == Expression.UnaryOperator.NOT ? Set.of() : nulling(operand);
      case Expression.Binary(var left, var operator, var right, _) ->
          switch (operator) {
            case PLUS, MINUS, TIMES, DIVIDE, REMAINDER, CONCAT ->
                union(nulling(left), nulling(right));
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
