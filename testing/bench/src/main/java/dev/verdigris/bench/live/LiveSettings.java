package dev.verdigris.bench.live;

import java.util.List;

/// Selects the live query scenarios and their size.
///
/// @param scenarios the names to run, or empty for all
/// @param scale a positive factor for rows, queries and transactions; the goals apply at 1, and
///     other values are for quick checks
public record LiveSettings(List<String> scenarios, double scale) {
  public LiveSettings {
    scenarios = List.copyOf(scenarios);
    if (!(scale > 0)) {
      throw new IllegalArgumentException("the scale must be positive, but is " + scale);
    }
    for (String wanted : scenarios) {
      if (!LiveBench.names().contains(wanted)) {
        throw new IllegalArgumentException(
            "unknown scenario " + wanted + "; choose from " + String.join(", ", LiveBench.names()));
      }
    }
  }

  int count(int full) {
    return (int) Math.max(1, Math.round(full * scale));
  }

  boolean isSelected(String name) {
    return scenarios.isEmpty() || scenarios.contains(name);
  }
}
