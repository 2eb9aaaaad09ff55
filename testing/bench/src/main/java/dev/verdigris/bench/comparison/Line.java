package dev.verdigris.bench.comparison;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One line of the table: what came out for each product, round by round.
///
/// Products are compared within a round, as the machine's speed changes from one to the next.
final class Line {
  private final Measure measure;
  private final Map<String, List<Double>> rounds = new LinkedHashMap<>();

  Line(Measure measure) {
    this.measure = measure;
  }

  Measure measure() {
    return measure;
  }

  /// Takes what came out in the next round.
  void add(String product, double value) {
    rounds.computeIfAbsent(product, _ -> new ArrayList<>()).add(value);
  }

  List<Double> rounds(String product) {
    return List.copyOf(rounds.getOrDefault(product, List.of()));
  }

  /// The median; NaN if the product cannot do it.
  double value(String product) {
    return median(rounds(product));
  }

  /// How many times as good `product` is as `other`: the median of the rounds' own ratios.
  double ratio(String product, String other) {
    List<Double> ours = rounds(product);
    List<Double> theirs = rounds(other);
    var ratios = new ArrayList<Double>();
    for (int i = 0; i < Math.min(ours.size(), theirs.size()); i++) {
      ratios.add(measure.ratio(ours.get(i), theirs.get(i)));
    }
    return median(ratios);
  }

  /// 1 if no other is better.
  int place(String product) {
    return 1 + (int) rounds.keySet().stream().filter(other -> ratio(product, other) < 1).count();
  }

  /// How many products can do it.
  int places() {
    return (int) rounds.keySet().stream().filter(each -> !Double.isNaN(value(each))).count();
  }

  private static double median(List<Double> values) {
    if (values.isEmpty() || values.contains(Double.NaN)) {
      return Double.NaN;
    }
    List<Double> sorted = values.stream().sorted().toList();
    int half = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(half)
        : (sorted.get(half - 1) + sorted.get(half)) / 2;
  }
}
