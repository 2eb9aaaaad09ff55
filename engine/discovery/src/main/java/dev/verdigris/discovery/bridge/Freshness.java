package dev.verdigris.discovery.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Maintains `bridge_regions`, which changes only when a region's state or distance does.
public final class Freshness {
  /// The tables of service discovery that bridges write, after the colon in `REGION:TABLE`.
  private static final String DISCOVERY_TABLES = ":discovery_remote_";

  /// How long a new region may wait for its first export. One without service discovery never has one.
  private static final Duration EXPORT_WAIT_MAX = Duration.ofMinutes(2);

  private Freshness() {}

  /// Returns whether a status means that the region's changes of health do not arrive.
  public static boolean isSilent(String status) {
    return RegionStatus.of(status).isSilent();
  }

  /// @param live see [Coordinator.Observation]
  static void write(
      GatewayTables regional,
      List<Row> rows,
      GatewayRow self,
      List<GatewayRow> all,
      Map<String, List<Duration>> live,
      long unixMillis) {
    var previous = new TreeMap<String, Row>();
    rows.forEach(row -> previous.put(row.text(0), row));
    var reachable = new TreeMap<String, List<GatewayRow>>();
    for (GatewayRow row : all.stream().filter(each -> !each.isRejected()).toList()) {
      List<GatewayRow> gateways = reachable.computeIfAbsent(row.region(), _ -> new ArrayList<>());
      if (row.equals(self) || live.containsKey(row.id())) {
        gateways.add(row);
      }
    }
    boolean isImporting =
        !copying(reachable.getOrDefault(self.region(), List.of()), self.region()).isEmpty();
    reachable.forEach((region, gateways) -> {
      Row old = previous.remove(region);
      boolean mayWait =
          old == null
              || (isSilent(old.text(1)) && unixMillis - old.number(2) < EXPORT_WAIT_MAX.toMillis());
      RegionStatus status =
          status(mayWait && isStarting(gateways) ? List.of() : gateways, !gateways.isEmpty());
      status = isImporting || status.isSilent() ? status : RegionStatus.UNKNOWN;
      String label = status.toString();
      Long rtt =
          gateways.stream()
              .flatMap(row -> live.getOrDefault(row.id(), List.of()).stream())
              .map(Duration::toMillis)
              .min(Long::compare)
              .orElse(null);
      rtt = region.equals(self.region()) ? Long.valueOf(0) : rtt;
      if (old == null) {
        regional.putRegion(region, label, false, rtt);
      } else if (!old.text(1).equals(label)) {
        regional.putRegion(region, label, isSilent(old.text(1)) && status.isSilent(), rtt);
      } else if (rtt != null
          && (old.values().get(3) == null
              || Math.abs(rtt - old.number(3)) > Math.max(5, rtt / 5))) {
        regional.putRegion(region, label, true, rtt);
      }
    });
    previous.keySet().forEach(regional::deleteRegion);
  }

  /// Returns whether no gateway has exported the region's services yet. A region that became current
  /// before that would have none, and lookups would take that for certain.
  private static boolean isStarting(List<GatewayRow> gateways) {
    return copying(gateways, "").stream()
        .allMatch(row -> row.hasBridge(BridgeState.STARTING, DISCOVERY_TABLES));
  }

  /// Returns the best status that one of a region's gateways supports.
  private static RegionStatus status(List<GatewayRow> gateways, boolean isReachable) {
    RegionStatus best = isReachable ? RegionStatus.STALE : RegionStatus.UNREACHABLE;
    for (GatewayRow gateway : copying(gateways, "")) {
      boolean isHeld =
          gateway.bridges().all().stream()
              .anyMatch(each -> each.writes().startsWith(":") && !each.reason().isEmpty());
      best = isHeld && best != RegionStatus.CURRENT ? RegionStatus.HELD : RegionStatus.CURRENT;
    }
    return best;
  }

  /// Returns the active gateways in which no bridge of service discovery fails to write a cluster.
  ///
  /// @param target a region, or empty for the global cluster
  private static List<GatewayRow> copying(List<GatewayRow> gateways, String target) {
    return gateways.stream()
        .filter(GatewayRow::isActive)
        .filter(row -> !row.hasBridge(BridgeState.FAILING, target + DISCOVERY_TABLES))
        .toList();
  }
}
