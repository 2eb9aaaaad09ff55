package dev.verdigris.node.peers;

import dev.verdigris.model.Changeset;
import dev.verdigris.net.BiStream;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.List;

/// Creates the sync sessions of a node that neither sends nor requests snapshots.
public final class TestSyncSessions {
  private TestSyncSessions() {}

  public static SyncSessions withoutSnapshots(QuicTransport transport, Store store, Inbox inbox) {
    var config = StorageSettings.of(Path.of("none"));
    return new SyncSessions(
        transport,
        store,
        inbox,
        new SnapshotSender(config.database(), store),
        new SnapshotReceiver(
            config,
            new SchemaReconciler(store, SchemaSettings.of(List.of())),
            new HybridClock(() -> 1),
            false,
            () -> {}),
        new ContentGuard() {
          @Override
          public void serve(SyncMessage.Start start, BiStream stream) {
            stream.reset();
          }

          @Override
          public boolean allowsSnapshots() {
            return true;
          }

          @Override
          public boolean withholds(Changeset changeset) {
            return false;
          }
        },
        new LargeRowLimits(Long.MAX_VALUE));
  }
}
