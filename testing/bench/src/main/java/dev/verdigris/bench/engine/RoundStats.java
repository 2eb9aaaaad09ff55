package dev.verdigris.bench.engine;

import java.util.Collection;

/// The median, minimum and maximum over several rounds. For an even count, the median is the higher
/// of the two middle values.
record RoundStats(double median, double min, double max) {
  static RoundStats of(Collection<? extends Number> rounds) {
    double[] sorted = rounds.stream().mapToDouble(Number::doubleValue).sorted().toArray();
    return new RoundStats(sorted[sorted.length / 2], sorted[0], sorted[sorted.length - 1]);
  }
}
