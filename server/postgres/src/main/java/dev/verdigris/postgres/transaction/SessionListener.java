package dev.verdigris.postgres.transaction;

import dev.verdigris.store.Commit;

/// Receives session events for metrics and tracing. Called from any thread; implementations must
/// not block.
public interface SessionListener {
  /// A listener that ignores all events.
  SessionListener NONE = new SessionListener() {};

  /// Called when a client has authenticated.
  default void onSessionStarted() {}

  /// Called when an authenticated client has disconnected.
  default void onSessionEnded() {}

  /// Called when a query has returned its last row or failed.
  ///
  /// @param nanos the time since the query started
  default void onQueryFinished(long nanos, boolean hasSucceeded) {}

  /// Called when a write transaction has ended.
  default void onTransactionFinished(long nanos, boolean hasSucceeded) {}

  /// Called when a local version has become durable.
  default void onCommitted(Commit commit, long nanos) {}
}
