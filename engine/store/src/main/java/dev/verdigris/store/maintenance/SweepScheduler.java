package dev.verdigris.store.maintenance;

import java.util.List;
import java.util.function.LongSupplier;

/// Enforces the pauses between the steps of sweeps, however often commits wake the maintenance
/// thread. It only computes how long that thread waits, and has no timer. Not thread-safe.
final class SweepScheduler {
  /// A scan of the whole database that runs in small steps.
  @FunctionalInterface
  interface Sweep {
    /// Runs the next step if one is due.
    ///
    /// @return how long to wait before the following step, at most `maxWaitNanos`
    long step(long maxWaitNanos);
  }

  private final List<Sweep> sweeps;
  private final LongSupplier nanoClock;
  private long dueNanos;

  /// @param nanoClock a monotonic clock
  SweepScheduler(List<Sweep> sweeps, LongSupplier nanoClock) {
    this.sweeps = sweeps;
    this.nanoClock = nanoClock;
    this.dueNanos = nanoClock.getAsLong();
  }

  /// Runs one step of each sweep, if the shortest requested pause has elapsed.
  ///
  /// @return the remaining pause, at most `maxWaitNanos`
  long step(long maxWaitNanos) {
    if (nanoClock.getAsLong() - dueNanos >= 0) {
      long pause = maxWaitNanos;
      for (Sweep sweep : sweeps) {
        pause = Math.min(pause, sweep.step(maxWaitNanos));
      }
      dueNanos = nanoClock.getAsLong() + pause;
    }
    return dueNanos - nanoClock.getAsLong();
  }
}
