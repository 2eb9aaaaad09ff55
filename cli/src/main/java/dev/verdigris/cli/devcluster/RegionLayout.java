package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/// Regions with `hosts` nodes each, named `eu-1` and so on. The first host of each is its gateway,
/// whose second process is `eu-gateway`.
record RegionLayout(int regions, int hosts) {
  static final List<String> NAMES = List.of("eu", "us", "asia", "africa", "oceania", "latam");
  static final String GATEWAY = "-gateway";

  Topology topology(Link betweenRegions) {
    var joins = new LinkedHashMap<String, Set<String>>();
    var links = new HashMap<Topology.Pair, Link>();
    for (String region : NAMES.subList(0, regions)) {
      for (int i = 1; i <= hosts; i++) {
        joins.put(region + "-" + i, i == 1 ? Set.of() : Set.of(region + "-1"));
      }
    }
    var gateways = new ArrayList<String>();
    for (String region : NAMES.subList(0, regions)) {
      joins.put(region + GATEWAY, Set.copyOf(gateways));
      gateways.forEach(
          other -> links.put(new Topology.Pair(region + GATEWAY, other), betweenRegions));
      gateways.add(region + GATEWAY);
    }
    return new Topology(joins, links, Link.DIRECT);
  }

  /// Returns the text that follows the keys of a node's `[discovery]` section.
  String config(NodeProcess node, List<NodeProcess> all) {
    String region = node.name().substring(0, node.name().indexOf('-'));
    String bridge =
        """

        [bridge]
        region = "%s"
        name = "%s"
        regional.url = "%s"
        global.url = "%s"
        """
            .formatted(
                region, node.name(), all.get(NAMES.indexOf(region) * hosts).api(), node.api());
    return "datacenter = \"" + region + "\"\n" + (node.name().endsWith(GATEWAY) ? bridge : "");
  }
}
