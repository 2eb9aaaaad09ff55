package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import java.util.List;
import java.util.Set;

/// What is known of functions that make one value of many rows.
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

  /// Whether there is an aggregate that belongs to the query the node is in.
  static boolean in(Node node) {
    return find(node, false);
  }

  /// Whether there is a window function that belongs to the query the node is in.
  static boolean windowIn(Node node) {
    return find(node, true);
  }

  private static boolean find(Node node, boolean window) {
    var found = new boolean[1];
    node.walk(
        below -> {
          found[0] |=
              below instanceof Expression.Call call
                  && (window ? call.over() != null : isAggregate(call));
          return !found[0] && !(below instanceof Select);
        });
    return found[0];
  }

  /// Whether an aggregate is the same in whatever order it gets its rows.
  static boolean isSteady(Expression.Call call, EqualityAnalysis forms) {
    List<Expression> arguments = call.arguments();
    return switch (call.function().folded()) {
      case "count" -> true;
      case "min", "max" -> forms.isExact(arguments.getFirst());
      case "sum", "total", "avg" -> forms.isInteger(arguments.getFirst());
      case "group_concat", "string_agg", "json_group_array", "json_group_object" ->
          !call.distinct()
              && arguments.stream()
                  .allMatch(
                      argument ->
                          argument instanceof Expression.Literal
                              || call.orderBy().stream()
                                  .anyMatch(
                                      term ->
                                          term.expression().equals(argument)
                                              && forms.isExact(argument)));
      default -> false;
    };
  }
}
