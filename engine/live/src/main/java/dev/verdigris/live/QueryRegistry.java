package dev.verdigris.live;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All live queries, indexed by SQL text and by [subscription ID][SubscriptionIds]. Thread-safe.
final class QueryRegistry {
  private final Map<String, LiveQuery> bySql = new HashMap<>();
  private final Map<UUID, LiveQuery> byId = new HashMap<>();
  private long textChars;
  private final MemoryAccount bufferedBytes = MemoryPlan.PROCESS.open(MemoryUse.LIVE_EVENTS);

  /// Returns the account for the unread events in the channels of all queries and tables.
  MemoryAccount bufferedBytes() {
    return bufferedBytes;
  }

  /// Returns the total length of the SQL text of all queries.
  synchronized long textChars() {
    return textChars;
  }

  synchronized void add(LiveQuery query) {
    textChars += query.sql().length();
    bySql.put(query.sql(), query);
  }

  synchronized void addId(UUID id, LiveQuery query) {
    byId.put(id, query);
  }

  synchronized void removeId(UUID id) {
    byId.remove(id);
  }

  /// Returns the query with this text, creating it if it does not exist.
  synchronized LiveQuery find(String sql, Supplier<LiveQuery> factory) {
    LiveQuery query = bySql.get(sql);
    if (query == null) {
      query = factory.get();
      add(query);
      addId(query.id(), query);
    }
    return query;
  }

  synchronized @Nullable LiveQuery find(UUID id) {
    return byId.get(id);
  }

  synchronized boolean contains(LiveQuery query) {
    return bySql.get(query.sql()) == query;
  }

  /// The caller must hold the engine's lock.
  synchronized void remove(LiveQuery query) {
    if (bySql.remove(query.sql(), query)) {
      textChars -= query.sql().length();
      byId.remove(query.id());
      query.subscriptionIds().keySet().forEach(byId::remove);
    }
  }

  /// Removes a query unless it has gained a subscriber.
  synchronized boolean removeIdle(LiveQuery query) {
    if (query.channel().subscriberCount() > 0) {
      return false;
    }
    remove(query);
    return true;
  }

  /// Adds a subscriber to a query, which prevents its removal as idle.
  ///
  /// @return false if the query has just been removed
  synchronized boolean addSubscriber(LiveQuery query, QueryStream stream) {
    return contains(query) && query.channel().add(stream);
  }

  synchronized int size() {
    return bySql.size();
  }

  synchronized Collection<LiveQuery> all() {
    return List.copyOf(new ArrayList<>(bySql.values()));
  }
}
