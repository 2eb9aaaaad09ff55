package dev.verdigris.client;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Who follows which live query in this process, so that many who follow the same one take one
/// stream from the node. A node gives equal queries one id, and numbers their changes alike.
///
/// For any thread.
final class SharedStreams {
  static final SharedStreams OF_PROCESS = new SharedStreams();

  /// Streams of one query that stay apart: one that is shared has a thread.
  static final int APART_MAX = 8;

  /// @param id as the node gave it
  record Query(URI node, @Nullable String bearerToken, String id) {}

  private static final class Followed {
    private int apart;
    private @Nullable SharedStream shared;
  }

  /// Guarded by itself.
  private final Map<Query, Followed> queries = new HashMap<>();

  /// Finds a place in a stream for who has followed a query apart until now, and counts who stays
  /// apart.
  ///
  /// @param reached the last change that was taken
  /// @param isCounted whether it was counted before
  /// @param own gives its own stream away, to be shared
  /// @return null if it stays apart for now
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

  /// To be called when one follows no more.
  ///
  /// @param wasApart whether it was counted; else it has left its place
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

  /// Whether any query is followed at a node.
  boolean isFollowed(URI node) {
    synchronized (queries) {
      return queries.keySet().stream().anyMatch(query -> query.node().equals(node));
    }
  }
}
