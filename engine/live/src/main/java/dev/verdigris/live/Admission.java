package dev.verdigris.live;

import dev.verdigris.live.plan.Rows;
import dev.verdigris.model.SqlValue;
import java.util.List;

/// What becomes of a query that was compiled.
sealed interface Admission {
  /// It is to be run.
  ///
  /// @param number of the run: what an older one hands over is void
  /// @param all the whole result
  /// @param routes the parameters of `all`
  record Run(LiveQuery query, int number, Rows all, List<SqlValue> routes) implements Admission {}

  /// The schema has changed since: it is to be compiled again.
  record Outdated() implements Admission {}

  /// It has ended.
  record Ended() implements Admission {}
}
