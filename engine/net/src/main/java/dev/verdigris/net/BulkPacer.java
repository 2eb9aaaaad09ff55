package dev.verdigris.net;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.AttributeKey;
import java.util.concurrent.TimeUnit;

/// Spreads the [BulkWindow] of one connection over its round trip. Confined to the connection's event loop.
final class BulkPacer {
  private static final AttributeKey<BulkPacer> OF_CONNECTION =
      AttributeKey.valueOf(BulkPacer.class, "own");

  /// A shorter interval would only add wake-ups.
  private static final long INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

  /// After a pause of about this length, TCP returns to its initial window (RFC 5681 section 4.1). A
  /// larger window would then queue seconds of data in a tunnel, ahead of the probes.
  private static final long TCP_RESTART_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int SLICES_PER_WINDOW = 4;
  private static final int SLICE_BYTES_MAX = 128 << 10;

  private final QuicChannel connection;
  private final BulkWindow window = new BulkWindow();
  private long rttNanos;
  private long nextSampleNanos = System.nanoTime();
  private long nextSendNanos = nextSampleNanos;
  private long sentPackets;
  private long lostPackets;
  private boolean hasDelayed;

  private BulkPacer(QuicChannel connection) {
    this.connection = connection;
  }

  /// Gives a connection its pacer. Call this when the handshake has measured the round-trip time.
  static void install(QuicChannel connection) {
    var pacer = new BulkPacer(connection);
    connection.attr(OF_CONNECTION).set(pacer);
    pacer.requestSample();
  }

  static BulkPacer of(QuicChannel connection) {
    return connection.attr(OF_CONNECTION).get();
  }

  double bytesPerSecond() {
    return window.bytes() * 1e9 / rttNanos;
  }

  /// Starts a turn, and returns the most bytes to [#reserve] for it.
  int nextSliceBytes() {
    if (System.nanoTime() - nextSendNanos > TCP_RESTART_NANOS
        && Routes.of(connection.parent()).hasTunnel(connection.remoteSocketAddress())) {
      window.restart();
    }
    return (int)
        Math.clamp(window.bytes() / SLICES_PER_WINDOW, BulkWindow.BYTES_MIN, SLICE_BYTES_MAX);
  }

  /// Reserves the next turn, and returns the nanoseconds until it begins.
  long reserve(int bytes) {
    long now = System.nanoTime();
    if (now - nextSampleNanos >= 0) {
      nextSampleNanos = now + Math.max(INTERVAL_NANOS_MIN, rttNanos);
      requestSample();
    }
    long lead = Math.max(-INTERVAL_NANOS_MIN, nextSendNanos - now);
    nextSendNanos = now + lead + (long) (bytes / window.bytes() * rttNanos);
    hasDelayed |= lead > 0;
    return Math.max(0, lead);
  }

  private void requestSample() {
    var _ =
        connection
            .collectPathStats(0)
            .addListener(collected -> {
              if (collected.isSuccess()) {
                onSample((QuicConnectionPathStats) collected.getNow());
              }
            });
  }

  private void onSample(QuicConnectionPathStats stats) {
    rttNanos = stats.rtt();
    window.update(
        rttNanos, stats.cwnd(), hasDelayed, stats.sent() - sentPackets, stats.lost() - lostPackets);
    sentPackets = stats.sent();
    lostPackets = stats.lost();
    hasDelayed = false;
  }
}
