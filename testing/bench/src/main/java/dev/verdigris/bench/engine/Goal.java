package dev.verdigris.bench.engine;

import org.jspecify.annotations.Nullable;

/// The performance target of a benchmark.
///
/// @param ratioMax the maximum ratio of replicated to plain cost, or null for none
/// @param rateMin the minimum number of replicated operations per CPU second, or null for none
record Goal(@Nullable Double ratioMax, @Nullable Double rateMin) {
  static final Goal NONE = new Goal(null, null);

  static Goal ratio(double max) {
    return new Goal(max, null);
  }

  static Goal rate(double min) {
    return new Goal(null, min);
  }

  static Goal ratioAndRate(double ratioMax, double rateMin) {
    return new Goal(ratioMax, rateMin);
  }

  /// Returns whether the goal is met, or null if there is no goal.
  ///
  /// @param ratio null if the benchmark has no plain variant
  @Nullable Boolean isMet(@Nullable Double ratio, double rate) {
    if (ratioMax == null && rateMin == null) {
      return null;
    }
    boolean ratioMet = ratioMax == null || ratio != null && ratio <= ratioMax;
    return ratioMet && (rateMin == null || rate >= rateMin);
  }
}
