package dev.verdigris.node.transport;

import dev.verdigris.broadcast.BroadcastLimits;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.net.TransportLimits;
import dev.verdigris.statemachine.ProtocolConfig;

/// Scales the replication queue limits down for a small heap, which the default limits would
/// exhaust. Changes that are dropped as a result are recovered by sync.
public record QueueSizes(long heapBytes) {
  public static final QueueSizes OF_PROCESS = new QueueSizes(Runtime.getRuntime().maxMemory());

  /// The default limits apply at this heap size and above. Below it, they shrink proportionally.
  private static final long AMPLE_HEAP_BYTES = 1L << 30;

  public ProtocolConfig fit(ProtocolConfig node) {
    BroadcastLimits push = node.broadcast().limits();
    IntakeConfig intake = node.intake();
    return node.with(
            node.broadcast()
                .with(
                    new BroadcastLimits(
                        push.bytesPerSecond(),
                        push.burstBytes(),
                        push.pendingMax(),
                        share(push.pendingBytesMax()),
                        push.peerBytesPerSecond(),
                        share(push.peerBurstBytes()),
                        share(push.peerWaitingBytesMax()),
                        push.pushBytesMax(),
                        push.keptFor(),
                        push.keptMax(),
                        share(push.keptBytesMax()),
                        push.answersMax(),
                        push.missingMax(),
                        push.missingPerPeerMax(),
                        push.namesMax())))
        .with(
            new IntakeConfig(
                intake.waitingChangesetsMax(),
                share(intake.waitingBytesMax()),
                intake.batchChangesMax(),
                intake.batchBytesMax()));
  }

  public TransportLimits fit(TransportLimits all) {
    return new TransportLimits(
        all.peers(),
        all.inboundConnections(),
        all.uniStreams(),
        all.biStreams(),
        all.biStreamsTotal(),
        all.uniFrameBytes(),
        all.biFrameBytes(),
        all.unfinishedBytes(),
        all.queuedDatagrams(),
        (int) share(all.queuedUniBytes()),
        all.uniBytesInFlight(),
        all.biBufferedBytes(),
        all.waitingOpens(),
        all.streamsPerConnection());
  }

  private long share(long bytes) {
    return bytes * Math.min(heapBytes, AMPLE_HEAP_BYTES) / AMPLE_HEAP_BYTES;
  }
}
