package dev.verdigris.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/// How long to wait before the next try: up to twice as long as before, and by chance, so that all
/// clients of a node that was away do not come back at once.
final class Backoff {
  static final Duration FIRST_MAX = Duration.ofMillis(100);
  static final Duration LONGEST = Duration.ofSeconds(10);

  private final RandomGenerator random;
  private long maxNanos = FIRST_MAX.toNanos();

  Backoff(RandomGenerator random) {
    this.random = random;
  }

  Duration next() {
    long pause = random.nextLong(maxNanos);
    maxNanos = Math.min(2 * maxNanos, LONGEST.toNanos());
    return Duration.ofNanos(pause);
  }

  /// Whether what held for so long was well: it outlasted every pause since it last was.
  boolean isOutlastedBy(long heldNanos) {
    return heldNanos > maxNanos / 2;
  }

  /// All is well again.
  void reset() {
    maxNanos = FIRST_MAX.toNanos();
  }
}
