package dev.verdigris.discovery.bridge;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// What an active gateway knows about the others.
///
/// @param term changes whenever the gateway may have missed changes
/// @param earlier the active gateways of this region that are older than this one, oldest first
/// @param all the gateways of all regions, including this one
public record GatewayView(
    long term, long createdNanos, GatewayRow self, List<GatewayRow> earlier, List<GatewayRow> all) {
  /// Returns how many earlier gateways run the bridge that `writes` a table.
  ///
  /// @throws IllegalStateException if the first of them has another definition of it
  public int rank(String writes, String definition) {
    int rank = 0;
    for (GatewayRow other : earlier) {
      for (BridgeDescription bridge : other.bridges().all()) {
        if (bridge.state() == BridgeState.FAILING || !bridge.writes().equals(writes)) {
          continue;
        }
        if (rank == 0 && !bridge.definition().equals(definition)) {
          String table = writes.substring(writes.indexOf(':') + 1);
          throw new IllegalStateException(
              "the gateway " + other.name() + " fills " + table + " from another query");
        }
        rank++;
      }
    }
    return rank;
  }

  Set<String> regions() {
    return all.stream().map(GatewayRow::region).collect(Collectors.toSet());
  }
}
