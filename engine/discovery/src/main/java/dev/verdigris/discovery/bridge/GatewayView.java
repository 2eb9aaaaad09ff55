package dev.verdigris.discovery.bridge;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// What an active gateway knows about the others.
///
/// @param term changes whenever the gateway may have missed changes
/// @param earlier the active gateways of this region that are older than this one, oldest first
/// @param all the gateways of all regions
public record GatewayView(
    long term,
    long createdNanos,
    GatewayRow self,
    List<GatewayRow> earlier,
    Collection<GatewayRow> all) {
  /// Returns how many earlier gateways run the bridge that `writes` a table.
  ///
  /// @throws IllegalStateException if the first of them has another definition of it
  public int rank(String writes, String definition) {
    int rank = 0;
    for (GatewayRow other : earlier) {
      for (Map<?, ?> bridge : other.bridges(status -> !status.equals("failing")).toList()) {
        if (writes.equals(bridge.get("writes"))
            && rank++ == 0
            && !definition.equals(bridge.get("definition"))) {
          String table = writes.substring(writes.indexOf(':') + 1);
          throw new IllegalStateException(
              "the gateway " + other.name() + " fills " + table + " from another query");
        }
      }
    }
    return rank;
  }

  Set<String> regions() {
    return all.stream().map(GatewayRow::region).collect(Collectors.toSet());
  }
}
