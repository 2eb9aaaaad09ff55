package dev.verdigris.memory;

import java.util.Locale;

/// What a [MemoryAccount] holds. Metrics depend on the [labels][#label], so none is renamed.
public enum MemoryUse {
  /// The in-memory catalog of service discovery, with its indexes and cached responses. On a
  /// gateway, also the rows of the bridges.
  CATALOG,
  /// The bodies that the Consul API is receiving or sending.
  CONSUL_API,
  /// The recent announcements of all nodes' health checks.
  HEALTH_LOGS,
  /// Large requests and unsent responses of the HTTP API.
  REQUESTS,
  /// The keys of the rows that a large local transaction has changed.
  TRANSACTIONS,
  /// The results that live queries are comparing.
  LIVE_RESULTS,
  /// The events that subscribers have not read yet.
  LIVE_EVENTS,
  /// PostgreSQL sessions and templates.
  SESSIONS,
  /// What SQLite allocates for running statements.
  STATEMENTS,
  /// The buffers of responses and events that wait for a slow client.
  NETWORK,
  /// The compiled statements that connections keep for reuse.
  SQL_CACHE,
  /// The native state of the QUIC connections to peers. They are counted, but never denied.
  PEERS;

  boolean isOnHeap() {
    return this != STATEMENTS && this != NETWORK && this != SQL_CACHE && this != PEERS;
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
