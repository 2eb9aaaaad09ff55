package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import java.util.List;
import java.util.Set;

/// Recognizes and classifies aggregate functions.
final class Aggregates {
  private static final Set<String> NAMES =
      Set.of(
          "count",
          "sum",
          "total",
          "avg",
          "group_concat",
          "string_agg",
          "json_group_array",
          "json_group_object",
          "jsonb_group_array",
          "jsonb_group_object",
          "median",
          "percentile",
          "percentile_cont",
          "percentile_disc");

  private Aggregates() {}

  static boolean isAggregate(Expression.Call call) {
    if (call.over() != null) {
      return false;
    }
    return switch (call.function().folded()) {
      case "min", "max" -> call.arguments().size() == 1;
      case String name ->
          NAMES.contains(name)
              || call.star()
              || call.distinct()
              || call.filter() != null
              || !call.orderBy().isEmpty();
    };
  }

  /// Returns whether the node contains an aggregate outside of any subquery.
  static boolean containsAggregate(Node node) {
    return find(node, false);
  }

  /// Returns whether the node contains a window function outside of any subquery.
  static boolean containsWindow(Node node) {
    return find(node, true);
  }

  private static boolean find(Node node, boolean window) {
    var found = new boolean[1];
    node.walk(child -> {
      found[0] |=
          child instanceof Expression.Call call
              && (window ? call.over() != null : isAggregate(call));
      return !found[0] && !(child instanceof Select);
    });
    return found[0];
  }

  /// Returns whether the result of an aggregate is independent of the order of its input rows.
  static boolean isOrderIndependent(Expression.Call call, EqualityAnalysis equality) {
    List<Expression> arguments = call.arguments();
    return switch (call.function().folded()) {
      case "count" -> true;
      case "min", "max" -> equality.isExact(arguments.getFirst());
      case "sum", "total", "avg" -> equality.isInteger(arguments.getFirst());
      case "group_concat", "string_agg", "json_group_array", "json_group_object" ->
          !call.distinct()
              && arguments.stream()
                  .allMatch(argument ->
                      argument instanceof Expression.Literal
                          || call.orderBy().stream()
                              .anyMatch(term ->
                                  term.expression().equals(argument)
                                      && equality.isExact(argument)));
      default -> false;
    };
  }
}
