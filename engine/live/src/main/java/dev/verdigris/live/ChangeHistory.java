package dev.verdigris.live;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;

/// Deletes stored changes that have expired or exceed the size limit of all queries together.
/// Guarded by the engine's lock.
///
/// At the size limit, the queries with the largest histories lose their oldest changes, so a busy
/// query does not displace the history of a quiet one.
final class ChangeHistory {
  /// This fraction of the limit is freed at once, because finding the largest histories visits
  /// every query.
  private static final int TRIM_DIVISOR = 128;

  private final ResultWriter results;
  private final QueryRegistry registry;
  private final long bytesMax;
  private final ArrayDeque<LiveQuery> expired = new ArrayDeque<>();
  private long bytes;

  ChangeHistory(ResultWriter results, QueryRegistry registry, long bytesMax) {
    this.results = results;
    this.registry = registry;
    this.bytesMax = bytesMax;
  }

  /// Counts stored changes of a query, or deleted ones if `delta` is negative.
  void count(LiveQuery query, long delta) {
    query.addHistoryBytes(delta);
    bytes += delta;
  }

  /// Schedules the deletion of the changes before [LiveQuery#firstRetainedChange].
  void addExpired(LiveQuery query) {
    expired.add(query);
  }

  /// Deletes a small batch of expired changes.
  ///
  /// @return whether more may remain
  boolean deleteExpired() {
    LiveQuery next = expired.peek();
    if (next != null && (!registry.contains(next) || !prune(next, next.firstRetainedChange()))) {
      expired.remove();
    }
    return !expired.isEmpty();
  }

  /// Deletes changes until the history is within its limit.
  void enforceLimit() {
    if (bytes <= bytesMax) {
      return;
    }
    var largest = new PriorityQueue<>(Comparator.comparingLong(LiveQuery::historyBytes).reversed());
    largest.addAll(registry.all());
    while (bytes > bytesMax - bytesMax / TRIM_DIVISOR && !largest.isEmpty()) {
      LiveQuery query = largest.remove();
      if (prune(query, Long.MAX_VALUE)) {
        largest.add(query);
      }
    }
  }

  /// @return whether any change was deleted
  private boolean prune(LiveQuery query, long firstRetained) {
    long freed = results.pruneChanges(query, firstRetained);
    count(query, -freed);
    return freed > 0;
  }
}
