package dev.verdigris.bench.harness;

import java.time.Duration;

/// The size of a benchmark relative to the size at which its goals apply.
public record Scale(double factor) {
  public Scale {
    if (!(factor > 0)) {
      throw new IllegalArgumentException("the scale must be positive, but is " + factor);
    }
  }

  /// Returns `full` multiplied by the factor, but at least 1.
  public int of(int full) {
    return (int) Math.max(1, Math.round(full * factor));
  }

  /// Returns `full` multiplied by the factor, but at least 1 ms.
  public Duration of(Duration full) {
    return Duration.ofMillis(Math.max(1, Math.round(full.toMillis() * factor)));
  }
}
