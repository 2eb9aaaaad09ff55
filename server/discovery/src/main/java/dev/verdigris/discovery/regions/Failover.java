package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.health.Explanation;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import java.util.List;
import java.util.function.Predicate;

/// Finds the instances of other regions that may replace the local ones. A change of the result
/// changes the index of the local service.
public final class Failover {
  private Failover() {}

  /// Returns the healthy instances of each region that has any, nearest region first.
  public static List<List<Instance>> byRegion(
      Catalog catalog, String service, boolean onlyPassing, Predicate<Instance> selector) {
    if (catalog.regions().isEmpty()) {
      return List.of();
    }
    ServiceView local = catalog.service(service);
    return catalog.regions().stream()
        .map(region -> region.service(service))
        .filter(remote -> appliesTo(local, remote))
        .map(remote -> remote.available(null, onlyPassing, selector))
        .filter(instances -> !instances.isEmpty())
        .toList();
  }

  /// The local instances decide whether a service fails over. Only if there are none do the remote
  /// ones.
  static boolean appliesTo(ServiceView local, ServiceView remote) {
    return local.instances().isEmpty() ? remote.failsOver() : local.failsOver();
  }

  /// Returns the first element of [#byRegion], or no instances.
  public static List<Instance> nearest(
      Catalog catalog, String service, boolean onlyPassing, Predicate<Instance> selector) {
    List<List<Instance>> regions = byRegion(catalog, service, onlyPassing, selector);
    return regions.isEmpty() ? List.of() : regions.getFirst();
  }

  /// Explains the instances of another region that lookups currently return instead of local ones.
  public static List<Explanation> explain(Catalog catalog, String service) {
    if (!isNeeded(catalog.service(service).available(catalog.localNode().datacenter(), false))) {
      return List.of();
    }
    String reason = "no local instance is healthy, so the service fails over to ";
    return nearest(catalog, service, false, _ -> true).stream()
        .map(each -> new Explanation(each, true, reason + each.node().datacenter(), List.of()))
        .toList();
  }

  /// Returns whether none of the instances is healthy. Failover takes precedence over failing open.
  public static boolean isNeeded(List<Instance> local) {
    for (Instance each : local) {
      if (each.status() != Status.CRITICAL) {
        return false;
      }
    }
    return true;
  }
}
