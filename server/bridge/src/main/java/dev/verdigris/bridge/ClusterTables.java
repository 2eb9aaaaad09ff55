package dev.verdigris.bridge;

import dev.verdigris.client.Statement;
import dev.verdigris.component.RegionTables;
import dev.verdigris.discovery.bridge.GatewayRow;
import dev.verdigris.discovery.bridge.GatewayTables;
import dev.verdigris.discovery.bridge.Row;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The statements on the gateways' tables in one cluster.
final class ClusterTables implements GatewayTables {
  private static final String COLUMNS =
      "id, name, region, node, state, bridges, regional_nodes, global_nodes, created, round";

  private final Cluster cluster;

  ClusterTables(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public Map<String, GatewayRow> gateways() {
    return cluster.query(Statement.of("SELECT " + COLUMNS + " FROM bridge_gateways")).stream()
        .map(GatewayRow::of)
        .collect(Collectors.toMap(GatewayRow::id, row -> row));
  }

  @Override
  public void put(GatewayRow gateway) {
    String values = "(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)";
    String row = "(" + COLUMNS + ")";
    cluster.execute(
        "INSERT INTO bridge_gateways %s VALUES %s ON CONFLICT DO UPDATE SET %1$s = %2$s"
            .formatted(row, values),
        gateway.id(),
        gateway.name(),
        gateway.region(),
        gateway.node(),
        gateway.state().toString(),
        gateway.bridges().toString(),
        gateway.regionalNodes(),
        gateway.globalNodes(),
        gateway.created(),
        gateway.round());
  }

  @Override
  public void deleteGateway(String id) {
    cluster.execute("DELETE FROM bridge_gateways WHERE id = ?", id);
  }

  @Override
  public void deleteRetiredRegions() {
    String where = " WHERE region NOT IN (SELECT region FROM bridge_gateways)";
    cluster.transact(
        Stream.of("bridge_breakers", RegionTables.REMOTE_SERVICES, RegionTables.REMOTE_DETAILS)
            .map(table -> Statement.of("DELETE FROM " + table + where))
            .toList());
  }

  @Override
  public List<Row> regions() {
    return cluster.query(Statement.of("SELECT region, status, since, rtt_ms FROM bridge_regions"));
  }

  @Override
  public void putRegion(
      String region, String status, boolean keepsSince, @Nullable Long rttMillis) {
    cluster.execute(
        "INSERT INTO bridge_regions (region, status, since, rtt_ms) VALUES (?1, ?2, ?3, ?4)"
            + " ON CONFLICT DO UPDATE SET status = ?2, since = iif(?5, since, ?3),"
            + " rtt_ms = coalesce(?4, rtt_ms)",
        region,
        status,
        System.currentTimeMillis(),
        rttMillis,
        keepsSince ? 1 : 0);
  }

  @Override
  public void deleteRegion(String region) {
    cluster.execute("DELETE FROM bridge_regions WHERE region = ?", region);
  }
}
