package dev.verdigris.bench.cluster;

import java.time.Duration;
import java.util.List;

/// Selects the cluster scenarios and their size.
///
/// @param scenarios the names to run, or empty for all
/// @param scale a positive factor for the warm-up, duration, transactions, rows and the node count
///     of large clusters; the goals apply at 1, and other values are for quick checks
/// @param network the emulated network between the nodes
public record ClusterSettings(List<String> scenarios, double scale, NetworkSettings network) {
  private static final int NODES_MIN = 4;

  public ClusterSettings {
    scenarios = List.copyOf(scenarios);
    if (!(scale > 0)) {
      throw new IllegalArgumentException("the scale must be positive, but is " + scale);
    }
    for (String wanted : scenarios) {
      if (!ClusterBench.names().contains(wanted)) {
        throw new IllegalArgumentException(
            "unknown scenario "
                + wanted
                + "; choose from "
                + String.join(", ", ClusterBench.names()));
      }
    }
  }

  Duration time(Duration full) {
    return Duration.ofMillis(Math.max(1, Math.round(full.toMillis() * scale)));
  }

  int count(int full) {
    return (int) Math.max(1, Math.round(full * scale));
  }

  /// Returns the scaled node count of a large cluster, which never exceeds `full`.
  int nodes(int full) {
    return Math.clamp(count(full), Math.min(full, NODES_MIN), full);
  }

  boolean isSelected(String name) {
    return scenarios.isEmpty() || scenarios.contains(name);
  }
}
