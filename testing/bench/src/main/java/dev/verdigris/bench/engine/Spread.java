package dev.verdigris.bench.engine;

import java.util.Collection;

/// The numbers of several rounds: their median, of two middle ones the higher, and the outermost.
record Spread(double median, double min, double max) {
  static Spread of(Collection<? extends Number> rounds) {
    double[] sorted = rounds.stream().mapToDouble(Number::doubleValue).sorted().toArray();
    return new Spread(sorted[sorted.length / 2], sorted[0], sorted[sorted.length - 1]);
  }
}
