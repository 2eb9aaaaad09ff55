package dev.verdigris.bridge;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.Statement;
import dev.verdigris.discovery.bridge.GatewayView;
import dev.verdigris.discovery.bridge.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/// Finds the cycles that no single gateway's configuration shows.
final class Cycles {
  private Cycles() {}

  /// Rejects a cycle through the bridges of other gateways, and a view, which could hide one.
  static void check(Query query, GatewayView gateways, Cluster source) {
    var sources = new HashMap<String, List<String>>();
    Stream.concat(
            Stream.of(gateways.self()), gateways.all().stream().filter(each -> !each.isRejected()))
        .flatMap(each -> each.bridges(status -> !status.equals("failing")))
        .forEach(
            each ->
                sources
                    .computeIfAbsent(JsonFields.text(each, "writes"), _ -> new ArrayList<>())
                    .addAll(JsonFields.texts(each, "reads")));
    if (query.isInCycle(gateways.self().region(), sources)) {
      throw new IllegalStateException("it would close a cycle with the bridges of other gateways");
    }
    String sql = "SELECT lower(name) FROM sqlite_schema WHERE type = 'view'";
    for (Row view : source.query(Statement.of(sql))) {
      if (query.reads("").contains(":" + view.text(0)) && !view.text(0).startsWith("discovery_")) {
        throw new IllegalStateException("the query reads the view " + view.text(0) + "; inline it");
      }
    }
  }
}
