package dev.verdigris.discovery.bridge;

import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A row of `bridge_gateways`, which that gateway writes to both clusters. Its regional node
/// may mark it as down.
///
/// @param id the gateway's actor in the global cluster; `node` is that of its regional node
/// @param bridges a JSON object that describes each bridge by name
/// @param round rises with each change of the row, and when another gateway's has risen
public record GatewayRow(
    String id,
    String name,
    String region,
    String node,
    String state,
    String bridges,
    long regionalNodes,
    long globalNodes,
    long created,
    long round) {
  static final Comparator<GatewayRow> OLDEST_FIRST =
      Comparator.comparingLong(GatewayRow::created).thenComparing(GatewayRow::id);
  static final Comparator<GatewayRow> BY_ROUND = Comparator.comparingLong(GatewayRow::round);

  /// @param r the values in the order of the components
  public static GatewayRow of(Row r) {
    return new GatewayRow(
        r.text(0),
        r.text(1),
        r.text(2),
        r.text(3),
        r.text(4),
        r.text(5),
        r.number(6),
        r.number(7),
        r.number(8),
        r.number(9));
  }

  GatewayRow with(String nextState, long nextRound) {
    return new GatewayRow(
        id, name, region, node, nextState, bridges, regionalNodes, globalNodes, created, nextRound);
  }

  boolean isActive() {
    return state.equals("active");
  }

  boolean isRejected() {
    return state.equals("conflict");
  }

  /// Returns the descriptions of the bridges whose status matches.
  Stream<Map<?, ?>> bridges(Predicate<String> status) {
    var found = new ArrayList<Map<?, ?>>();
    try {
      if (Json.parse(bridges) instanceof Map<?, ?> all) {
        for (Object each : all.values()) {
          if (each instanceof Map<?, ?> bridge
              && status.test(String.valueOf(bridge.get("status")))) {
            found.add(bridge);
          }
        }
      }
    } catch (InvalidDefinitionException _) {
      // A client has overwritten the row, and its gateway will restore it.
    }
    return found.stream();
  }
}
