package dev.verdigris.net;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Spaces out dials, so that a node that suddenly needs many connections neither spends all its CPU
/// time on handshakes nor lets them time out. It is a token bucket in which a dial may also reserve
/// a future token. Thread-safe.
final class DialRateLimiter {
  /// The dials that may start at once: more than a restarted node needs for its usual peers.
  static final int BURST = 64;

  /// The time between further dials.
  static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// The limit of dials that wait for their turn.
  static final int WAITING_MAX = 256;

  private static final long BURST_NANOS = (BURST - 1) * INTERVAL_NANOS;

  /// The time at which the bucket is full again.
  private long fullNanos;

  DialRateLimiter(long nowNanos) {
    fullNanos = nowNanos;
  }

  /// Returns how many nanoseconds a dial must wait, or empty if too many are waiting.
  synchronized OptionalLong reserve(long nowNanos) {
    long debtNanos = Math.max(0, fullNanos - nowNanos);
    long waitNanos = Math.max(0, debtNanos - BURST_NANOS);
    if (waitNanos > WAITING_MAX * INTERVAL_NANOS) {
      return OptionalLong.empty();
    }
    fullNanos = nowNanos + debtNanos + INTERVAL_NANOS;
    return OptionalLong.of(waitNanos);
  }
}
