package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The instances of one service at one index. Immutable: a change to the service replaces the view,
/// so a front end may cache what it derives from it by identity or by [#index].
public final class ServiceView {
  private final String name;
  private final long index;
  private final List<Instance> instances;
  private final List<Instance> passing;
  private final List<Instance> healthy;
  private final boolean isFailOpen;

  /// The datacenter of all instances; null if there are several or none.
  private final @Nullable String onlyDatacenter;

  ServiceView(String name, long index, List<Instance> instances) {
    this.name = name;
    this.index = index;
    this.instances = instances;
    Status worst = Status.PASSING;
    boolean failsOpen = false;
    String common = instances.isEmpty() ? null : instances.getFirst().node().datacenter();
    for (Instance each : instances) {
      worst = worst.worst(each.status());
      failsOpen |= "true".equals(each.service().meta().get(Service.FAIL_OPEN_KEY));
      common = each.node().datacenter().equals(common) ? common : null;
    }
    isFailOpen = failsOpen;
    onlyDatacenter = common;
    healthy =
        worst == Status.CRITICAL
            ? filter(instances, each -> each.status() != Status.CRITICAL)
            : instances;
    passing =
        worst == Status.PASSING
            ? instances
            : filter(healthy, each -> each.status() == Status.PASSING);
  }

  /// Returns the name as the first instance spells it.
  public String name() {
    return name;
  }

  public long index() {
    return index;
  }

  /// Returns all instances, whatever their status, ordered by node name and ID.
  public List<Instance> instances() {
    return instances;
  }

  /// Returns the sorted union of the instances' tags.
  public SortedSet<String> tags() {
    var tags = new TreeSet<String>();
    instances.forEach(each -> tags.addAll(each.service().tags()));
    return tags;
  }

  /// Returns whether critical instances are available when no other instance is.
  public boolean isFailOpen() {
    return isFailOpen;
  }

  /// Returns the instances that should receive traffic. If none is healthy and the service fails
  /// open, these are all that are not in maintenance. Takes constant time if the service is in one
  /// datacenter and has a healthy instance.
  ///
  /// @param datacenter null for all datacenters
  /// @param onlyPassing whether to leave out instances with a warning
  public List<Instance> available(@Nullable String datacenter, boolean onlyPassing) {
    List<Instance> candidates = onlyPassing ? passing : healthy;
    if (!candidates.isEmpty()
        && (datacenter == null || datacenter.equalsIgnoreCase(onlyDatacenter))) {
      return candidates;
    }
    return available(datacenter, onlyPassing, _ -> true);
  }

  /// Does the same as [#available(String, boolean)] among the instances that match `selector`.
  public List<Instance> available(
      @Nullable String datacenter, boolean onlyPassing, Predicate<Instance> selector) {
    Predicate<Instance> selected =
        datacenter == null
            ? selector
            : selector.and(each -> datacenter.equalsIgnoreCase(each.node().datacenter()));
    List<Instance> found = filter(onlyPassing ? passing : healthy, selected);
    return found.isEmpty() && isFailOpen
        ? filter(instances, selected.and(each -> !each.isInMaintenance()))
        : found;
  }

  private static List<Instance> filter(List<Instance> all, Predicate<Instance> selector) {
    return all.stream().filter(selector).toList();
  }
}
