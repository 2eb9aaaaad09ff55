package dev.verdigris.node.runtime;

import dev.verdigris.live.LiveQueries;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.LocalChangePublisher;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.storage.LiveQueryStorage;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.SnapshotStagingArea;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The open storage of one actor.
///
/// @param initialHead the last version that the actor had written when the database was opened
record ActorStorage(
    Store store,
    LocalChangePublisher publisher,
    SchemaReconciler schema,
    LiveQueries liveQueries,
    long initialHead) {

  /// Opens the database, applies the schema files and reopens the live queries.
  ///
  /// @param resets holds the lock of the database
  static ActorStorage open(
      NodeSettings settings,
      HybridClock clock,
      Inbox inbox,
      ActorResetHandler resets,
      ShutdownStack resources)
      throws IOException, NodeException {
    DatabaseLock lock = resets.lock();
    prepareFiles(settings.storage(), lock);
    var opened = new AtomicReference<@Nullable Store>();
    var publisher = new LocalChangePublisher(opened, inbox);
    Store store =
        resources.add(
            "store",
            Stores.open(
                settings.storage(),
                settings.tombstoneGc(),
                clock,
                new StoreEvents(publisher, inbox, resets)));
    opened.set(store);
    long initialHead =
        store.versionVector().getOrDefault(store.actor(), ActorVersions.EMPTY).head().value();
    publisher.start();
    resources.add("local change publisher", publisher::close);
    var schema = new SchemaReconciler(store, settings.schema());
    schema.start();
    resources.add("live query lock", LiveQueryStorage.lock(settings.storage()));
    // Live queries must be open before any row can change.
    LiveQueries liveQueries =
        resources.add("live queries", LiveQueryStorage.open(store, settings.storage()));
    // Runs after the listeners have closed, so no client can reactivate an ID afterwards.
    resources.add(
        "subscriptions after a fork",
        () -> {
          if (resets.termination().isForked()) {
            liveQueries.revokeAfterFork(clock.pauses().hasPaused());
          }
        });
    return new ActorStorage(store, publisher, schema, liveQueries, initialHead);
  }

  /// Performs the recovery that the previous actor recorded in the lock file.
  private static void prepareFiles(StorageSettings settings, DatabaseLock lock) throws IOException {
    SnapshotStagingArea.clear(settings.database());
    if (lock.actorEnded()) {
      Stores.assignNewActor(settings.database(), lock.lastVersionOfEndedActor());
    }
    lock.markRunning();
  }
}
