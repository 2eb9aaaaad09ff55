package dev.verdigris.node.transport;

import dev.verdigris.broadcast.BroadcastLimits;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.statemachine.ProtocolConfig;

/// Scales the replication queue limits down for a small heap, which the default limits would
/// exhaust. Changes that are dropped as a result are recovered by sync.
public record QueueSizes(long heapBytes) {
  /// The default limits apply at this heap size and above. Below it, they shrink proportionally.
  private static final long FULL_SIZE_HEAP_BYTES = 1L << 30;

  /// A longer backlog of pushed changes only grows the heap. Sync delivers them at the writer's pace.
  private static final long APPLY_BYTES_MAX = 16L << 20;

  /// A connection takes about 50 KiB, so this allows connections a tenth of the heap's size.
  private static final long HEAP_BYTES_PER_CONNECTION = 512L << 10;

  /// Enough for a node's usual peers in both directions.
  private static final int CONNECTIONS_MIN = 128;

  /// Returns the sizes for a node that starts now, beside the others in this process.
  public static QueueSizes ofNode() {
    return new QueueSizes(MemoryPlan.PROCESS.heapBytesPerNode());
  }

  public ProtocolConfig scale(ProtocolConfig config) {
    BroadcastLimits push = config.broadcast().limits();
    IntakeConfig intake = config.intake();
    return config
        .with(
            config
                .broadcast()
                .with(
                    new BroadcastLimits(
                        push.pendingMax(),
                        scaleBytes(push.pendingBytesMax()),
                        scaleBytes(push.peerWaitingBytesMax()),
                        push.pushBytesMax(),
                        push.cacheTtl(),
                        push.cacheEntriesMax(),
                        scaleBytes(push.cacheBytesMax()),
                        push.responsesMax(),
                        push.missingMax(),
                        push.missingPerPeerMax(),
                        push.pendingIdsMax())))
        .with(
            new IntakeConfig(
                intake.waitingChangesetsMax(),
                Math.min(scaleBytes(intake.waitingBytesMax()), APPLY_BYTES_MAX),
                intake.batchChangesMax(),
                intake.batchBytesMax()));
  }

  public TransportLimits scale(TransportLimits limits) {
    return new TransportLimits(
        limits.peers(),
        limits.inboundConnections(),
        limits.uniStreams(),
        limits.biStreams(),
        limits.biStreamsTotal(),
        limits.uniFrameBytes(),
        limits.biFrameBytes(),
        limits.unfinishedBytes(),
        limits.queuedDatagrams(),
        (int) scaleBytes(limits.queuedUniBytes()),
        limits.uniBytesInFlight(),
        limits.biBufferedBytes(),
        limits.waitingOpens(),
        limits.streamsPerConnection(),
        Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, CONNECTIONS_MIN, limits.connections()));
  }

  private long scaleBytes(long bytes) {
    return bytes * Math.min(heapBytes, FULL_SIZE_HEAP_BYTES) / FULL_SIZE_HEAP_BYTES;
  }
}
