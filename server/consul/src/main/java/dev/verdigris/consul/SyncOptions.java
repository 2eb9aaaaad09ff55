package dev.verdigris.consul;

import java.util.Collections;
import java.util.Set;

/// What is taken from Consul, and whose it is.
///
/// @param node what the rows call this host: their first key
/// @param services names of those that are wanted; empty for all
/// @param tags of which a service must have one; empty if it need not
public record SyncOptions(String node, Set<String> services, Set<String> tags) {
  public SyncOptions {
    services = Set.copyOf(services);
    tags = Set.copyOf(tags);
  }

  boolean wants(Service service) {
    return (services.isEmpty() || services.contains(service.name()))
        && (tags.isEmpty() || !Collections.disjoint(tags, service.tags()));
  }

  /// Those of the host itself are always wanted, those of a service with it.
  ///
  /// @param wanted ids of services
  boolean wants(Check check, Set<String> wanted) {
    return services.isEmpty() && tags.isEmpty()
        || check.serviceId().isEmpty()
        || wanted.contains(check.serviceId());
  }
}
