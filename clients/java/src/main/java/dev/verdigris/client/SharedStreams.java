package dev.verdigris.client;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks the subscribers of each live query in this process, so that many subscribers of the same
/// query can share one stream from the node. This works because a node assigns identical queries
/// the same query ID and the same change IDs.
///
/// This class is thread-safe.
final class SharedStreams {
  static final SharedStreams GLOBAL = new SharedStreams();

  /// The number of separate streams that a query may have before sharing starts. Sharing is not the
  /// default because a shared stream needs a thread.
  static final int SEPARATE_STREAMS_MAX = 8;

  /// @param id the query ID that the node assigned
  record Query(URI node, @Nullable String bearerToken, String id) {}

  private static final class Subscribers {
    private int separateCount;
    private @Nullable SharedStream shared;
  }

  /// Guarded by itself.
  private final Map<Query, Subscribers> queries = new HashMap<>();

  /// Moves a subscriber from its separate stream to a shared stream if possible, and otherwise
  /// counts it as separate.
  ///
  /// @param lastChangeId the ID of the last change that the subscriber consumed
  /// @param isCounted whether the subscriber is already counted as separate
  /// @param transferStream hands over the subscriber's stream so that it can become the shared one
  /// @return the cursor in the shared stream, or null if the subscriber keeps its own stream for
  ///     now
  SharedStream.@Nullable Cursor join(
      Query query, long lastChangeId, boolean isCounted, Supplier<EventStream> transferStream) {
    synchronized (queries) {
      Subscribers subscribers = queries.computeIfAbsent(query, first -> new Subscribers());
      subscribers.separateCount -= isCounted ? 1 : 0;
      SharedStream shared = subscribers.shared;
      if ((shared == null || shared.isClosed())
          && subscribers.separateCount >= SEPARATE_STREAMS_MAX) {
        shared = new SharedStream(transferStream.get(), lastChangeId);
        subscribers.shared = shared;
        var reader = new Thread(shared, "verdigris-events");
        reader.setDaemon(true);
        SharedStream.Cursor first = shared.join(lastChangeId);
        reader.start();
        return first;
      }
      SharedStream.Cursor cursor = shared == null ? null : shared.join(lastChangeId);
      subscribers.separateCount += cursor == null ? 1 : 0;
      return cursor;
    }
  }

  /// Unregisters a subscriber.
  ///
  /// @param wasSeparate whether it was counted as separate; otherwise it has already left the
  ///     shared stream
  void leave(Query query, boolean wasSeparate) {
    synchronized (queries) {
      Subscribers subscribers = queries.get(query);
      if (subscribers == null) {
        return;
      }
      subscribers.separateCount -= wasSeparate ? 1 : 0;
      if (subscribers.separateCount == 0
          && (subscribers.shared == null || subscribers.shared.isClosed())) {
        queries.remove(query);
      }
    }
  }

  /// Returns whether any query on `node` has a subscriber.
  boolean hasSubscribers(URI node) {
    synchronized (queries) {
      return queries.keySet().stream().anyMatch(query -> query.node().equals(node));
    }
  }
}
