package dev.verdigris.net;

import java.util.concurrent.TimeUnit;

/// How much bulk data a connection may send per round trip. As in LEDBAT (RFC 6817), the window shrinks
/// when the round-trip time rises, which it does when a link's buffer fills or a host runs short of CPU
/// time. Not thread-safe.
final class BulkWindow {
  /// The delay that bulk data may add to each round trip.
  static final long TARGET_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

  /// Delay alone does not shrink the window further, because a busy host causes it too.
  private static final long BYTES_MIN = 16 << 10;

  /// Delay together with loss means that the link's buffer overflows.
  private static final long BYTES_MIN_WITH_LOSS = 4 << 10;

  private static final long INITIAL_BYTES = 64 << 10;
  private static final double GROWTH_MAX = 1.5;
  private static final double SHRINKAGE_MAX = 0.5;

  /// A delay that outlasts this many updates at the smallest window has another cause, such as a longer route.
  private static final int UPDATES_AT_MINIMUM_MAX = 10;

  /// On a very slow link, even the smallest window causes a delay, which must not raise the base without end.
  private static final long BASE_RISE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(300);

  private long minRttNanos = Long.MAX_VALUE;
  private double bytes = INITIAL_BYTES;
  private long baseRttNanos = Long.MAX_VALUE;
  private int updatesAtMinimum;

  /// Whether the link's buffer has overflowed since the window was last large.
  private boolean hasOverflowed;

  double bytes() {
    return bytes;
  }

  /// Call this once per round trip.
  ///
  /// @param mayGrow whether this window, and not the sender or QUIC's congestion window, has limited the rate
  /// @param hasLostPackets whether packets were lost since the last call
  void update(long rttNanos, boolean mayGrow, boolean hasLostPackets) {
    minRttNanos = Math.min(minRttNanos, rttNanos);
    baseRttNanos = Math.min(baseRttNanos, rttNanos);
    boolean isDelayed = rttNanos - baseRttNanos > TARGET_DELAY_NANOS * GROWTH_MAX;
    hasOverflowed = (isDelayed && hasLostPackets) || (hasOverflowed && bytes < 2 * BYTES_MIN);
    long least = hasOverflowed ? BYTES_MIN_WITH_LOSS : BYTES_MIN;
    boolean isStuck = isDelayed && bytes <= least;
    updatesAtMinimum = isStuck ? updatesAtMinimum + 1 : 0;
    if (updatesAtMinimum > UPDATES_AT_MINIMUM_MAX) {
      baseRttNanos = Math.min(rttNanos, minRttNanos + BASE_RISE_NANOS_MAX);
    }
    double factor =
        rttNanos - baseRttNanos < TARGET_DELAY_NANOS / 3
            ? GROWTH_MAX
            : (double) (baseRttNanos + TARGET_DELAY_NANOS) / rttNanos;
    bytes =
        Math.max(
            (double) least, bytes * Math.clamp(factor, SHRINKAGE_MAX, mayGrow ? GROWTH_MAX : 1));
  }
}
