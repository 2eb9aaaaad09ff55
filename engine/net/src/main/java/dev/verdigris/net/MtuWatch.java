package dev.verdigris.net;

/// Notices that a path no longer carries packets as large as it did, as after a change of route or
/// the start of a tunnel.
///
/// QUIC looks for the size once, and then sends the large packets again and again, while small ones
/// arrive and keep the connection alive. It shows in nearly all bytes being lost; a path that loses
/// packets of any size takes its share of the small ones too. Not thread-safe: the caller owns it.
final class MtuWatch {
  /// Fewer than this may be lost together by chance.
  private static final int LOST_PACKETS_MIN = 8;

  private final long spanNanos;
  private long sinceNanos;
  private long sentBytes;
  private long resentBytes;
  private long lostPackets;

  MtuWatch(TransportTimes times) {
    spanNanos = times.silence().toNanos();
  }

  /// Takes the counts of the connection so far.
  ///
  /// @param nowResentBytes what was sent again, which may count some of it twice
  /// @param mtuBytes the size that was found
  /// @return whether three quarters of what was sent lately were lost
  boolean isTooLarge(
      long nowSentBytes, long nowResentBytes, long nowLostPackets, long mtuBytes, long nowNanos) {
    if (nowNanos - sinceNanos < spanNanos) {
      return false;
    }
    long lost = nowLostPackets - lostPackets;
    long lostBytes = Math.min(nowResentBytes - resentBytes, lost * mtuBytes);
    boolean tooLarge = lost >= LOST_PACKETS_MIN && lostBytes >= (nowSentBytes - sentBytes) / 4 * 3;
    sinceNanos = nowNanos;
    sentBytes = nowSentBytes;
    resentBytes = nowResentBytes;
    lostPackets = nowLostPackets;
    return tooLarge;
  }
}
