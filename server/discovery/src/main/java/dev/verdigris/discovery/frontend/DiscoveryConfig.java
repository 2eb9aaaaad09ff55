package dev.verdigris.discovery.frontend;

import dev.verdigris.discovery.definition.ServiceDefinition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The values of `[discovery]`.
///
/// @param isEnabled whether the configuration has the section
/// @param services the instances in `[[discovery.services]]`
/// @param sqlServices the queries in `[[discovery.sql_services]]`, by name
/// @param checkCaFile the CAs that checks trust; null for those of the host
/// @param frontEnds the record of each front end, by its class
public record DiscoveryConfig(
    boolean isEnabled,
    Host host,
    List<ServiceDefinition> services,
    List<Path> servicePaths,
    Map<String, String> sqlServices,
    @Nullable Path checkCaFile,
    Limits limits,
    Map<Class<?>, Object> frontEnds) {

  /// How this node appears in the catalog.
  ///
  /// @param name null for the host name
  /// @param address null for the gossip address
  public record Host(
      @Nullable String name,
      @Nullable String address,
      String datacenter,
      Map<String, String> meta) {}

  /// @param removeAfter how long a node is down before its rows are deleted
  /// @param deregisterAfterMin the lower bound of `DeregisterCriticalServiceAfter`
  /// @param unsupervisedMax how long peers keep the instances of a node that is down
  /// @param restartMax how long peers keep this node's instances by their ports while it restarts
  /// @param deletedKeyRetention how long this node keeps the values of deleted KV keys
  public record Limits(
      int servicesMax,
      int checksMax,
      Duration removeAfter,
      Duration deregisterAfterMin,
      Duration unsupervisedMax,
      Duration restartMax,
      Duration deletedKeyRetention) {
    public static final Duration UNSUPERVISED_DEFAULT = Duration.ofMinutes(10);

    public static final Duration RESTART_DEFAULT = Duration.ofSeconds(30);
  }

  /// Returns the record of a front end.
  public <C> C frontEnd(Class<C> type) {
    return type.cast(Objects.requireNonNull(frontEnds.get(type)));
  }
}
