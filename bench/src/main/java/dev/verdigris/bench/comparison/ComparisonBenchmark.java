package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.util.List;

/// A workload that every product runs in turn.
interface ComparisonBenchmark {
  /// Returns the name that `--only` accepts.
  String name();

  /// Returns the metrics that the benchmark reports, in order.
  List<Metric> metrics();

  /// Returns how many of the metrics [#run] reports.
  default int runMetricCount() {
    return metrics().size();
  }

  /// Returns whether the benchmark runs only one round, because it is slow or changes what it
  /// measures.
  default boolean isSingleRound() {
    return false;
  }

  /// Returns whether the nodes must be warmed up first.
  default boolean needsWarmNodes() {
    return true;
  }

  /// Runs the workload on one cluster.
  ///
  /// @param group an unused row group
  /// @return a value for each metric except those of [#measureAfterRound]; NaN if the product does
  ///     not support the workload
  double[] run(Deployment cluster, int group) throws IOException, InterruptedException;

  /// Measures the remaining metrics after all products have run.
  ///
  /// @param endNanos when this cluster's run ended
  /// @return the values of the last metrics
  default double[] measureAfterRound(Deployment cluster, long endNanos)
      throws InterruptedException {
    return new double[0];
  }
}
