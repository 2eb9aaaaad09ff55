package dev.verdigris.discovery.bridge;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The gateways that one poll has found in the two clusters. This gateway's *siblings* are the other
/// gateways of its region that may be running.
final class GatewayRoster {
  private final String selfId;
  private final Map<String, GatewayRow> regional;
  private final Map<String, GatewayRow> global;
  private final Set<String> live;
  private final long overdueRound;
  private final List<GatewayRow> siblings = new ArrayList<>();

  /// @param regional the rows of the regional cluster by ID, like `global`
  /// @param live the other gateways that are up in the global cluster
  /// @param overdueRound see [Rounds#updateOverdue]
  GatewayRoster(
      String selfId,
      Map<String, GatewayRow> regional,
      Map<String, GatewayRow> global,
      Set<String> live,
      long overdueRound) {
    this.selfId = selfId;
    this.regional = regional;
    this.global = global;
    this.live = live;
    this.overdueRound = overdueRound;
    for (GatewayRow inRegion : regional.values()) {
      GatewayRow inGlobal = global.getOrDefault(inRegion.id(), inRegion);
      GatewayRow newer = inGlobal.round() > inRegion.round() ? inGlobal : inRegion;
      if (!newer.id().equals(selfId) && !isDead(newer)) {
        siblings.add(newer);
      }
    }
    siblings.sort(GatewayRow.OLDEST_FIRST);
  }

  /// Returns the newer row of each sibling, oldest gateway first.
  List<GatewayRow> siblings() {
    return siblings;
  }

  List<GatewayRow> activeSiblings() {
    return siblings.stream().filter(GatewayRow::isActive).toList();
  }

  Collection<GatewayRow> regionalRows() {
    return regional.values();
  }

  Collection<GatewayRow> globalRows() {
    return global.values();
  }

  /// Returns the gateways of all regions, with this one's new row.
  List<GatewayRow> globalRowsWith(GatewayRow self) {
    var rows = new LinkedHashMap<>(global);
    rows.put(selfId, self);
    return List.copyOf(rows.values());
  }

  @Nullable GatewayRow ownRegionalRow() {
    return regional.get(selfId);
  }

  @Nullable GatewayRow ownGlobalRow() {
    return global.get(selfId);
  }

  boolean isInThisCluster(GatewayRow gateway) {
    return regional.containsKey(gateway.id());
  }

  /// Returns the highest round of this region's gateways.
  long highestRound() {
    return Stream.concat(regional.values().stream(), siblings.stream())
        .mapToLong(GatewayRow::round)
        .max()
        .orElse(0);
  }

  /// Returns whether every active sibling has answered a round through both clusters.
  boolean isAnswered(long round) {
    return activeSiblings().stream()
        .allMatch(each -> hasAnswered(regional, each, round) && hasAnswered(global, each, round));
  }

  private static boolean hasAnswered(Map<String, GatewayRow> rows, GatewayRow sibling, long round) {
    GatewayRow row = rows.get(sibling.id());
    return row != null && row.round() >= round;
  }

  /// Returns the dead gateways that an operator has removed, and the earlier actors of the gateway
  /// `selfName`.
  List<GatewayRow> obsoleteRows(String selfName) {
    return regional.values().stream()
        .filter(row -> !row.id().equals(selfId) && isDead(row))
        .filter(row -> !global.containsKey(row.id()) || row.name().equals(selfName))
        .toList();
  }

  private boolean isDead(GatewayRow row) {
    return !live.contains(row.id()) && row.round() < overdueRound;
  }
}
