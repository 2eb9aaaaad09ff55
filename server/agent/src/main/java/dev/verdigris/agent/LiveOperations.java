package dev.verdigris.agent;

import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.LiveQueries;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The admin commands that list and describe live queries.
record LiveOperations(LiveQueries live) {

  List<Map<String, @Nullable Object>> list() {
    return live.list().stream()
        .map(
            query -> {
              Map<String, @Nullable Object> json = commonFields(query);
              json.put(
                  "sql", query.sql().lines().map(String::strip).collect(Collectors.joining(" ")));
              return json;
            })
        .toList();
  }

  /// Describes one live query, selected by the hash of its SQL or, if that is null, by its ID.
  ///
  /// @throws IllegalArgumentException if neither is given, or no query matches
  Map<String, @Nullable Object> info(@Nullable String hash, @Nullable String id) {
    if (hash == null && id == null) {
      throw new IllegalArgumentException("specify hash or id for subscription");
    }
    LiveInfo query = hash != null ? live.info(hash) : live.info(UUID.fromString(id));
    if (query == null) {
      throw new IllegalArgumentException("unknown subscription hash or id");
    }
    Map<String, @Nullable Object> json = commonFields(query);
    json.put("original_query", query.sql());
    json.put("last_change_id", query.lastChange());
    json.put("tables", query.tables());
    json.put("reason", query.reason().isEmpty() ? null : query.reason());
    json.put("pause_ms", query.pauseMillis());
    return json;
  }

  private static Map<String, @Nullable Object> commonFields(LiveInfo query) {
    var json = new TreeMap<String, @Nullable Object>();
    json.put("id", query.id().toString());
    json.put("hash", query.hash());
    json.put("rows", query.rows());
    json.put("followers", query.subscribers());
    json.put("strategy", query.strategy().name().toLowerCase(Locale.ROOT));
    json.put("ms_per_sec_cost", query.costMillisPerSecond());
    return json;
  }
}
