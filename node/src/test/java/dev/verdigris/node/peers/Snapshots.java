package dev.verdigris.node.peers;

import dev.verdigris.config.Config;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.store.Store;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.List;

/// Syncs of a node that gives no snapshots and takes none.
final class Snapshots {
  private Snapshots() {}

  static SyncSessions none(QuicTransport transport, Store store, Inbox inbox) {
    var config = new Config.Db(Path.of("none"), List.of(), false, -2_000);
    return new SyncSessions(
        transport,
        store,
        inbox,
        new SnapshotSender(config.path(), store),
        new SnapshotReceiver(
            config,
            new SchemaReconciler(store, config),
            new HybridClock(() -> 1),
            false,
            () -> {}));
  }
}
