package dev.verdigris.bench.harness;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One measured value.
///
/// @param max the goal that the value should not exceed, or null for none
public record Measurement(String name, double value, String unit, @Nullable Double max) {
  public static Measurement of(String name, double value, String unit) {
    return new Measurement(name, value, unit, null);
  }

  /// Returns whether the goal is met, or null if there is no goal.
  public @Nullable Boolean isMet() {
    return max == null ? null : value <= max;
  }

  Map<String, Object> toJson() {
    return Json.object("name", name, "value", value, "unit", unit, "goal_max", max, "met", isMet());
  }
}
