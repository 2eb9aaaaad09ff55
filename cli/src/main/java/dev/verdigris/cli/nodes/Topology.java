package dev.verdigris.cli.nodes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Which nodes there are, through whom each joins the cluster, and what lies between them.
///
/// Once they have joined, all members know and reach each other, whoever brought them in.
///
/// @param joins through whom each node joins, by its name, in the order in which nodes are shown
/// @param links between some of them
/// @param usual between all others
public record Topology(Map<String, Set<String>> joins, Map<Pair, Link> links, Link usual) {
  /// Two nodes in either order.
  public record Pair(String one, String other) {
    public Pair {
      if (one.compareTo(other) > 0) {
        String former = one;
        one = other;
        other = former;
      }
    }
  }

  public Topology {
    joins = Collections.unmodifiableMap(new LinkedHashMap<>(joins));
    links = Map.copyOf(links);
    for (Set<String> through : joins.values()) {
      if (!joins.keySet().containsAll(through)) {
        throw new IllegalArgumentException("unknown nodes among " + through);
      }
    }
  }

  /// Numbered nodes, each of which joins through any other.
  public static Topology complete(int size, Link usual) {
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
    return new Topology(joins, Map.of(), usual);
  }

  public List<String> nodes() {
    return List.copyOf(joins.keySet());
  }

  Link between(String one, String other) {
    return links.getOrDefault(new Pair(one, other), usual);
  }

  /// Whether nothing lies between any two.
  public boolean isDirect() {
    return usual.isDirect() && links.values().stream().allMatch(Link::isDirect);
  }

  /// Whether nothing lies between `node` and any other.
  boolean isDirect(String node) {
    return joins.keySet().stream()
        .filter(other -> !other.equals(node))
        .allMatch(other -> between(node, other).isDirect());
  }

  /// The nodes that find each other: each list is a cluster of its own.
  public List<List<String>> clusters() {
    var clusters = new ArrayList<Set<String>>();
    joins.forEach(
        (node, through) -> {
          var merged = new LinkedHashSet<String>();
          clusters.removeIf(
              known -> {
                boolean isJoined = known.contains(node) || !Collections.disjoint(known, through);
                return isJoined && merged.addAll(known);
              });
          merged.add(node);
          merged.addAll(through);
          clusters.add(merged);
        });
    return clusters.stream().map(List::copyOf).toList();
  }

  /// Of `nodes`, those through whom others join come before them, unless it goes round in a
  /// circle: who finds nobody asks again only after some seconds.
  List<NodeProcess> inOrderOfStart(Collection<NodeProcess> nodes) {
    var order = new LinkedHashSet<String>();
    var seen = new LinkedHashSet<String>();
    nodes.forEach(node -> order(node.name(), seen, order));
    List<String> names = List.copyOf(order);
    return nodes.stream()
        .sorted(
            (one, other) -> Integer.compare(names.indexOf(one.name()), names.indexOf(other.name())))
        .toList();
  }

  private void order(String node, Set<String> seen, Set<String> order) {
    if (seen.add(node)) {
      joins.getOrDefault(node, Set.of()).forEach(through -> order(through, seen, order));
      order.add(node);
    }
  }
}
