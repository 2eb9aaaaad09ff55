package dev.verdigris.broadcast;

import dev.verdigris.time.Moment;

/// A token bucket that limits a byte rate.
///
/// It admits any item while its balance is positive, and the balance may go negative by one item.
/// No item is therefore too large, and the long-term rate still holds.
final class TokenBucket {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final long bytesPerSecond;
  private final long burstBytes;
  private long bytes;
  private Moment refilledAt;

  TokenBucket(long bytesPerSecond, long burstBytes, Moment now) {
    this.bytesPerSecond = bytesPerSecond;
    this.burstBytes = burstBytes;
    bytes = burstBytes;
    refilledAt = now;
  }

  boolean hasTokens(Moment now) {
    refill(now);
    return bytes > 0;
  }

  boolean isFull(Moment now) {
    refill(now);
    return bytes >= burstBytes;
  }

  void take(long taken) {
    bytes -= taken;
  }

  private void refill(Moment now) {
    double seconds = (double) now.since(refilledAt).toNanos() / NANOS_PER_SECOND;
    long earned = (long) (seconds * bytesPerSecond);
    if (earned > 0) {
      bytes += Math.min(earned, burstBytes - bytes);
      refilledAt = now;
    }
  }
}
