package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Rounds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// One row of the report: a metric's value for each product in each round.
///
/// Products are compared within a round because the machine's speed varies between rounds.
final class ResultRow {
  private final Metric metric;
  private final Map<String, List<Double>> rounds = new LinkedHashMap<>();

  ResultRow(Metric metric) {
    this.metric = metric;
  }

  Metric metric() {
    return metric;
  }

  /// Records a product's value for the next round.
  void add(String product, double value) {
    rounds.computeIfAbsent(product, _ -> new ArrayList<>()).add(value);
  }

  List<Double> rounds(String product) {
    return List.copyOf(rounds.getOrDefault(product, List.of()));
  }

  /// Returns the median, or NaN if the product has no result.
  double value(String product) {
    return median(rounds(product));
  }

  /// Returns how many times better `product` is than `other`, as the median of the per-round
  /// ratios.
  double ratio(String product, String other) {
    List<Double> productValues = rounds(product);
    List<Double> otherValues = rounds(other);
    var ratios = new ArrayList<Double>();
    for (int i = 0; i < Math.min(productValues.size(), otherValues.size()); i++) {
      ratios.add(metric.ratio(productValues.get(i), otherValues.get(i)));
    }
    return median(ratios);
  }

  /// Returns the product's rank, which is 1 if no other product is better.
  int rank(String product) {
    return 1 + (int) rounds.keySet().stream().filter(other -> ratio(product, other) < 1).count();
  }

  /// Returns the number of products that have a result.
  int rankedCount() {
    return (int) rounds.keySet().stream().filter(each -> !Double.isNaN(value(each))).count();
  }

  private static double median(List<Double> values) {
    return values.isEmpty() || values.contains(Double.NaN) ? Double.NaN : Rounds.median(values);
  }
}
