package dev.verdigris.component;

import dev.verdigris.access.Identities;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.store.Health;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// What the server offers to a component. Valid for the lifetime of one actor, and thread-safe.
public interface ComponentContext {
  NodeContext node();

  /// Returns the users who may connect. The server updates them when the configuration changes.
  Identities identities();

  /// Returns the binder through which listeners open their addresses.
  SocketBinder sockets();

  /// Returns the version of Verdigris.
  String version();

  /// Returns a section as it was last reloaded, for settings that must not revert even briefly
  /// during a restart as a new actor.
  <C> C latestConfig(Class<C> section);

  /// Reads the configuration again, and returns the reasons why parts of it were not applied. Do not
  /// call this from a method of [Component].
  List<String> reloadConfig();

  /// Returns the directory for request and response data that does not fit in memory.
  Path spillDirectory();

  /// Returns the observer to which a component reports the activity of its clients. Call this in
  /// [Component#start], when every component has had the chance to register one.
  ClientObserver clientObserver();

  /// Registers the observer of all client activity. Call this while the component is created.
  ///
  /// @throws IllegalStateException if another component has registered one
  void observeClients(ClientObserver observer);

  /// Returns the metrics of all components. Do not call this before [Component#start].
  List<Metric> componentMetrics();

  /// Returns the web routes of all components. Do not call this before [Component#start].
  List<WebRoute> webRoutes();

  /// Returns a future that completes when all components have started, and never if one fails to.
  CompletableFuture<Void> started();

  /// Returns whether the node is ready, and all components have started and are ready.
  boolean isReady();

  /// Returns this node's name in the service catalog or, without one, the host name.
  String nodeName();

  /// Returns the names of the nodes by their current actors, for display. May block briefly, and
  /// omits the names that cannot be read.
  Map<ActorId, String> nodeNames();

  /// Returns the hosts of the cluster, or none until the node is ready. Does not block.
  List<HostState> hosts();

  /// Returns the most severe critical problem of the node or a component, if there is one.
  Health health();

  /// Begins a graceful shutdown of the process, and returns.
  ///
  /// @throws IllegalStateException if the server is still starting, or is embedded in another program
  void requestShutdown();
}
