package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.Statement;
import dev.verdigris.discovery.bridge.BridgeDescription;
import dev.verdigris.discovery.bridge.BridgeState;
import dev.verdigris.discovery.bridge.GatewayRow;
import dev.verdigris.discovery.bridge.GatewayView;
import dev.verdigris.discovery.bridge.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds bridges whose rows would return to their source. The checks throw `IllegalStateException`,
/// which fails the bridge.
final class Cycles {
  private Cycles() {}

  /// Rejects a cycle through the bridges of any gateway, and a view, which could hide one.
  static void checkBeforeStart(Query query, GatewayView view, Cluster source) {
    requireNoCycle(query, view.self(), view.all(), EnumSet.of(BridgeState.FAILING));
    requireNoViews(query, source);
  }

  /// A running bridge yields only to the running bridges of older gateways, so that one of two
  /// gateways that started together stops.
  static void checkWhileRunning(Query query, GatewayView view) {
    List<GatewayRow> selfAndOlder =
        view.all().stream().filter(each -> !view.self().isOlderThan(each)).toList();
    requireNoCycle(
        query, view.self(), selfAndOlder, EnumSet.of(BridgeState.FAILING, BridgeState.STARTING));
  }

  /// Returns whether the rows of a bridge can return to its source.
  ///
  /// @param sources the tables from which bridges fill each target table
  static boolean isInCycle(Query query, String region, Map<String, List<String>> sources) {
    var upstream = new HashSet<String>();
    var unvisited = new ArrayDeque<>(query.reads(region));
    while (!unvisited.isEmpty()) {
      String table = unvisited.remove();
      if (upstream.add(table)) {
        unvisited.addAll(sources.getOrDefault(table, List.of()));
      }
    }
    return upstream.contains(query.writes(region));
  }

  /// @param ignored the states in which another gateway's bridge does not count. This gateway's
  ///     bridges always count, because its failing ones retry together
  private static void requireNoCycle(
      Query query, GatewayRow self, List<GatewayRow> gateways, Set<BridgeState> ignored) {
    var sources = new HashMap<String, List<String>>();
    for (GatewayRow gateway : gateways) {
      if (gateway.isRejected()) {
        continue;
      }
      for (BridgeDescription bridge : gateway.bridges().all()) {
        if (gateway.equals(self) || !ignored.contains(bridge.state())) {
          sources.computeIfAbsent(bridge.writes(), _ -> new ArrayList<>()).addAll(bridge.reads());
        }
      }
    }
    if (isInCycle(query, self.region(), sources)) {
      throw new IllegalStateException("it would close a cycle with the bridges of other gateways");
    }
  }

  private static void requireNoViews(Query query, Cluster source) {
    String sql = "SELECT lower(name) FROM sqlite_schema WHERE type = 'view'";
    for (Row view : source.query(Statement.of(sql))) {
      String name = view.text(0);
      if (query.reads("").contains(":" + name) && !name.startsWith("discovery_")) {
        throw new IllegalStateException("the query reads the view " + name + "; inline it");
      }
    }
  }
}
