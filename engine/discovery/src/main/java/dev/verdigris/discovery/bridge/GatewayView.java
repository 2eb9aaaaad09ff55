package dev.verdigris.discovery.bridge;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /// Returns the bridges with which a bridge of this gateway must not form a cycle. They include
  /// this gateway's failing ones, because those retry together. A running bridge yields only to the
  /// running bridges of older gateways, so that one of two gateways that started together stops.
  public Stream<Map<?, ?>> bridgesWithPrecedence(boolean isRunning) {
    var ignored = isRunning ? Set.of("failing", "starting") : Set.of("failing");
    return all.stream()
        .filter(each -> !each.isRejected())
        .filter(each -> !isRunning || GatewayRow.OLDEST_FIRST.compare(each, self) <= 0)
        .flatMap(each -> each.bridges(status -> each.equals(self) || !ignored.contains(status)));
  }

  Set<String> regions() {
    return all.stream().map(GatewayRow::region).collect(Collectors.toSet());
  }
}
