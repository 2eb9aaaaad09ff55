package dev.verdigris.sim.network;

import java.time.Duration;

/// The capacity with which each host sends.
///
/// @param buffer the time for which the bottleneck queues packets once it is saturated
public record Bandwidth(long bitsPerSecond, Duration buffer) {
  public static final Bandwidth UNLIMITED = new Bandwidth(Long.MAX_VALUE, Duration.ZERO);

  private static final double NANOS_PER_SECOND = 1e9;

  public Bandwidth {
    if (bitsPerSecond < 1 || buffer.isNegative()) {
      throw new IllegalArgumentException("the bandwidth is out of range");
    }
  }

  Duration timeFor(long bytes) {
    return Duration.ofNanos((long) (bytes * Byte.SIZE * NANOS_PER_SECOND / bitsPerSecond));
  }
}
