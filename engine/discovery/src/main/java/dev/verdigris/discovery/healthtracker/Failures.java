package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;

/// A summary of the nodes and instances that are not well, as this node sees them.
///
/// @param downSince the failed nodes, with the Unix time in milliseconds at which this node first
///     found them so
/// @param downRows the same, and also the unreachable instances of other nodes as `NODE/ID`
/// @param isIsolated whether this node has lost most of its peers
public record Failures(
    Map<String, Long> downSince,
    Map<String, Long> downRows,
    int unsupervisedInstances,
    boolean isIsolated) {
  static final Failures NONE = new Failures(Map.of(), Map.of(), 0, false);

  boolean isEmpty() {
    return downRows.isEmpty() && unsupervisedInstances == 0 && !isIsolated;
  }

  /// @param nodes the nodes that may have failed or have an unreachable instance
  /// @param now the Unix time in milliseconds
  /// @param earlierRows supplies the times of the failures that continue
  static Failures of(
      Catalog catalog,
      Collection<String> nodes,
      Map<String, Long> earlierRows,
      boolean isIsolated,
      long now) {
    var downSince = new HashMap<String, Long>();
    var rows = new HashMap<String, Long>();
    int unsupervised = 0;

    var affected = new HashSet<>(nodes);
    earlierRows.keySet().forEach(key -> affected.add(key.split("/", 2)[0]));
    for (String name : affected) {
      NodeView node = catalog.node(name);
      if (node != null && node.liveness() == NodeLiveness.FAILED) {
        downSince.put(name, earlierRows.getOrDefault(name, now));
        continue;
      }
      for (Instance each : catalog.instancesOn(name)) {
        unsupervised += each.isUnsupervised() ? 1 : 0;
        String key = name + "/" + each.service().id();
        // After an outage, the rows of its checks may still show that it passed.
        boolean staysOut =
            each.status() == Status.CRITICAL
                && (earlierRows.containsKey(key) || earlierRows.containsKey(name));
        if ((each.isUnreachable() || staysOut) && !each.isFromSql()) {
          rows.put(key, earlierRows.getOrDefault(key, now));
        }
      }
    }
    rows.putAll(downSince);
    return new Failures(downSince, rows, unsupervised, isIsolated);
  }
}
