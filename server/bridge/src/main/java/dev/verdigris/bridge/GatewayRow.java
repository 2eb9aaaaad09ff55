package dev.verdigris.bridge;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.client.Statement;
import dev.verdigris.jsontree.JsonTree;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A row of `bridge_gateways`, which that gateway writes to both clusters. Its regional node's
/// [GatewayMonitor] may mark it as down.
///
/// @param id the gateway's actor in the global cluster; `node` is that of its regional node
/// @param bridges a JSON object that describes each bridge by name
/// @param round rises with each change of the row, and when another gateway's has risen
record GatewayRow(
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
  private static final String COLUMNS =
      "id, name, region, node, state, bridges, regional_nodes, global_nodes, created, round";

  /// Returns a cluster's rows by ID.
  static Map<String, GatewayRow> readAll(Cluster cluster) {
    return cluster.query(Statement.of("SELECT " + COLUMNS + " FROM bridge_gateways")).stream()
        .map(GatewayRow::of)
        .collect(Collectors.toMap(GatewayRow::id, row -> row));
  }

  private static GatewayRow of(Row r) {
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

  void write(Cluster cluster) {
    String values = "(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)";
    String row = "(" + COLUMNS + ")";
    cluster.execute(
        "INSERT INTO bridge_gateways %s VALUES %s ON CONFLICT DO UPDATE SET %1$s = %2$s"
            .formatted(row, values),
        id,
        name,
        region,
        node,
        state,
        bridges,
        regionalNodes,
        globalNodes,
        created,
        round);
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
    Object all = JsonTree.parse(bridges.getBytes(StandardCharsets.UTF_8));
    return JsonFields.objects(new ArrayList<>(JsonFields.entries(all).values())).stream()
        .filter(each -> status.test(JsonFields.text(each, "status")));
  }
}
