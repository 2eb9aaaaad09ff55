package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A check together with what it belongs to.
///
/// @param instance null for a check of the node
record CheckEntry(NodeView node, @Nullable Instance instance, Check check) {
  /// Returns the checks of the node itself.
  static Stream<CheckEntry> of(NodeView node) {
    return node.checks().stream().map(check -> new CheckEntry(node, null, check));
  }

  /// Returns the instance's own checks, for a list of checks. The row of a query is listed even while it
  /// is passing, because Traefik notices that instances come and go only by watching such a list.
  static Stream<CheckEntry> of(Instance instance) {
    String query = instance.query();
    List<Check> checks =
        query != null && instance.checks().isEmpty()
            ? List.of(Check.ofRow(query, instance.service().id(), Status.PASSING))
            : instance.checks();
    return checks.stream().map(check -> new CheckEntry(instance.host(), instance, check));
  }

  /// Returns the checks that decide the status of an instance.
  static List<CheckEntry> affecting(Instance instance) {
    NodeView host = instance.host();
    var all = new ArrayList<CheckEntry>(host.checks().size() + instance.checks().size());
    host.checks().forEach(check -> all.add(new CheckEntry(host, null, check)));
    instance.checks().forEach(check -> all.add(new CheckEntry(host, instance, check)));
    return all;
  }

  /// Returns the checks of a node and of all its instances.
  static Stream<CheckEntry> allOn(NodeView node, Catalog catalog) {
    return Stream.concat(
        of(node), catalog.instancesOn(node.name()).stream().flatMap(CheckEntry::of));
  }
}
