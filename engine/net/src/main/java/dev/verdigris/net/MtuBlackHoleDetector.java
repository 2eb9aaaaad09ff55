package dev.verdigris.net;

/// Detects that the path MTU has shrunk, for example after a route change or the start of a tunnel.
///
/// QUIC discovers the MTU once. If it shrinks later, QUIC retransmits large packets forever, while
/// small ones arrive and keep the connection alive. The symptom is that nearly all bytes are lost;
/// a generally lossy path would lose small packets at the same rate. Not thread-safe.
final class MtuBlackHoleDetector {
  /// Fewer losses than this can be a coincidence.
  private static final int LOST_PACKETS_MIN = 8;

  private final long windowNanos;
  private long sinceNanos;
  private long sentBytes;
  private long resentBytes;
  private long lostPackets;

  MtuBlackHoleDetector(TransportTimes times) {
    windowNanos = times.ackTimeout().toNanos();
  }

  /// Evaluates the connection's cumulative counters.
  ///
  /// @param totalResentBytes the retransmitted bytes, some of which may be counted twice
  /// @param mtuBytes the discovered MTU
  /// @return whether 75 % of the recently sent bytes were lost
  boolean isMtuTooLarge(
      long totalSentBytes,
      long totalResentBytes,
      long totalLostPackets,
      long mtuBytes,
      long nowNanos) {
    if (nowNanos - sinceNanos < windowNanos) {
      return false;
    }
    long lost = totalLostPackets - lostPackets;
    long lostBytes = Math.min(totalResentBytes - resentBytes, lost * mtuBytes);
    boolean tooLarge =
        lost >= LOST_PACKETS_MIN && lostBytes >= (totalSentBytes - sentBytes) / 4 * 3;
    sinceNanos = nowNanos;
    sentBytes = totalSentBytes;
    resentBytes = totalResentBytes;
    lostPackets = totalLostPackets;
    return tooLarge;
  }
}
