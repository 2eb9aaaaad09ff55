package dev.verdigris.bench.harness;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Statistics of a measurement that has one value for each round.
public final class Rounds {
  private Rounds() {}

  /// Divides each round's value by its baseline. The machine's speed varies between rounds, so
  /// these ratios are more stable than the ratio of two medians.
  public static List<Double> ratios(List<Double> values, List<Double> baseline) {
    return IntStream.range(0, baseline.size())
        .mapToObj(round -> values.get(round) / baseline.get(round))
        .toList();
  }

  public static double median(List<Double> rounds) {
    List<Double> sorted = rounds.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  /// Formats the median, followed by the range if there are several rounds.
  public static String summary(List<Double> rounds) {
    if (rounds.size() < 2) {
      return rounds.isEmpty() ? "" : format(rounds.getFirst());
    }
    return "%s (%s-%s)"
        .formatted(
            format(median(rounds)),
            format(Collections.min(rounds)),
            format(Collections.max(rounds)));
  }

  /// Formats a value with fewer decimals the larger it is.
  public static String format(double value) {
    int decimals = value >= 100 || value == Math.rint(value) ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + decimals + "f", value);
  }
}
