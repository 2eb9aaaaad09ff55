package dev.verdigris.templates;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.StreamOptions;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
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

  private static final int BAD_REQUEST = 400;

  private final VerdigrisClient api;
  private final Runnable changed;
  private final Map<Statement, Subscription> queries = new ConcurrentHashMap<>();
  private volatile boolean hasLost;
  private boolean isIncomplete;

  /// @param changed is called by any thread
  TemplateSubscriptions(VerdigrisClient api, Runnable changed) {
    this.api = api;
    this.changed = changed;
  }

  /// A rendering begins, which will name all its queries.
  void begin() {
    isIncomplete = false;
  }

  /// Tells from now on when the result of `query` changes. To be called before its rows are asked
  /// for, so that no change comes between.
  ///
  /// @throws ClientException if the node does not answer
  void follow(Statement query) {
    if (queries.containsKey(query)) {
      return;
    }
    if (queries.size() == QUERIES_MAX) {
      isIncomplete = true;
      return;
    }
    Subscription events;
    try {
      events =
          api.subscribe(
              query, new StreamOptions(true, null, StreamOptions.DEFAULT.patience(), _ -> {}));
    } catch (ClientException refusal) {
      if (refusal.status() != BAD_REQUEST) {
        throw refusal;
      }
      isIncomplete = true; // it can be asked, but not followed
      return;
    }
    queries.put(query, events);
    Thread.ofVirtual().name("followed-query").start(() -> listen(events));
  }

  private void listen(Subscription events) {
    boolean hasBegun = false;
    try {
      for (LiveEvent event : events) {
        boolean isNews =
            switch (event) {
              // It begins anew when changes may have been missed.
              case LiveEvent.Start _ -> hasBegun;
              case LiveEvent.Change _ -> true;
              case LiveEvent.Row _, LiveEvent.Complete _ -> false;
            };
        hasBegun = true;
        if (isNews) {
          changed.run();
        }
      }
    } catch (ClientException _) {
      queries.values().remove(events);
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
    queries.values().forEach(Subscription::close);
    queries.clear();
  }
}
