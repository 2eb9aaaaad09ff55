package dev.verdigris.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The result of a three-way comparison of Consul, the node, and what an earlier import has recorded.
///
/// @param writes the names that only Consul has added or changed, with the node's present hash or an
///     empty string, as in `deletes`
/// @param settled the names that are equal on both sides, but are not recorded so
/// @param changedHere the names that only the node has added, changed or deleted
/// @param conflicts the reason for each name that cannot be decided
record ImportPlan(
    Map<String, String> writes,
    Map<String, String> deletes,
    List<String> settled,
    List<String> changedHere,
    Map<String, String> conflicts) {
  /// What an import has last copied.
  ///
  /// @param source identifies the Consul cluster
  record Recorded(String source, String hash) {}

  /// @param overwrites whether Consul wins a conflict
  static ImportPlan of(
      Map<String, String> consul,
      Map<String, String> node,
      Map<String, Recorded> recorded,
      String source,
      boolean overwrites) {
    var plan =
        new ImportPlan(
            new TreeMap<>(),
            new TreeMap<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new TreeMap<>());
    var names = new TreeSet<>(consul.keySet());
    names.addAll(node.keySet());
    names.addAll(recorded.keySet());
    for (String name : names) {
      plan.add(
          name,
          consul.getOrDefault(name, ""),
          node.getOrDefault(name, ""),
          recorded.getOrDefault(name, new Recorded(source, "")),
          source,
          overwrites);
    }
    return plan;
  }

  /// Drops all other names from the plan.
  void retain(Set<String> names) {
    writes.keySet().retainAll(names);
    deletes.keySet().retainAll(names);
    settled.retainAll(names);
    changedHere.retainAll(names);
    conflicts.keySet().retainAll(names);
  }

  /// An absent item has an empty hash.
  private void add(
      String name, String theirs, String ours, Recorded last, String source, boolean overwrites) {
    boolean isForeign = !last.source().equals(source);
    if (isForeign && (theirs.isEmpty() || theirs.equals(ours))) {
      return;
    }
    if (theirs.equals(ours)) {
      if (!theirs.equals(last.hash())) {
        settled.add(name);
      }
    } else if (!isForeign && theirs.equals(last.hash())) {
      changedHere.add(name);
    } else if (overwrites || (!isForeign && ours.equals(last.hash()))) {
      (theirs.isEmpty() ? deletes : writes).put(name, ours);
    } else if (isForeign) {
      conflicts.put(name, "it was imported from another Consul cluster, " + last.source());
    } else {
      conflicts.put(
          name,
          last.hash().isEmpty() ? "Verdigris has another value" : "both sides have changed it");
    }
  }
}
