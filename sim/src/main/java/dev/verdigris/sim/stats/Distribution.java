package dev.verdigris.sim.stats;

import java.util.Arrays;

/// The distribution of a measured quantity.
///
/// @param sorted all values in ascending order
public record Distribution(double[] sorted) {
  public static Distribution of(double[] values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    return new Distribution(sorted);
  }

  public int count() {
    return sorted.length;
  }

  /// Returns the nearest-rank quantile, or NaN if there are no values.
  ///
  /// @param share the quantile, from 0 to 1
  public double at(double share) {
    if (sorted.length == 0) {
      return Double.NaN;
    }
    int rank = (int) Math.ceil(share * sorted.length);
    return sorted[Math.max(0, rank - 1)];
  }

  public double median() {
    return at(0.5);
  }

  public double p99() {
    return at(0.99);
  }

  public double max() {
    return at(1);
  }

  /// Returns the counts of `steps` equal-width buckets from zero to the maximum.
  public int[] histogram(int steps) {
    var counts = new int[steps];
    for (double value : sorted) {
      counts[(int) Math.min(steps - 1, value / max() * steps)]++;
    }
    return counts;
  }
}
