package dev.verdigris.discovery.bridge;

import java.util.Comparator;

/// A row of `bridge_gateways`, which that gateway writes to both clusters. Its regional node
/// may mark it as down.
///
/// @param id the gateway's actor in the global cluster; `node` is that of its regional node
/// @param round rises with each change of the row, and when another gateway's has risen
public record GatewayRow(
    String id,
    String name,
    String region,
    String node,
    GatewayState state,
    BridgeDescriptions bridges,
    long regionalNodes,
    long globalNodes,
    long created,
    long round) {
  static final Comparator<GatewayRow> OLDEST_FIRST =
      Comparator.comparingLong(GatewayRow::created).thenComparing(GatewayRow::id);

  /// @param r the values in the order of the components
  public static GatewayRow of(Row r) {
    return new GatewayRow(
        r.text(0),
        r.text(1),
        r.text(2),
        r.text(3),
        GatewayState.of(r.text(4)),
        BridgeDescriptions.parse(r.text(5)),
        r.number(6),
        r.number(7),
        r.number(8),
        r.number(9));
  }

  GatewayRow with(GatewayState nextState, long nextRound) {
    return new GatewayRow(
        id, name, region, node, nextState, bridges, regionalNodes, globalNodes, created, nextRound);
  }

  public boolean isOlderThan(GatewayRow other) {
    return OLDEST_FIRST.compare(this, other) < 0;
  }

  boolean isActive() {
    return state == GatewayState.ACTIVE;
  }

  public boolean isRejected() {
    return state == GatewayState.CONFLICT;
  }

  /// Returns whether a bridge in `bridgeState` writes a table that starts with `prefix`.
  boolean hasBridge(BridgeState bridgeState, String prefix) {
    return bridges.all().stream()
        .anyMatch(each -> each.state() == bridgeState && each.writes().startsWith(prefix));
  }
}
