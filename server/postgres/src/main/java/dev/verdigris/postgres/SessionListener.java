package dev.verdigris.postgres;

import dev.verdigris.store.Commit;

/// Hears what clients do, for figures and traces. From any thread; must be quick.
public interface SessionListener {
  /// One that does not listen.
  SessionListener NONE = new SessionListener() {};

  /// A client has logged in.
  default void began() {}

  /// One that had has left.
  default void ended() {}

  /// A query gave its last row, or failed.
  ///
  /// @param nanos since it was asked
  default void queried(long nanos, boolean hasSucceeded) {}

  /// A transaction that writes has ended.
  default void transacted(long nanos, boolean hasSucceeded) {}

  /// A version of ours is durable.
  default void committed(Commit commit, long nanos) {}
}
