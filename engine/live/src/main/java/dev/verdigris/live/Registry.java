package dev.verdigris.live;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The live queries there are, by text and by id. For any thread.
final class Registry {
  private final Map<String, LiveQuery> bySql = new HashMap<>();
  private final Map<UUID, LiveQuery> byId = new HashMap<>();
  private long textChars;
  private final BufferedBytes untaken = new BufferedBytes(Runtime.getRuntime().maxMemory() / 16);

  /// By the streams of all queries and tables.
  BufferedBytes untaken() {
    return untaken;
  }

  /// How long the texts of all queries are.
  synchronized long textChars() {
    return textChars;
  }

  synchronized void add(LiveQuery query) {
    textChars += query.sql().length();
    bySql.put(query.sql(), query);
    byId.put(query.id(), query);
  }

  /// The query with this text, which is made if there is none.
  synchronized LiveQuery find(String sql, Supplier<LiveQuery> made) {
    LiveQuery known = bySql.get(sql);
    if (known == null) {
      known = made.get();
      add(known);
    }
    return known;
  }

  synchronized @Nullable LiveQuery find(UUID id) {
    return byId.get(id);
  }

  synchronized boolean has(LiveQuery query) {
    return byId.get(query.id()) == query;
  }

  synchronized void remove(LiveQuery query) {
    if (byId.remove(query.id(), query)) {
      textChars -= query.sql().length();
      bySql.remove(query.sql(), query);
    }
  }

  /// Removes a query unless somebody has begun to follow it.
  synchronized boolean removeIdle(LiveQuery query) {
    if (query.channel().followers() > 0) {
      return false;
    }
    remove(query);
    return true;
  }

  /// Has a stream follow a query, so that it stays.
  ///
  /// @return false if the query has just gone
  synchronized boolean follow(LiveQuery query, QueryStream stream) {
    return has(query) && query.channel().add(stream);
  }

  synchronized int size() {
    return byId.size();
  }

  synchronized Collection<LiveQuery> all() {
    return List.copyOf(new ArrayList<>(byId.values()));
  }
}
