package dev.verdigris.node.verify;

/// Limits background work to a share of one core. It is a token bucket, so a small database is
/// compared without pauses. Not thread-safe.
final class CpuBudget {
  /// The most work that may be done without a pause.
  private static final long BURST_NANOS = 500_000_000;

  private double creditNanos = BURST_NANOS;
  private long updatedAt;

  CpuBudget(long nowNanos) {
    updatedAt = nowNanos;
  }

  /// Charges work and returns the pause after which more may be done, in nanoseconds.
  ///
  /// @param share the share of one core, above 0
  long pauseAfter(long workNanos, double share, long nowNanos) {
    creditNanos = Math.min(BURST_NANOS, creditNanos + (nowNanos - updatedAt) * share) - workNanos;
    updatedAt = nowNanos;
    return creditNanos >= 0 ? 0 : (long) Math.ceil(-creditNanos / share);
  }
}
