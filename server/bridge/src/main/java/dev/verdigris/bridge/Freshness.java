package dev.verdigris.bridge;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.client.Statement;
import dev.verdigris.component.RegionTables;
import dev.verdigris.swim.MemberView;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Maintains `bridge_regions`, which changes only when a region's state or distance does.
final class Freshness {
  private Freshness() {}

  static List<Row> read(Cluster regional) {
    return regional.query(Statement.of("SELECT region, status, since, rtt_ms FROM bridge_regions"));
  }

  /// @param live the other live members of the global cluster, by actor
  static void write(
      Cluster regional,
      List<Row> rows,
      GatewayRow self,
      Collection<GatewayRow> all,
      Map<String, MemberView> live) {
    var previous = new HashMap<String, Row>();
    rows.forEach(row -> previous.put(row.text(0), row));
    Map<String, List<GatewayRow>> regions =
        all.stream()
            .filter(row -> !row.isRejected())
            .collect(Collectors.groupingBy(GatewayRow::region));
    regions.forEach(
        (region, gateways) -> {
          String status =
              status(
                  gateways.stream()
                      .filter(row -> row.equals(self) || live.containsKey(row.id()))
                      .toList());
          Long rtt =
              gateways.stream()
                  .flatMap(row -> Stream.ofNullable(live.get(row.id())))
                  .flatMap(member -> member.roundTrips().stream())
                  .map(Duration::toMillis)
                  .min(Long::compare)
                  .orElse(null);
          rtt = region.equals(self.region()) ? Long.valueOf(0) : rtt;
          Row old = previous.remove(region);
          if (old == null
              || !old.text(1).equals(status)
              || (rtt != null
                  && (old.values().get(3) == null
                      || Math.abs(rtt - old.number(3)) > Math.max(5, rtt / 5)))) {
            regional.execute(
                "INSERT INTO bridge_regions (region, status, since, rtt_ms) VALUES (?1, ?2, ?3, ?4)"
                    + " ON CONFLICT DO UPDATE SET status = ?2, since = iif(status = ?2, since, ?3),"
                    + " rtt_ms = coalesce(?4, rtt_ms)",
                region,
                status,
                System.currentTimeMillis(),
                rtt);
          }
        });
    previous
        .keySet()
        .forEach(gone -> regional.execute("DELETE FROM bridge_regions WHERE region = ?", gone));
  }

  /// Returns the best status that one of a region's reachable gateways supports.
  private static String status(List<GatewayRow> reachable) {
    String best = reachable.isEmpty() ? "unreachable" : "stale";
    for (GatewayRow gateway : reachable.stream().filter(GatewayRow::isActive).toList()) {
      if (gateway
          .bridges("failing"::equals)
          .noneMatch(each -> (":" + RegionTables.REMOTE_SERVICES).equals(each.get("writes")))) {
        boolean isHeld =
            gateway
                .bridges(_ -> true)
                .anyMatch(
                    each ->
                        JsonFields.text(each, "writes").startsWith(":")
                            && !"".equals(each.get("reason")));
        best = isHeld && !best.equals("current") ? "held" : "current";
      }
    }
    return best;
  }
}
