package dev.verdigris.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// Exponential backoff with full jitter. The upper bound of the delay doubles with each attempt,
/// and the delay is random so that the clients of a restarted node do not all reconnect at once.
final class Backoff {
  static final Duration INITIAL_MAX_DELAY = Duration.ofMillis(100);
  static final Duration MAX_DELAY = Duration.ofSeconds(10);

  private final RandomGenerator random;
  private long maxNanos = INITIAL_MAX_DELAY.toNanos();

  Backoff(RandomGenerator random) {
    this.random = random;
  }

  Duration next() {
    long delayNanos = random.nextLong(maxNanos);
    maxNanos = Math.min(2 * maxNanos, MAX_DELAY.toNanos());
    return Duration.ofNanos(delayNanos);
  }

  /// Returns whether a connection that stayed open for `uptimeNanos` counts as stable, which means
  /// that it lasted longer than any delay since the last reset.
  boolean isStableUptime(long uptimeNanos) {
    return uptimeNanos > maxNanos / 2;
  }

  /// Restores the initial delay after a success.
  void reset() {
    maxNanos = INITIAL_MAX_DELAY.toNanos();
  }
}
