package dev.verdigris.bench.live;

import java.util.List;

/// Which scenarios, and how large.
///
/// @param scenarios names; all if empty
/// @param scale the factor on rows, queries and transactions, above 0; the goals are meant for 1,
///     other sizes are for quick looks
public record LiveSettings(List<String> scenarios, double scale) {
  public LiveSettings {
    scenarios = List.copyOf(scenarios);
    if (!(scale > 0)) {
      throw new IllegalArgumentException("a scale of " + scale);
    }
    for (String wanted : scenarios) {
      if (!LiveBench.names().contains(wanted)) {
        throw new IllegalArgumentException(
            "no scenario " + wanted + "; there are " + String.join(", ", LiveBench.names()));
      }
    }
  }

  int count(int full) {
    return (int) Math.max(1, Math.round(full * scale));
  }

  boolean wants(String name) {
    return scenarios.isEmpty() || scenarios.contains(name);
  }
}
