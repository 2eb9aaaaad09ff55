package dev.verdigris.agent;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.AdminSocket;
import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.Config;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.settings.NodeSettings;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Starts the components, the configuration reloader and the admin socket for each actor.
///
/// Every actor starts from the initial configuration and then reloads the latest one, so that keys
/// that require a restart of the process do not change when the node restarts as a new actor.
final class ServerHooks implements NodeHooks {
  private static final System.Logger LOG = System.getLogger(Agent.class.getName());

  /// The services of an actor that has started completely.
  record Running(ComponentSet components, ConfigReloader reloader) {}

  private final Config initial;
  private final StopRequest stopRequest;
  private final SocketStore sockets;
  private @Nullable ComponentSet prepared; // confined to the thread that starts an actor
  private volatile @Nullable Running running;
  private volatile @Nullable AdminSocket admin;
  private volatile @Nullable String unconfirmedWrites;

  ServerHooks(Config initial, StopRequest stopRequest, SocketStore sockets) {
    this.sockets = sockets;
    this.initial = initial;
    this.stopRequest = stopRequest;
  }

  Running running() {
    return Objects.requireNonNull(running);
  }

  private Config latest() {
    Running previous = running;
    return previous == null ? initial : previous.reloader().config();
  }

  @Override
  public NodeSettings settingsForRestart(NodeSettings first) {
    // The previous certificates must not return even briefly: they may admit revoked peers.
    return first
        .withTls(latest().gossip().tls())
        .withSchema(NodeSettingsMapper.of(latest()).schema().withBuiltIn(first.schema().builtIn()));
  }

  @Override
  public void prepare(NodeContext node, ShutdownStack resources) {
    resources.add("stop watches", this::endStopWatches);
    prepared = ComponentSet.create(node, initial, latest(), stopRequest, sockets, resources);
  }

  @Override
  public void onUnconfirmedWrites(String description) {
    unconfirmedWrites = "the node has stopped, but " + description;
  }

  private void endStopWatches() {
    AdminSocket socket = admin;
    if (socket != null) {
      socket.endStopWatches(unconfirmedWrites);
    }
    unconfirmedWrites = null; // The next actor has its own result.
  }

  @Override
  public void start(NodeContext node, ShutdownStack resources) throws IOException, TlsException {
    ComponentSet components = Objects.requireNonNull(prepared);
    components.start(resources);

    var reloader =
        resources.add("configuration reloader", new ConfigReloader(initial, node.schema()));
    ReloadBindings.bind(reloader, node, components.users()::reconfigure);
    components.bindTo(reloader);
    reloader.on(List.of("discovery", "telemetry"), _ -> sockets.releaseUnused());
    reloader.start(latest(), node.scheduler());
    sockets.releaseUnused();

    var routes = new ArrayList<AdminRoute<?>>();
    routes.add(
        new AdminRoute<AdminCommand>(
            AdminCommand::fromJson, new Operations(components, reloader, stopRequest, resources)));
    routes.add(components.users().adminRoute());
    components.all().forEach(component -> routes.addAll(component.adminRoutes()));
    admin = resources.add("admin socket", AdminSocket.open(initial.admin().udsPath(), routes));

    LOG.log(
        Level.INFO,
        "ready actor={0} api={1} gossip={2} admin={3}",
        node.actor(),
        components.addresses(ApiSettings.class),
        node.gossipAddress(),
        initial.admin().udsPath());
    running = new Running(components, reloader);
  }
}
