package dev.verdigris.agent;

import dev.verdigris.component.Component;
import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.Config;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.config.Telemetry;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.store.Health;
import dev.verdigris.store.database.Store;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A running server: a node together with its components.
///
/// When the node restarts as a new actor, all components are closed and started again, which closes
/// every client connection. All methods are thread-safe.
public final class Agent implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Agent.class.getName());

  private final NodeSupervisor supervisor;
  private final ServerHooks server;
  private final StopRequest stopRequest;

  private Agent(NodeSupervisor supervisor, ServerHooks server, StopRequest stopRequest) {
    this.supervisor = supervisor;
    this.server = server;
    this.stopRequest = stopRequest;
  }

  /// Starts a server and returns when it accepts requests.
  ///
  /// @throws AgentException if it cannot start; nothing is left running
  public static Agent start(Config config) throws AgentException, InterruptedException {
    return start(config, SocketStore.NONE);
  }

  /// Does the same as [#start(Config)], with listening sockets that outlive a restart.
  public static Agent start(Config config, SocketStore sockets)
      throws AgentException, InterruptedException {
    ReloadBindings.configureLogging(config.log());
    for (String warning : config.warnings()) {
      LOG.log(Level.WARNING, "configuration: {0}", warning);
    }
    var stopRequest = new StopRequest();
    var server = new ServerHooks(config, stopRequest, sockets);
    try {
      return new Agent(
          NodeSupervisor.start(NodeSettingsMapper.of(config), server), server, stopRequest);
    } catch (NodeException problem) {
      throw new AgentException(
          String.valueOf(problem.getMessage()),
          Objects.requireNonNullElse(problem.getCause(), problem));
    }
  }

  /// Returns the current actor ID, which changes when the node restarts as a new actor.
  public ActorId actor() {
    return node().actor();
  }

  private ComponentSet components() {
    return server.running().components();
  }

  NodeContext node() {
    return components().node();
  }

  Store store() {
    return node().store();
  }

  /// Returns the address at which peers reach this node.
  public InetSocketAddress gossipAddress() {
    return node().gossipAddress();
  }

  /// Returns the addresses of the HTTP API, with the actual port where port 0 was configured.
  public List<InetSocketAddress> apiAddresses() {
    return components().addresses(ApiSettings.class);
  }

  /// Returns the addresses of the PostgreSQL listeners, with their actual ports.
  public List<InetSocketAddress> postgresAddresses() {
    return components().addresses(PostgresConfig.class);
  }

  /// Returns the address of the Prometheus endpoint, or null if there is none.
  public @Nullable InetSocketAddress metricsAddress() {
    return components().addresses(Telemetry.class).stream().findFirst().orElse(null);
  }

  /// Returns the state of the node as one line for an operator. Blocks until every thread that
  /// peers and clients depend on has responded, so it also serves as a liveness check.
  public String statusLine() throws InterruptedException {
    ComponentSet components = components();
    for (Component<?> component : components.all()) {
      component.awaitResponsive();
    }
    try {
      int alive = components.node().protocolStats().swim().alive();
      return switch (components.health()) {
        case Health.Healthy _ -> "serving; other nodes up: " + alive;
        case Health.Unhealthy(var since, var reason) ->
            (components.node().store().health() instanceof Health.Healthy
                    ? "unhealthy"
                    : "cannot write")
                + " since "
                + since
                + ": "
                + reason;
      };
    } catch (NodeStoppingException _) {
      return "restarting or shutting down";
    }
  }

  /// Returns the same as [#statusLine].
  ///
  /// @deprecated use [#statusLine]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public String condition() throws InterruptedException {
    return statusLine();
  }

  /// Handles an uncaught exception; meant as the process's default handler. A violated invariant
  /// fails the node. Any other exception is logged.
  public void threadDied(Thread thread, Throwable cause) {
    if (cause instanceof InvariantViolationError) {
      supervisor.fail(cause);
    } else {
      LOG.log(
          Level.ERROR,
          "thread terminated by an uncaught exception name=" + thread.getName(),
          cause);
    }
  }

  /// Makes the node fail, with a message for the operator.
  public void fail(String reason) {
    supervisor.fail(new NodeException(reason));
  }

  /// Returns why the node has failed, as a message for the operator, or null if it has not.
  public @Nullable String failure() {
    return supervisor.failure();
  }

  /// Reloads the configuration and the schema files, and logs the result.
  public void reload() {
    server.running().reloader().reloadAll();
  }

  /// Sets the action that ends the process when an operator runs `verdigris shutdown`. Without one,
  /// the server rejects that command.
  public void onShutdownRequest(Runnable action) {
    stopRequest.setHandler(action);
  }

  /// Does the same as [#onShutdownRequest].
  ///
  /// @deprecated use [#onShutdownRequest]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public void whenToldToStop(Runnable process) {
    onShutdownRequest(process);
  }

  /// Waits until the node fails. Neither closing it nor a restart as a new actor ends the wait.
  public void awaitFailure() throws InterruptedException {
    supervisor.awaitFailure();
  }

  /// Leaves the cluster and closes everything.
  @Override
  public void close() {
    supervisor.close();
  }
}
