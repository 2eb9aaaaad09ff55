package dev.verdigris.architecture;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks that the packages of a shipped module form no cycle. Maven already rejects a cycle
/// between modules.
final class PackageCycles {
  /// A reference from one class to a class in another package of its module.
  private record Edge(Bytecode from, String to) {
    String targetPackage() {
      return Bytecode.packageOf(to);
    }

    @Override
    public String toString() {
      return (from.name() + " uses " + to).replace("dev/verdigris/", "").replace('/', '.');
    }
  }

  private PackageCycles() {}

  static List<Finding> check(List<Bytecode> classes) {
    return classes.stream()
        .filter(type -> !type.module().startsWith("testing/") && !type.module().equals("bench"))
        .collect(groupingBy(Bytecode::module, TreeMap::new, toList()))
        .values()
        .stream()
        .flatMap(module -> checkModule(module).stream())
        .toList();
  }

  /// Reports a shortest cycle through each package that no reported cycle contains yet.
  private static List<Finding> checkModule(List<Bytecode> classes) {
    Map<String, List<Edge>> edges = edgesByPackage(classes);
    var findings = new ArrayList<Finding>();
    var reported = new HashSet<String>();
    for (String start : edges.keySet()) {
      List<Edge> cycle = reported.contains(start) ? List.of() : shortestCycle(start, edges);
      if (!cycle.isEmpty()) {
        cycle.forEach(edge -> reported.add(edge.targetPackage()));
        Edge first = cycle.getFirst();
        findings.add(
            new Finding(
                first.from().file(),
                first.from().lineOf(member -> member.owner().equals(first.to())),
                cycle.stream().map(Edge::toString).collect(joining(", ", "package cycle: ", "."))));
      }
    }
    return findings;
  }

  private static Map<String, List<Edge>> edgesByPackage(List<Bytecode> classes) {
    Set<String> names = classes.stream().map(Bytecode::name).collect(toSet());
    return classes.stream()
        .flatMap(
            type -> type.classes().stream().filter(names::contains).map(to -> new Edge(type, to)))
        .filter(edge -> !edge.targetPackage().equals(edge.from().packageName()))
        .collect(groupingBy(edge -> edge.from().packageName(), TreeMap::new, toList()));
  }

  /// Searches breadth-first, and returns an empty list if no path leads back to `start`.
  private static List<Edge> shortestCycle(String start, Map<String, List<Edge>> edges) {
    var visited = new HashSet<String>();
    var paths = new ArrayDeque<List<Edge>>(List.of(List.of()));
    while (!paths.isEmpty()) {
      List<Edge> path = paths.remove();
      String last = path.isEmpty() ? start : path.getLast().targetPackage();
      for (Edge edge : edges.getOrDefault(last, List.of())) {
        if (visited.add(edge.targetPackage())) {
          var longer = new ArrayList<>(path);
          longer.add(edge);
          if (edge.targetPackage().equals(start)) {
            return longer;
          }
          paths.add(longer);
        }
      }
    }
    return List.of();
  }
}
