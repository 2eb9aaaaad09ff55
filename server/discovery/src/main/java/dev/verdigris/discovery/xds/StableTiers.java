package dev.verdigris.discovery.xds;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.LatencyTiers;
import java.util.HashMap;
import java.util.Map;

/// The latency tiers of nodes, with hysteresis: a round-trip time near a boundary must not move
/// traffic back and forth. Not thread-safe.
final class StableTiers {
  private final Catalog catalog;
  private final Map<String, Integer> tiers = new HashMap<>();

  StableTiers(Catalog catalog) {
    this.catalog = catalog;
  }

  int of(String node) {
    return tiers.computeIfAbsent(node, _ -> LatencyTiers.of(catalog, node));
  }

  /// Moves the nodes whose round-trip time is about 25 % outside their tier.
  ///
  /// @return whether any node has moved
  boolean update() {
    tiers.keySet().removeIf(node -> catalog.node(node) == null);
    boolean hasChanged = false;
    for (Map.Entry<String, Integer> entry : tiers.entrySet()) {
      int current = LatencyTiers.of(catalog, entry.getKey());
      if (current != entry.getValue() && !isNear(entry.getKey(), entry.getValue())) {
        entry.setValue(current);
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  private boolean isNear(String node, int tier) {
    long nanos = catalog.roundTripNanos(node);
    return nanos != Catalog.UNKNOWN_ROUND_TRIP && LatencyTiers.isNear(nanos, tier);
  }
}
