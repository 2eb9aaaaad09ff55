package dev.verdigris.discovery.bridge;

import java.time.Duration;

/// The limits of one bridge. The percentages apply to changes of more than `minRows` in `window`.
public record BridgeLimits(
    long deletePercent,
    long addPercent,
    long minRows,
    Duration window,
    long rows,
    long rowsPerSecond) {
  /// The value of `addPercent` that never pauses a bridge.
  public static final long ANY_ADDITION = 10_000_000;

  boolean hasBreaker() {
    return deletePercent < 100 || addPercent < ANY_ADDITION;
  }
}
