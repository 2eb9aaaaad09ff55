package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Finds for each use of a table in a query how its rows lead to the rows of the query's [Frame].
///
/// A row of an inner join is known by the keys of its tables, so a touched row leads to itself.
/// What stands behind a `LEFT JOIN` or in a subquery changes rows that it does not identify: those
/// that it meets. The question for them is made by [DeltaJoinQuery].
final class DependencyAnalyzer {
  private DependencyAnalyzer() {}

  /// @param computed everything else that is computed from the rows of the frame
  /// @param routes columns of the frame
  /// @throws NotIncrementalException if a subquery has something that cannot be followed
  static List<TableDependency> of(
      Frame frame, List<? extends Node> computed, List<Expression> routes, Qualified query) {
    var found = new ArrayList<TableDependency>();
    for (Item item : frame.items()) {
      for (Occurrence occurrence : item.occurrences()) {
        found.add(
            item.nullable()
                ? behindOuterJoin(frame, item, occurrence, routes)
                : TableDependency.ofItself(occurrence));
      }
    }
    var subqueries = new Subqueries(query, frame, routes, found::add);
    subqueries.of(frame);
    computed.forEach(subqueries::in);
    return found;
  }

  private static TableDependency behindOuterJoin(
      Frame frame, Item item, Occurrence occurrence, List<Expression> routes) {
    Set<String> met = Terms.sources(item.on().toArray(Node[]::new));
    met.remove(item.alias());
    return new DeltaJoinQuery(List.of(frame), item, occurrence, List.of()).touch(met, routes);
  }
}
