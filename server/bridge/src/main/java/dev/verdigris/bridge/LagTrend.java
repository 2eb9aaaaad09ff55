package dev.verdigris.bridge;

import java.util.concurrent.TimeUnit;

/// Decides whether the versions that a node is missing are likely to arrive. Thread-safe.
///
/// A version whose only copy is lost stays missing, and must not stop a gateway. A high lag alone does
/// not show that, because after a long partition the lag is the age of the data that is arriving.
final class LagTrend {
  private static final long TIMEOUT_SECONDS = 30;

  /// NaN before the first report.
  private double lastSeconds = Double.NaN;

  private long deadlineNanos;

  LagTrend(long nowNanos) {
    deadlineNanos = nowNanos;
  }

  /// Records a node's lag, and returns whether it has recently begun or fallen.
  synchronized boolean update(double seconds, long nowNanos) {
    if (lastSeconds == 0 || seconds < lastSeconds) {
      deadlineNanos = nowNanos + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    }
    lastSeconds = seconds;
    return seconds > 0 && (seconds < TIMEOUT_SECONDS || deadlineNanos - nowNanos > 0);
  }
}
