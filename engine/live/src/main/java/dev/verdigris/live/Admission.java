package dev.verdigris.live;

import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.model.SqlValue;
import java.util.List;

/// The engine's decision about a compiled query.
sealed interface Admission {
  /// The query should be evaluated.
  ///
  /// @param number the number of this run; output of earlier runs is ignored
  /// @param all the query for the full result
  /// @param routingValues the parameters of `all`
  record Run(LiveQuery query, int number, RowQuery all, List<SqlValue> routingValues)
      implements Admission {}

  /// The schema has changed since compilation, so the query must be compiled again.
  record Outdated() implements Admission {}

  /// The query has been removed.
  record Ended() implements Admission {}
}
