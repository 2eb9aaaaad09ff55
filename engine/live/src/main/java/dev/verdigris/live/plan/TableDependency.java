package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Select;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes which rows of a [QueryBlock] a table row can affect, for one use of the table.
///
/// @param key the expressions over the block whose values the affected rows share; empty if any row
///     may be affected
/// @param lookup takes the primary key as parameters and returns the values of `key`. If `key` is
///     empty, it returns a row if anything is affected. Null if the primary key is `key` itself
/// @param routed like `lookup`, but returns the routing columns before the key; null if they cannot
///     be computed
record TableDependency(
    Catalog.Table table, List<Expression> key, @Nullable Select lookup, @Nullable Select routed) {
  /// Creates the dependency for a table whose key identifies the rows of the block.
  static TableDependency byOwnKey(TableOccurrence occurrence) {
    return new TableDependency(occurrence.table(), occurrence.key(), null, null);
  }

  /// The reason for fully re-evaluating a query with an unbounded dependency.
  static final String UNBOUNDED_REASON =
      "a row of an outer-joined table or of a subquery may affect any row of the result";

  boolean isUnbounded() {
    return key.isEmpty();
  }

  /// Adds a probe that targets the partition for the full result.
  void addTo(PlanBuilder builder, int fullPartition) {
    builder.addTableProbe(
        table.name(),
        lookup == null
            ? new Probe.Always(fullPartition)
            : new Probe.Lookup(lookup.sql(), fullPartition));
  }
}
