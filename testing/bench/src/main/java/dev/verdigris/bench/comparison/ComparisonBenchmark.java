package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.util.List;

/// Something that all products are made to do, in turns.
interface ComparisonBenchmark {
  /// By which it is chosen.
  String name();

  /// What comes out, in order.
  List<Measure> measures();

  /// How many of them [#turn] has.
  default int turnMeasures() {
    return measures().size();
  }

  /// Whether one round is all: it takes long, or changes what it measures.
  default boolean isOnce() {
    return false;
  }

  /// Whether it is about nodes that have run for a while.
  default boolean isOfWarmNodes() {
    return true;
  }

  /// Has a cluster do it.
  ///
  /// @param group of rows that nobody else has used
  /// @return a value for each measure but those of [#afterwards]; NaN if the product cannot do it
  double[] turn(Cluster cluster, int group) throws IOException, InterruptedException;

  /// Measures what is left once all have had their turn.
  ///
  /// @param endNanos when the turn of this one ended
  /// @return the values of the last measures
  default double[] afterwards(Cluster cluster, long endNanos) throws InterruptedException {
    return new double[0];
  }
}
