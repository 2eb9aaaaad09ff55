package dev.verdigris.consul;

import java.util.Collections;
import java.util.Set;

/// Selects the services to copy from Consul, and the node that owns their rows.
///
/// @param node the value of the `node` column, the first part of the primary key
/// @param services the names of the services to copy; empty for all
/// @param tags a service must have one of these tags; empty for no tag filter
/// @param keepsDetails whether to add the fields without a column to the metadata
public record SyncOptions(
    String node, Set<String> services, Set<String> tags, boolean keepsDetails) {
  public SyncOptions(String node, Set<String> services, Set<String> tags) {
    this(node, services, tags, false);
  }

  public SyncOptions {
    services = Set.copyOf(services);
    tags = Set.copyOf(tags);
  }

  boolean selects(Service service) {
    return (services.isEmpty() || services.contains(service.name()))
        && (tags.isEmpty() || !Collections.disjoint(tags, service.tags()));
  }

  /// Returns whether to copy a check. Node-level checks are always copied, and a service's checks
  /// are copied with the service.
  ///
  /// @param serviceIds the IDs of the selected services
  boolean selects(Check check, Set<String> serviceIds) {
    return services.isEmpty() && tags.isEmpty()
        || check.serviceId().isEmpty()
        || serviceIds.contains(check.serviceId());
  }
}
