package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks replication lag, the time from a remote commit to its local merge, over the last two
/// minutes.
///
/// Samples are counted in a logarithmic histogram with eight buckets per doubling. There is one
/// histogram for each of five time slices, and the oldest is discarded. Thread-safe.
final class RecentLag {
  static final Duration SLICE = Duration.ofSeconds(24);
  static final int SLICES = 5;

  /// Buckets per doubling.
  private static final int STEPS = 8;

  private static final int DOUBLINGS = 42; // from 1 microsecond to 50 days

  private final LongSupplier nanoClock;
  private final long startNanos;
  private final int[][] counts = new int[SLICES][STEPS * DOUBLINGS];
  private final long[] slices = new long[SLICES];

  /// How far each actor's clock is behind the local clock. Bounded by the number of actors for
  /// which the state machine reports an offset.
  private final Map<ActorId, Duration> behind = new HashMap<>();

  /// @param nanoClock a monotonic clock, in nanoseconds
  RecentLag(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.startNanos = nanoClock.getAsLong();
  }

  /// Records how far an actor's clock is behind the local clock, which makes its changes appear
  /// older than they are.
  synchronized void behind(ActorId actor, Duration by) {
    if (by.isZero()) {
      behind.remove(actor);
    } else {
      behind.put(actor, by);
    }
  }

  /// @param apparentLag the local time minus the change's timestamp; a negative value, caused by a
  ///     clock that is ahead, counts as zero @return the lag, corrected for the actor's known clock
  ///     offset
  synchronized Duration add(ActorId actor, Duration byClocks) {
    Duration lag = byClocks.minus(behind.getOrDefault(actor, Duration.ZERO));
    slice(now())[step(lag)]++;
    return lag.isNegative() ? Duration.ZERO : lag;
  }

  /// Returns the number of the current time slice, starting at 0.
  private long now() {
    return (nanoClock.getAsLong() - startNanos) / SLICE.toNanos();
  }

  private int[] slice(long slice) {
    int at = (int) (slice % SLICES);
    if (slices[at] != slice) {
      slices[at] = slice;
      Arrays.fill(counts[at], 0);
    }
    return counts[at];
  }

  private static int step(Duration lag) {
    double micros = Math.max(1, lag.toNanos() / 1e3);
    return Math.min((int) (Math.log(micros) / Math.log(2) * STEPS), STEPS * DOUBLINGS - 1);
  }

  /// Returns the 99th percentile, overestimated by at most 10 %, or null if there are no samples.
  synchronized @Nullable Duration p99() {
    long newest = now();
    var sums = new long[STEPS * DOUBLINGS];
    long all = 0;
    for (int slice = 0; slice < SLICES; slice++) {
      if (slices[slice] > newest - SLICES) {
        for (int step = 0; step < sums.length; step++) {
          sums[step] += counts[slice][step];
          all += counts[slice][step];
        }
      }
    }
    long left = (all * 99 + 99) / 100;
    for (int step = 0; step < sums.length && all > 0; step++) {
      left -= sums[step];
      if (left <= 0) {
        double micros = Math.pow(2, (step + 1.0) / STEPS);
        return Duration.ofNanos(Math.round(micros * 1e3));
      }
    }
    return null;
  }
}
