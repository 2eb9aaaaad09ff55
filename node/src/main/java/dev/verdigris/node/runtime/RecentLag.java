package dev.verdigris.node.runtime;

import dev.verdigris.model.ActorId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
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
  private static final int BUCKETS_PER_DOUBLING = 8;

  private static final int DOUBLINGS = 42; // from 1 microsecond to 50 days

  private final LongSupplier nanoClock;
  private final BooleanSupplier isCaughtUp;
  private final long startNanos;
  private final int[][] counts = new int[SLICES][BUCKETS_PER_DOUBLING * DOUBLINGS];
  private final long[] slices = new long[SLICES];

  /// How far each actor's clock is behind the local clock. Bounded by the number of actors for
  /// which the state machine reports an offset.
  private final Map<ActorId, Duration> clockOffsets = new HashMap<>();

  /// @param nanoClock a monotonic clock, in nanoseconds
  /// @param isCaughtUp whether the node has caught up. Until then, the age of a change shows how
  ///     long the node was offline, and not how fast replication is
  RecentLag(LongSupplier nanoClock, BooleanSupplier isCaughtUp) {
    this.isCaughtUp = isCaughtUp;
    this.nanoClock = nanoClock;
    this.startNanos = nanoClock.getAsLong();
  }

  /// Records how far an actor's clock is behind the local clock, which makes its changes appear
  /// older than they are.
  synchronized void setClockOffset(ActorId actor, Duration offset) {
    if (offset.isZero()) {
      clockOffsets.remove(actor);
    } else {
      clockOffsets.put(actor, offset);
    }
  }

  /// Returns the lag of a change, and counts it if the node has caught up.
  ///
  /// @param apparentLag the local time minus the change's timestamp; a negative value, caused by a
  ///     clock that is ahead, counts as zero
  /// @return the lag, corrected for the actor's known clock offset
  synchronized Duration add(ActorId actor, Duration apparentLag) {
    Duration lag = apparentLag.minus(clockOffsets.getOrDefault(actor, Duration.ZERO));
    if (isCaughtUp.getAsBoolean()) {
      histogramOf(currentSlice())[bucketOf(lag)]++;
    }
    return lag.isNegative() ? Duration.ZERO : lag;
  }

  /// Returns the number of the current time slice, starting at 0.
  private long currentSlice() {
    return (nanoClock.getAsLong() - startNanos) / SLICE.toNanos();
  }

  private int[] histogramOf(long slice) {
    int index = (int) (slice % SLICES);
    if (slices[index] != slice) {
      slices[index] = slice;
      Arrays.fill(counts[index], 0);
    }
    return counts[index];
  }

  private static int bucketOf(Duration lag) {
    double micros = Math.max(1, lag.toNanos() / 1e3);
    return Math.min(
        (int) (Math.log(micros) / Math.log(2) * BUCKETS_PER_DOUBLING),
        BUCKETS_PER_DOUBLING * DOUBLINGS - 1);
  }

  /// Returns the 99th percentile, overestimated by at most 10 %, or null if there are no samples.
  synchronized @Nullable Duration p99() {
    long newest = currentSlice();
    var sums = new long[BUCKETS_PER_DOUBLING * DOUBLINGS];
    long total = 0;
    for (int slice = 0; slice < SLICES; slice++) {
      if (slices[slice] > newest - SLICES) {
        for (int bucket = 0; bucket < sums.length; bucket++) {
          sums[bucket] += counts[slice][bucket];
          total += counts[slice][bucket];
        }
      }
    }
    long remaining = (total * 99 + 99) / 100;
    for (int bucket = 0; bucket < sums.length && total > 0; bucket++) {
      remaining -= sums[bucket];
      if (remaining <= 0) {
        double micros = Math.pow(2, (bucket + 1.0) / BUCKETS_PER_DOUBLING);
        return Duration.ofNanos(Math.round(micros * 1e3));
      }
    }
    return null;
  }
}
