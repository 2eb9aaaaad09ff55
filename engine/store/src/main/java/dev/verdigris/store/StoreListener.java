package dev.verdigris.store;

import dev.verdigris.protocol.GcHorizon;

/// Receives the events of a store, normally on the writer thread. The methods must be fast and must
/// not call the store.
@FunctionalInterface
public interface StoreListener {
  /// Called when a local version has been committed, in version order and before
  /// [ClientSql#transact] returns. It runs on any platform thread or on the thread that submitted
  /// the transaction.
  void committed(Commit commit);

  /// Returns whether [#committed] should receive the [changes][Commit#changes] of small versions.
  /// The writer reads them while their pages are cached, at a fraction of the cost of reading them
  /// later. Called before each commit.
  default boolean wantsChanges() {
    return false;
  }

  /// Called when the GC horizon has been raised, a scan before the tombstones that it covers are removed.
  default void horizonRaised(GcHorizon added) {}

  /// Called when the writer has stopped permanently because of a bug or an unusable database.
  default void stopped(Throwable cause) {}
}
