package dev.verdigris.cli.nodes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The nodes of a local cluster, their bootstrap peers and the network conditions between them.
///
/// After joining, all members are connected to each other, regardless of their bootstrap peers.
///
/// @param joins the bootstrap peers of each node by name, in display order
/// @param links the conditions of specific links
/// @param defaultLink the conditions of all other links
public record Topology(Map<String, Set<String>> joins, Map<Pair, Link> links, Link defaultLink) {
  /// An unordered pair of nodes.
  public record Pair(String one, String other) {
    public Pair {
      if (one.compareTo(other) > 0) {
        String swapped = one;
        one = other;
        other = swapped;
      }
    }
  }

  public Topology {
    joins = Collections.unmodifiableMap(new LinkedHashMap<>(joins));
    links = Map.copyOf(links);
    for (Set<String> bootstrapPeers : joins.values()) {
      if (!joins.keySet().containsAll(bootstrapPeers)) {
        throw new IllegalArgumentException(
            "some bootstrap peers are not in the topology: " + bootstrapPeers);
      }
    }
  }

  /// Returns a topology of numbered nodes in which every node has all others as bootstrap peers.
  public static Topology complete(int size, Link defaultLink) {
    var names = new LinkedHashSet<String>();
    for (int i = 1; i <= size; i++) {
      names.add("node " + i);
    }
    var joins = new LinkedHashMap<String, Set<String>>();
    for (String name : names) {
      var others = new LinkedHashSet<>(names);
      others.remove(name);
      joins.put(name, others);
    }
    return new Topology(joins, Map.of(), defaultLink);
  }

  public List<String> nodes() {
    return List.copyOf(joins.keySet());
  }

  Link between(String one, String other) {
    return links.getOrDefault(new Pair(one, other), defaultLink);
  }

  /// Returns whether no link has added latency or loss.
  public boolean isDirect() {
    return defaultLink.isDirect() && links.values().stream().allMatch(Link::isDirect);
  }

  /// Returns whether no link of `node` has added latency or loss.
  boolean isDirect(String node) {
    return joins.keySet().stream()
        .filter(other -> !other.equals(node))
        .allMatch(other -> between(node, other).isDirect());
  }

  /// Returns the connected components, each of which forms a separate cluster.
  public List<List<String>> clusters() {
    var clusters = new ArrayList<Set<String>>();
    joins.forEach((node, bootstrapPeers) -> {
      var merged = new LinkedHashSet<String>();
      clusters.removeIf(known -> {
        boolean isJoined = known.contains(node) || !Collections.disjoint(known, bootstrapPeers);
        return isJoined && merged.addAll(known);
      });
      merged.add(node);
      merged.addAll(bootstrapPeers);
      clusters.add(merged);
    });
    return clusters.stream().map(List::copyOf).toList();
  }

  /// Sorts `nodes` so that bootstrap peers start before the nodes that join through them, except
  /// within cycles. A node that finds no peer retries only after several seconds.
  List<NodeProcess> inStartOrder(Collection<NodeProcess> nodes) {
    var order = new LinkedHashSet<String>();
    var seen = new LinkedHashSet<String>();
    nodes.forEach(node -> visit(node.name(), seen, order));
    List<String> names = List.copyOf(order);
    return nodes.stream()
        .sorted(
            (one, other) -> Integer.compare(names.indexOf(one.name()), names.indexOf(other.name())))
        .toList();
  }

  private void visit(String node, Set<String> seen, Set<String> order) {
    if (seen.add(node)) {
      joins
          .getOrDefault(node, Set.of())
          .forEach(bootstrapPeers -> visit(bootstrapPeers, seen, order));
      order.add(node);
    }
  }
}
