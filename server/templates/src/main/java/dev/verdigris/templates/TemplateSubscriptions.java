package dev.verdigris.templates;

import dev.verdigris.client.Statement;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The live queries of one template, which only tell that something has changed: the rows are asked
/// for anew, in the order that the query has.
///
/// For the thread that renders; the queries are heard by a virtual thread each.
final class TemplateSubscriptions implements AutoCloseable {
  /// A connection each. A template with a query in a loop may have more.
  static final int QUERIES_MAX = 200;

  private final QuerySource node;
  private final Runnable changed;
  private final Map<Statement, QuerySource.Watch> queries = new ConcurrentHashMap<>();
  private volatile boolean hasLost;
  private boolean isIncomplete;

  /// @param changed is called by any thread
  TemplateSubscriptions(QuerySource node, Runnable changed) {
    this.node = node;
    this.changed = changed;
  }

  /// A rendering begins, which will name all its queries.
  void begin() {
    isIncomplete = false;
  }

  /// Tells from now on when the result of `query` changes. To be called before its rows are asked
  /// for, so that no change comes between.
  ///
  /// @throws QueryException if the node does not answer
  void follow(Statement query) {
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
    } catch (QueryException refusal) {
      if (!refusal.isInvalidQuery()) {
        throw refusal;
      }
      isIncomplete = true; // it can be asked, but not followed
      return;
    }
    queries.put(query, watch);
    Thread.ofVirtual().name("followed-query").start(() -> listen(watch));
  }

  private void listen(QuerySource.Watch watch) {
    try {
      watch.listen(changed);
    } catch (QueryException _) {
      queries.values().remove(watch);
      hasLost = true;
      changed.run();
    }
  }

  /// Whether the node has given up a query since this was last asked; the next rendering follows
  /// it again.
  boolean takeLost() {
    boolean lost = hasLost;
    hasLost = false;
    return lost;
  }

  /// Whether there are queries whose changes nobody tells.
  boolean isIncomplete() {
    return isIncomplete;
  }

  /// Lets go of all queries but these.
  void keepOnly(Collection<Statement> asked) {
    queries
        .entrySet()
        .removeIf(
            query -> {
              boolean isOver = !asked.contains(query.getKey());
              if (isOver) {
                query.getValue().close();
              }
              return isOver;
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
