package dev.verdigris.node.runtime;

import dev.verdigris.node.status.CatchUpStatus;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.Store;

/// Keeps [CatchUpStatus#hasEverCaughtUp] across restarts. Thread-safe.
///
/// The database stores the opposite, that it is still *joining*, so that a member's database from an
/// earlier release counts as caught up.
final class FirstCatchUp {
  private final Store store;
  private final CatchUpStatus status;
  private boolean isStoredAsJoining;

  private FirstCatchUp(Store store, CatchUpStatus status) {
    this.store = store;
    this.status = status;
    this.isStoredAsJoining = store.isJoining();
  }

  /// Sets the status from the database. Call this before the node contacts its peers.
  static FirstCatchUp load(Store store, CatchUpStatus status) {
    var first = new FirstCatchUp(store, status);
    if (!first.isStoredAsJoining && hasHadPeers(store)) {
      status.markEverCaughtUp();
    }
    first.save();
    return first;
  }

  /// A standalone node catches up at each start, which proves nothing once it is given peers.
  private static boolean hasHadPeers(Store store) {
    return !store.loadMembers().isEmpty()
        || store.versionVector().keySet().stream().anyMatch(actor -> !actor.equals(store.actor()));
  }

  /// Stores the status if it has changed.
  synchronized void save() {
    boolean isJoining = !status.hasEverCaughtUp();
    if (isJoining != isStoredAsJoining) {
      try {
        store.setJoining(isJoining);
        isStoredAsJoining = isJoining;
      } catch (StoreException | SqliteException _) {
        // The store reports a full disk itself, and the next call tries again.
      }
    }
  }
}
