package dev.verdigris.live;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The subscribers that wait until the stored result of their query includes a given commit.
/// Guarded by the engine's lock, and bounded by the limit on open streams.
final class ResultWaiters {
  private static final int NO_RUN = Integer.MAX_VALUE;

  private static final class Waiter {
    private final @Nullable LiveQuery query;
    private final long writeSet;
    private final Runnable done;

    /// The last run that may have started before the commit, once the commit has been processed.
    private int outdatedRun = NO_RUN;

    private Waiter(@Nullable LiveQuery query, long writeSet, Runnable done) {
      this.query = query;
      this.writeSet = writeSet;
      this.done = done;
    }
  }

  private final List<Waiter> waiters = new ArrayList<>();

  /// @param query null to wait only until the engine has processed the commit
  /// @param writeSet the number of the commit in the change feed
  void add(@Nullable LiveQuery query, long writeSet, Runnable done) {
    waiters.add(new Waiter(query, writeSet, done));
  }

  boolean isEmpty() {
    return waiters.isEmpty();
  }

  /// Removes the waiters whose results are current. A query that is re-evaluated under constant
  /// writes is never idle, so one complete run after the commit also counts.
  ///
  /// @param processed the number of the last commit that the engine has processed
  /// @param endPause receives the queries that must be re-evaluated
  /// @param onCurrent receives the callbacks of the removed waiters
  void complete(
      long processed,
      QueryRegistry registry,
      Consumer<LiveQuery> endPause,
      Consumer<Runnable> onCurrent) {
    for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
      Waiter waiter = each.next();
      LiveQuery query = waiter.query;
      if (processed < waiter.writeSet) {
        continue;
      }
      if (query == null) {
        each.remove();
        onCurrent.accept(waiter.done);
        continue;
      }
      waiter.outdatedRun = Math.min(waiter.outdatedRun, query.run());
      if (!registry.contains(query)
          || (!query.isRunning() && !query.isStale())
          || query.completedRun() > waiter.outdatedRun) {
        each.remove();
        onCurrent.accept(waiter.done);
      } else if (!query.isRunning()) {
        endPause.accept(query);
      }
    }
  }
}
