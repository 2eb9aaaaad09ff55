package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A plan partition that groups the rows of a query block by the primary keys of some of its
/// tables.
///
/// @param partition the partition's index in the plan builder
/// @param key expressions over the block that are never NULL
/// @param dependencies the table dependencies that map to this partition
record Anchor(
    int partition, QueryBlock block, List<Expression> key, List<TableDependency> dependencies) {
  /// Adds a partition for each distinct key that the dependencies map to. Their probes must be
  /// added separately.
  static List<Anchor> add(
      PlanBuilder builder, QueryBlock block, List<TableDependency> dependencies) {
    Map<List<Expression>, Anchor> anchors = new HashMap<>();
    var inOrder = new ArrayList<Anchor>();
    for (TableDependency dependency : dependencies) {
      if (!dependency.isUnbounded()) {
        Anchor anchor =
            anchors.computeIfAbsent(
                dependency.key(),
                key -> {
                  var created =
                      new Anchor(builder.addPartition(key.size()), block, key, new ArrayList<>());
                  inOrder.add(created);
                  return created;
                });
        anchor.dependencies.add(dependency);
      }
    }
    return inOrder;
  }

  /// Adds the probes that map written rows to this partition.
  void addProbes(PlanBuilder builder, EqualityAnalysis equality) {
    dependencies.forEach(dependency -> addProbe(builder, dependency, equality));
  }

  private void addProbe(
      PlanBuilder builder, TableDependency dependency, EqualityAnalysis equality) {
    Select lookup = dependency.lookup();
    builder.addTableProbe(
        dependency.table().name(),
        lookup == null
            ? new Probe.SameKey(partition, KeyRange.of(key.getFirst(), block, equality))
            : new Probe.Lookup(lookup.sql(), partition));
  }

  /// Maps written rows through this partition to the `target` partition, whose key is `values`.
  void mapTo(PlanBuilder builder, int target, List<Expression> values, EqualityAnalysis equality) {
    addProbes(builder, equality);
    builder.addOnward(partition, new Probe.Lookup(lookup(values, equality), target));
  }

  /// Maps written rows to the `target` partition, whose key is the routing columns followed by this
  /// key. A dependency that can compute both in one query maps there directly.
  void mapToRouted(
      PlanBuilder builder, int target, List<Expression> routingColumns, EqualityAnalysis equality) {
    for (TableDependency dependency : dependencies) {
      Select routed = dependency.routed();
      if (routed == null) {
        addProbe(builder, dependency, equality);
      } else {
        builder.addTableProbe(dependency.table().name(), new Probe.Lookup(routed.sql(), target));
      }
    }
    var values = new ArrayList<>(routingColumns);
    values.addAll(key);
    builder.addOnward(partition, new Probe.Lookup(lookup(values, equality), target, true));
  }

  /// Returns the query for `values` in the rows of one key.
  private String lookup(List<Expression> values, EqualityAnalysis equality) {
    var conditions = new ArrayList<>(block.where());
    conditions.addAll(Terms.equalToParameters(key, 1));
    Select lookup = Terms.lookupQuery(values, block.select(List.of(), conditions));
    return InSubqueryRewriter.of(lookup, equality).sql();
  }
}
