package dev.verdigris.bench.discovery;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One line of the report, with a value for each round.
///
/// @param baseline the values to compare with; empty if there are none
record Row(String name, List<Double> values, List<Double> baseline, @Nullable Target target) {
  /// A bound for the median of the values or of the per-round ratios.
  record Target(boolean isRatio, boolean isMinimum, double bound) {
    static Target ratioAtLeast(double bound) {
      return new Target(true, true, bound);
    }

    static Target ratioAtMost(double bound) {
      return new Target(true, false, bound);
    }

    static Target valueAtMost(double bound) {
      return new Target(false, false, bound);
    }

    String text() {
      return (isRatio ? "ratio " : "") + (isMinimum ? ">= " : "<= ") + format(bound);
    }
  }

  /// Returns each round's value divided by its baseline.
  List<Double> ratios() {
    return IntStream.range(0, baseline.size())
        .mapToObj(round -> values.get(round) / baseline.get(round))
        .toList();
  }

  /// Returns whether the row has a target that it does not meet.
  boolean isMissed() {
    if (target == null) {
      return false;
    }
    double median = median(target.isRatio() ? ratios() : values);
    return !(target.isMinimum() ? median >= target.bound() : median <= target.bound());
  }

  /// Formats the median, followed by the range if there are several rounds.
  static String summary(List<Double> rounds) {
    if (rounds.size() < 2) {
      return rounds.isEmpty() ? "" : format(rounds.getFirst());
    }
    return "%s (%s-%s)"
        .formatted(
            format(median(rounds)),
            format(Collections.min(rounds)),
            format(Collections.max(rounds)));
  }

  private static double median(List<Double> rounds) {
    List<Double> sorted = rounds.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  private static String format(double value) {
    int decimals = value >= 100 || value == Math.rint(value) ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }
}
