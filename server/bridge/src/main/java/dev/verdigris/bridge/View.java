package dev.verdigris.bridge;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What an active gateway knows about the others.
///
/// @param term changes whenever the gateway may have missed changes
/// @param earlier the active gateways of this region that are older than this one, oldest first
/// @param all the gateways of all regions
record View(
    long term,
    long createdNanos,
    Cluster regional,
    Cluster global,
    GatewayRow self,
    List<GatewayRow> earlier,
    Collection<GatewayRow> all) {
  /// Returns what other gateways and the console need to know about a bridge.
  static Map<String, Object> describe(Query query, String region, Bridge.Status status) {
    return new TreeMap<>(
        Map.of(
            "status", status.state(),
            "reason", status.reason(),
            "definition", definition(query),
            "reads", query.reads(region),
            "writes", query.writes(region)));
  }

  private static String definition(Query query) {
    return Integer.toHexString(Objects.hash(query.name(), query.sql()));
  }

  /// Returns how many earlier gateways run a bridge.
  ///
  /// @throws IllegalStateException if the first of them fills its table from another query
  int rank(Query query) {
    int rank = 0;
    for (GatewayRow other : earlier) {
      for (Map<?, ?> bridge : other.bridges(status -> !status.equals("failing")).toList()) {
        if (query.writes(self.region()).equals(bridge.get("writes"))
            && rank++ == 0
            && !definition(query).equals(bridge.get("definition"))) {
          throw new IllegalStateException(
              "the gateway " + other.name() + " fills " + query.table() + " from another query");
        }
      }
    }
    return rank;
  }

  /// Rejects a cycle through the bridges of other gateways, and a view, which could hide one.
  void checkCycles(Query query) {
    var sources = new HashMap<String, List<String>>();
    Stream.concat(Stream.of(self), all.stream().filter(each -> !each.isRejected()))
        .flatMap(each -> each.bridges(status -> !status.equals("failing")))
        .forEach(
            each ->
                sources
                    .computeIfAbsent(JsonFields.text(each, "writes"), _ -> new ArrayList<>())
                    .addAll(JsonFields.texts(each, "reads")));
    if (query.isInCycle(self.region(), sources)) {
      throw new IllegalStateException("it would close a cycle with the bridges of other gateways");
    }
    String sql = "SELECT lower(name) FROM sqlite_schema WHERE type = 'view'";
    for (Row view : (query.isUp() ? regional : global).query(Statement.of(sql))) {
      if (query.reads("").contains(":" + view.text(0)) && !view.text(0).startsWith("discovery_")) {
        throw new IllegalStateException("the query reads the view " + view.text(0) + "; inline it");
      }
    }
  }
}
