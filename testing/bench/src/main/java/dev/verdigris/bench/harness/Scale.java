package dev.verdigris.bench.harness;

/// The size of the benchmarks relative to the size at which the goals apply.
public record Scale(double factor) {
  /// Returns `full` multiplied by the factor, but at least 1.
  public int of(int full) {
    return (int) Math.max(1, Math.round(full * factor));
  }
}
