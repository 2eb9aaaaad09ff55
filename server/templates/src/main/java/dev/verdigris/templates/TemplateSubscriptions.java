package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The live queries of one template. They only signal changes: each rendering runs the queries
/// again, to get the rows in query order.
///
/// Confined to the rendering thread. Each subscription is read by its own virtual thread.
final class TemplateSubscriptions implements AutoCloseable {
  /// Each subscription may need its own connection. A template that queries in a loop can exceed
  /// this limit.
  static final int QUERIES_MAX = 200;

  private final QuerySource node;
  private final Runnable onChange;
  private final Map<Statement, QuerySource.Watch> queries = new ConcurrentHashMap<>();
  private volatile boolean hasLost;
  private boolean isIncomplete;

  /// @param onChange may be called on any thread
  TemplateSubscriptions(QuerySource node, Runnable onChange) {
    this.node = node;
    this.onChange = onChange;
  }

  /// Marks the start of a rendering, which will subscribe to each of its queries.
  void begin() {
    isIncomplete = false;
  }

  /// Subscribes to changes in the result of `query`. Must be called before the query is run, so
  /// that no change is missed.
  ///
  /// @throws QueryException if the node does not respond
  void subscribe(Statement query) {
    if (queries.containsKey(query)) {
      return;
    }
    if (queries.size() == QUERIES_MAX) {
      isIncomplete = true;
      return;
    }
    QuerySource.Watch watch;
    try {
      watch = node.watch(query);
    } catch (QueryException failure) {
      if (!failure.isInvalidQuery()) {
        throw failure;
      }
      isIncomplete = true; // the query can be run but not watched
      return;
    }
    queries.put(query, watch);
    Thread.ofVirtual().name("template-subscription").start(() -> listen(watch));
  }

  private void listen(QuerySource.Watch watch) {
    try {
      watch.listen(onChange);
    } catch (QueryException _) {
      queries.values().remove(watch);
      hasLost = true;
      onChange.run();
    }
  }

  /// Returns whether the node has dropped a subscription since the last call. The next rendering
  /// subscribes again.
  boolean takeLost() {
    boolean lost = hasLost;
    hasLost = false;
    return lost;
  }

  /// Returns whether some queries are not being watched.
  boolean isIncomplete() {
    return isIncomplete;
  }

  /// Closes the subscriptions of all queries except the given ones.
  void keepOnly(Collection<Statement> retained) {
    queries
        .entrySet()
        .removeIf(query -> {
          boolean isUnused = !retained.contains(query.getKey());
          if (isUnused) {
            query.getValue().close();
          }
          return isUnused;
        });
  }

  int count() {
    return queries.size();
  }

  @Override
  public void close() {
    queries.values().forEach(QuerySource.Watch::close);
    queries.clear();
  }
}
