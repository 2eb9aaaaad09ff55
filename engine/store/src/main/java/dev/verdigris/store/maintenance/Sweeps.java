package dev.verdigris.store.maintenance;

import java.util.List;
import java.util.function.LongSupplier;

/// Has sweeps keep their pauses, however often the write-ahead log calls for a look. For one
/// thread.
final class Sweeps {
  /// Work on the whole database that is done in small steps.
  @FunctionalInterface
  interface Sweep {
    /// Does the next step if one is due.
    ///
    /// @return how long to wait for the one after it; at most `longestNanos`
    long step(long longestNanos);
  }

  private final List<Sweep> all;
  private final LongSupplier nanoClock;
  private long dueNanos;

  /// @param nanoClock monotonic
  Sweeps(List<Sweep> all, LongSupplier nanoClock) {
    this.all = all;
    this.nanoClock = nanoClock;
    this.dueNanos = nanoClock.getAsLong();
  }

  /// Has each take a step, if the shortest pause that one has asked for is over.
  ///
  /// @return how long until it is over; at most `longestNanos`
  long step(long longestNanos) {
    if (nanoClock.getAsLong() - dueNanos >= 0) {
      long pause = longestNanos;
      for (Sweep sweep : all) {
        pause = Math.min(pause, sweep.step(longestNanos));
      }
      dueNanos = nanoClock.getAsLong() + pause;
    }
    return dueNanos - nanoClock.getAsLong();
  }
}
