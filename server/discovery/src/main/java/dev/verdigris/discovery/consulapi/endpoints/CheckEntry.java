package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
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

  /// Returns the instance's own checks.
  static Stream<CheckEntry> of(Instance instance) {
    return instance.checks().stream()
        .map(check -> new CheckEntry(instance.host(), instance, check));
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
