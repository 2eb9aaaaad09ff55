package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// How long changes took from their commit elsewhere to ours, during the last two minutes.
///
/// Counts by classes, eight to each doubling, in five slices of time, of which the oldest is
/// forgotten. Safe for any thread.
final class RecentLag {
  static final Duration SLICE = Duration.ofSeconds(24);
  static final int SLICES = 5;

  /// Classes per doubling.
  private static final int STEPS = 8;

  private static final int DOUBLINGS = 42; // from a microsecond to fifty days

  private final LongSupplier nanoClock;
  private final long startNanos;
  private final int[][] counts = new int[SLICES][STEPS * DOUBLINGS];
  private final long[] slices = new long[SLICES];

  /// As many as are announced at most.
  private final Map<ActorId, Duration> behind = new HashMap<>();

  /// @param nanoClock monotonic
  RecentLag(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.startNanos = nanoClock.getAsLong();
  }

  /// Notes that the clock of an actor is behind ours by so much: its changes look older.
  synchronized void behind(ActorId actor, Duration by) {
    if (by.isZero()) {
      behind.remove(actor);
    } else {
      behind.put(actor, by);
    }
  }

  /// @param byClocks from the time that the actor's clock gave the change to now by ours; what is
  ///     negative, since its clock is ahead, counts as nothing
  /// @return what it took, as far as we can tell
  synchronized Duration add(ActorId actor, Duration byClocks) {
    Duration lag = byClocks.minus(behind.getOrDefault(actor, Duration.ZERO));
    slice(now())[step(lag)]++;
    return lag.isNegative() ? Duration.ZERO : lag;
  }

  /// Which slice of time it is, from 0.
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

  /// The lag that 99 of 100 changes did not exceed, up to a tenth too long; null if none came.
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
