package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.model.Instance;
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
}
