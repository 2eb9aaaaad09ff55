package dev.verdigris.agent;

import dev.verdigris.admin.LiveQueryDetailReply;
import dev.verdigris.admin.LiveQueryReply;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.LiveQueries;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The admin commands that list and describe live queries.
record LiveOperations(LiveQueries live) {

  List<LiveQueryReply> list() {
    return live.list().stream().map(LiveOperations::summary).toList();
  }

  /// Describes one live query, selected by the hash of its SQL or, if that is null, by its ID.
  ///
  /// @throws IllegalArgumentException if neither is given, or no query matches
  LiveQueryDetailReply info(@Nullable String hash, @Nullable String id) {
    if (hash == null && id == null) {
      throw new IllegalArgumentException("specify hash or id for subscription");
    }
    LiveInfo query = hash != null ? live.info(hash) : live.info(UUID.fromString(id));
    if (query == null) {
      throw new IllegalArgumentException("unknown subscription hash or id");
    }
    return new LiveQueryDetailReply(
        query.subscribers(),
        query.hash(),
        query.id().toString(),
        query.lastChange(),
        query.costMillisPerSecond(),
        query.sql(),
        query.pauseMillis(),
        query.reason().isEmpty() ? null : query.reason(),
        query.rows(),
        strategy(query),
        query.tables());
  }

  private static LiveQueryReply summary(LiveInfo query) {
    return new LiveQueryReply(
        query.subscribers(),
        query.hash(),
        query.id().toString(),
        query.costMillisPerSecond(),
        query.rows(),
        query.sql().lines().map(String::strip).collect(Collectors.joining(" ")),
        strategy(query));
  }

  private static String strategy(LiveInfo query) {
    return query.strategy().name().toLowerCase(Locale.ROOT);
  }
}
