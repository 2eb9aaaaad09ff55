package dev.verdigris.net;

import java.time.Duration;

/// Decides when to replace a connection with a new one. The QUIC libraries retain some memory for
/// every closed stream until the connection ends, which may take months. Confined to the
/// connection's event loop.
final class ConnectionRecyclePolicy {
  /// An aborted bidirectional stream retains as much memory as this many streams that ended
  /// normally.
  static final int ABORTED_STREAM_WEIGHT = 64;

  private final int streamsMax;
  private final long blockedNanosMax;
  private long streams;
  private int openBiStreams;
  private long lastUnblockedNanos;

  /// @param blockedMax how long the peer may allow no new bidirectional stream while none is open
  ConnectionRecyclePolicy(int streamsMax, Duration blockedMax, long nowNanos) {
    this.streamsMax = streamsMax;
    this.blockedNanosMax = blockedMax.toNanos();
    this.lastUnblockedNanos = nowNanos;
  }

  void uniStreamOpened() {
    streams++;
  }

  void biStreamOpened() {
    openBiStreams++;
  }

  /// @param readToEnd whether the stream was read to its end
  void biStreamClosed(boolean readToEnd) {
    openBiStreams--;
    streams += readToEnd ? 1 : ABORTED_STREAM_WEIGHT;
  }

  boolean hasOpenBiStreams() {
    return openBiStreams > 0;
  }

  /// Returns whether the connection should be replaced. Call it periodically. The peer may keep
  /// counting an aborted bidirectional stream as open, until it eventually allows no new ones.
  ///
  /// @param biStreamsAllowed how many more bidirectional streams the peer allows
  boolean shouldRecycle(long biStreamsAllowed, long nowNanos) {
    if (biStreamsAllowed > 0 || hasOpenBiStreams()) {
      lastUnblockedNanos = nowNanos;
    }
    return streams >= streamsMax || nowNanos - lastUnblockedNanos >= blockedNanosMax;
  }
}
