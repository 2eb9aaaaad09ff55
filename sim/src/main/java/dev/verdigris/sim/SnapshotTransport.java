package dev.verdigris.sim;

import dev.verdigris.protocol.SyncId;
import dev.verdigris.sim.network.SimStream;

/// Transfers snapshots between simulated nodes. With the default methods, no node offers one.
interface SnapshotTransport {
  SnapshotTransport NONE = new SnapshotTransport() {};

  /// Returns the size of the snapshot that a node offers, or 0.
  default long offer(SimProcess source) {
    return 0;
  }

  /// Performs [dev.verdigris.protocol.Effect.SendSnapshot].
  default void send(SimProcess source, SyncId session, SimStream.End stream) {
    throw new IllegalStateException("a node has requested a snapshot that was not offered");
  }

  /// Performs [dev.verdigris.protocol.Effect.ReceiveSnapshot].
  ///
  /// @param session receives what the download does not consume
  default void receive(
      SimProcess receiver, SimStream.End stream, SimStream.Receiver session, long offeredBytes) {
    throw new IllegalStateException("a node has requested a snapshot that was not offered");
  }
}
