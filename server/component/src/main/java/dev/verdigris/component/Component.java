package dev.verdigris.component;

import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.ComponentStats;
import dev.verdigris.model.ActorId;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A part of the server that uses the node, such as a listener or a background service.
///
/// A component lives as long as one actor. The server creates all components, starts the event
/// loop, and starts the components in the order of its list. It then stops them in reverse order,
/// stops the event loop, and closes them. The methods that report state may be called on any thread
/// at any time after creation.
///
/// @param <C> the record that holds the component's configuration section
public interface Component<C> extends AutoCloseable {
  /// Components start phase by phase, and stop in reverse.
  enum StartPhase {
    /// For a component that may forbid writes, and must do so before any client connects.
    RESTRICTIONS,
    /// For service discovery, which all applications of the host wait for.
    LOOKUPS,
    /// For a SQL listener, which must accept clients once the HTTP API responds to health checks.
    SQL_LISTENERS,
    DEFAULT
  }

  default StartPhase startPhase() {
    return StartPhase.DEFAULT;
  }

  /// Starts the component. An exception prevents the server from starting.
  void start() throws IOException, TlsException;

  /// Applies a section in which at least one reloadable key has changed.
  ///
  /// @throws ReloadFailedException if the previous values remain in effect; the server tries again
  ///     at the next reload
  void reload(C config) throws ReloadFailedException;

  /// Stops the component while the node is still usable. Called only if [#start] has succeeded.
  void stop();

  /// Releases what was acquired at creation.
  @Override
  default void close() {}

  /// Returns the metrics of this component. Called only if metrics are enabled.
  default List<Metric> metrics() {
    return List.of();
  }

  /// Returns the problems that currently make the node unhealthy. Must not block.
  default List<HealthProblem> healthProblems() {
    return List.of();
  }

  /// Returns what `verdigris reload` should print about settings that do not fit the present schema.
  /// May block briefly.
  default List<String> warnings() {
    return List.of();
  }

  /// Returns whether the started component can serve its clients. While it cannot, the node's
  /// readiness probe fails. Must not block.
  default boolean isReady() {
    return true;
  }

  /// Returns the name that this component gives to this node, if any. Does not block.
  default Optional<String> nodeName() {
    return Optional.empty();
  }

  /// Returns the names that this component knows for the nodes' current actors. May block briefly.
  default Map<ActorId, String> nodeNames() {
    return Map.of();
  }

  /// Does the same for the releases of Verdigris that the nodes state.
  default Map<ActorId, String> nodeReleases() {
    return Map.of();
  }

  /// Returns the roles that this component gives to nodes, by their names. May block briefly.
  default Map<String, String> nodeRoles() {
    return Map.of();
  }

  /// Returns the hosts whose state this component follows, once it knows them. Does not block.
  default List<HostState> hosts() {
    return List.of();
  }

  /// Removes what this component keeps about a node that is permanently gone. Must be idempotent,
  /// and may block. Components are called in the order in which they start.
  ///
  /// @return a line for the operator, or empty if this component does not know the node
  /// @throws IOException if the operator should repeat the removal later
  default Optional<String> removeNode(String name) throws IOException {
    return Optional.empty();
  }

  /// Returns the admin commands of this component.
  default List<AdminRoute<?>> adminRoutes() {
    return List.of();
  }

  /// Returns the routes that this component adds to the listeners of the HTTP API.
  default List<WebRoute> webRoutes() {
    return List.of();
  }

  /// Returns the section that this component adds to the reply to the `Stats` admin command, if any.
  default @Nullable ComponentStats stats() {
    return null;
  }

  /// Returns the addresses that the component listens on, with their actual ports.
  default List<InetSocketAddress> addresses() {
    return List.of();
  }

  /// Returns when each thread that clients depend on has responded. The watchdog calls this.
  default void awaitResponsive() throws InterruptedException {}

  /// Returns a logger for a class of a component. The log filter target `agent` covers it.
  static System.Logger logger(Class<?> owner) {
    return System.getLogger("dev.verdigris.agent." + owner.getSimpleName());
  }
}
