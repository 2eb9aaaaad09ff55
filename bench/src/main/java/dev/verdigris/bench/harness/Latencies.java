package dev.verdigris.bench.harness;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// A sample of durations that provides percentiles.
public final class Latencies {
  private final long[] sortedNanos;

  /// Takes ownership of `nanos`, which may be in any order, and sorts it in place.
  public Latencies(long[] nanos) {
    Arrays.sort(nanos);
    sortedNanos = nanos;
  }

  public int count() {
    return sortedNanos.length;
  }

  /// Returns the nearest-rank percentile in milliseconds, or NaN if the sample is empty.
  ///
  /// @param share the quantile, greater than 0 and at most 1
  public double millis(double share) {
    if (sortedNanos.length == 0) {
      return Double.NaN;
    }
    int rank = (int) Math.ceil(share * sortedNanos.length);
    return sortedNanos[Math.max(1, rank) - 1] / (double) TimeUnit.MILLISECONDS.toNanos(1);
  }
}
