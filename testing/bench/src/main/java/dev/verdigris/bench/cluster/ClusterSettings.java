package dev.verdigris.bench.cluster;

import java.time.Duration;
import java.util.List;

/// Which scenarios, and how large.
///
/// @param scenarios names; all if empty
/// @param scale the factor on warm-up, time, transactions, rows and the nodes of large clusters,
///     above 0; the goals are meant for 1, other sizes are for quick looks
/// @param wire what stands between the nodes
public record ClusterSettings(List<String> scenarios, double scale, WireSettings wire) {
  private static final int NODES_MIN = 4;

  public ClusterSettings {
    scenarios = List.copyOf(scenarios);
    if (!(scale > 0)) {
      throw new IllegalArgumentException("a scale of " + scale);
    }
    for (String wanted : scenarios) {
      if (!ClusterBench.names().contains(wanted)) {
        throw new IllegalArgumentException(
            "no scenario " + wanted + "; there are " + String.join(", ", ClusterBench.names()));
      }
    }
  }

  Duration time(Duration full) {
    return Duration.ofMillis(Math.max(1, Math.round(full.toMillis() * scale)));
  }

  int count(int full) {
    return (int) Math.max(1, Math.round(full * scale));
  }

  /// Of a large cluster; it never gets larger than that.
  int nodes(int full) {
    return Math.clamp(count(full), Math.min(full, NODES_MIN), full);
  }

  boolean wants(String name) {
    return scenarios.isEmpty() || scenarios.contains(name);
  }
}
