package dev.verdigris.bench.scenario;

import org.jspecify.annotations.Nullable;

/// One number that was measured.
///
/// @param max what it shall not be above; null if there is no such goal
public record Figure(String name, double value, String unit, @Nullable Double max) {
  public static Figure of(String name, double value, String unit) {
    return new Figure(name, value, unit, null);
  }

  /// Null if there is no goal.
  public @Nullable Boolean isMet() {
    return max == null ? null : value <= max;
  }
}
