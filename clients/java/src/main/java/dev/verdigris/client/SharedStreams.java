package dev.verdigris.client;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks the subscribers of each live query in this process, so that many subscribers of the same
/// query can share one stream from the node. This works because a node assigns identical queries the
/// same query ID and the same change IDs.
///
/// This class is thread-safe.
final class SharedStreams {
  static final SharedStreams OF_PROCESS = new SharedStreams();

  /// The number of separate streams that a query may have before sharing starts. Sharing is not the
  /// default because a shared stream needs a thread.
  static final int APART_MAX = 8;

  /// @param id the query ID that the node assigned
  record Query(URI node, @Nullable String bearerToken, String id) {}

  private static final class Followed {
    private int apart;
    private @Nullable SharedStream shared;
  }

  /// Guarded by itself.
  private final Map<Query, Followed> queries = new HashMap<>();

  /// Moves a subscriber from its separate stream to a shared stream if possible, and otherwise
  /// counts it as separate.
  ///
  /// @param lastChangeId the ID of the last change that the subscriber consumed
  /// @param isCounted whether the subscriber is already counted as separate
  /// @param transferStream hands over the subscriber's stream so that it can become the shared one
  /// @return the cursor in the shared stream, or null if the subscriber keeps its own stream for now
  SharedStream.@Nullable Place join(
      Query query, long reached, boolean isCounted, Supplier<EventStream> own) {
    synchronized (queries) {
      Followed followed = queries.computeIfAbsent(query, first -> new Followed());
      followed.apart -= isCounted ? 1 : 0;
      SharedStream shared = followed.shared;
      if ((shared == null || shared.isOver()) && followed.apart >= APART_MAX) {
        shared = new SharedStream(own.get(), reached);
        followed.shared = shared;
        var reader = new Thread(shared, "verdigris-events");
        reader.setDaemon(true);
        SharedStream.Place first = shared.join(reached);
        reader.start();
        return first;
      }
      SharedStream.Place place = shared == null ? null : shared.join(reached);
      followed.apart += place == null ? 1 : 0;
      return place;
    }
  }

  /// Unregisters a subscriber.
  ///
  /// @param wasSeparate whether it was counted as separate; otherwise it has already left the shared
  ///     stream
  void leave(Query query, boolean wasApart) {
    synchronized (queries) {
      Followed followed = queries.get(query);
      if (followed == null) {
        return;
      }
      followed.apart -= wasApart ? 1 : 0;
      if (followed.apart == 0 && (followed.shared == null || followed.shared.isOver())) {
        queries.remove(query);
      }
    }
  }

  /// Returns whether any query on `node` has a subscriber.
  boolean isFollowed(URI node) {
    synchronized (queries) {
      return queries.keySet().stream().anyMatch(query -> query.node().equals(node));
    }
  }
}
