package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Determines, for each use of a table in a query, how its rows map to the rows of the query's
/// [QueryBlock].
///
/// A row of an inner join is identified by the keys of its tables, so a written row maps to its own
/// key. A table on the right side of a `LEFT JOIN` or in a subquery affects rows that it does not
/// identify, namely those it joins with. [DeltaJoinQuery] builds the query that finds them.
final class DependencyAnalyzer {
  private DependencyAnalyzer() {}

  /// @param computed all other expressions that are computed from the rows of the block
  /// @param routingColumns columns of the block
  /// @throws NotIncrementalException if a subquery uses an unsupported construct
  static List<TableDependency> of(
      QueryBlock block,
      List<? extends Node> computed,
      List<Expression> routingColumns,
      Qualified query) {
    var found = new ArrayList<TableDependency>();
    for (FromItem item : block.items()) {
      for (TableOccurrence occurrence : item.occurrences()) {
        found.add(
            item.nullable()
                ? forOuterJoin(block, item, occurrence, routingColumns)
                : TableDependency.byOwnKey(occurrence));
      }
    }
    var subqueries = new SubqueryAnalyzer(query, block, routingColumns, found::add);
    subqueries.analyzeConditions(block);
    computed.forEach(subqueries::analyze);
    return found;
  }

  private static TableDependency forOuterJoin(
      QueryBlock block,
      FromItem item,
      TableOccurrence occurrence,
      List<Expression> routingColumns) {
    Set<String> joinedSources = Terms.sources(item.on().toArray(Node[]::new));
    joinedSources.remove(item.alias());
    return new DeltaJoinQuery(List.of(block), item, occurrence, List.of())
        .toDependency(joinedSources, routingColumns);
  }
}
