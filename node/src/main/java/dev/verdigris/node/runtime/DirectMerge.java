package dev.verdigris.node.runtime;

import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.store.Replication;
import java.util.concurrent.CompletableFuture;

/// Merges batches that do not come from the event loop, and notifies the loop of the new versions.
final class DirectMerge {
  private DirectMerge() {}

  /// Blocks until the batch is committed.
  ///
  /// @throws IllegalStateException if the database has not stored all of it
  static void run(Replication store, Inbox inbox, Effect.Apply batch) {
    var stored = new CompletableFuture<Boolean>();
    store.apply(
        batch,
        result -> {
          if (result != null) { // on the writer thread, to keep the order with other batches
            inbox.submit(new Input.VersionsReloaded(result.updatedVersions(), batch.epochs()));
          }
          stored.complete(
              result != null && result.parked().stream().allMatch(ParkedVersion::isStored));
        });
    if (!stored.join()) {
      throw new IllegalStateException("the database did not store the changes");
    }
  }
}
