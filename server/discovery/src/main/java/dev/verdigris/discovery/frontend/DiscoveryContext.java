package dev.verdigris.discovery.frontend;

import dev.verdigris.component.ComponentContext;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.healthtracker.HealthTracker;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.queries.QueryStore;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import java.util.concurrent.CompletableFuture;

/// What a front end may use. Valid for the lifetime of one actor, and thread-safe.
///
/// @param mayServe completes when the catalog is ready, or when clients have waited long enough for
///     that. Until then, a front end leaves their requests in its sockets' queues
public record DiscoveryContext(
    ComponentContext server,
    MemoryCatalog catalog,
    HealthTracker health,
    HostView hosts,
    Registry registry,
    DefinitionFiles files,
    QueryStore queries,
    CompletableFuture<Void> mayServe) {

  /// Returns a front end's record as it was last reloaded, or `initial` if `[discovery]` was removed.
  public <C> C latestConfig(Class<C> type, C initial) {
    DiscoveryConfig latest = server.latestConfig(DiscoveryConfig.class);
    return latest.isEnabled() ? latest.frontEnd(type) : initial;
  }
}
