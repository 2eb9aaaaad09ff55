package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The datacenters of one cluster.
///
/// @param all the local one, and then the others in alphabetical order
/// @param live the local one, and those with a node that has not failed or left. Ignores case
record Datacenters(List<String> all, Set<String> live) {
  static Datacenters of(String local, Collection<NodeEntry> entries) {
    var sorted = new TreeSet<String>();
    var live = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    live.add(local);
    for (NodeEntry entry : entries) {
      NodeView view = entry.view;
      if (view != null) {
        sorted.add(view.node().datacenter());
        if (isLive(view)) {
          live.add(view.node().datacenter());
        }
      }
    }
    var all = new LinkedHashSet<>(sorted);
    all.addFirst(local);
    return new Datacenters(List.copyOf(all), live);
  }

  static boolean isLive(NodeView node) {
    return node.liveness() != NodeLiveness.FAILED;
  }

  boolean hides(Catalog region) {
    return live.contains(region.localNode().datacenter());
  }
}
