package dev.verdigris.agent;

import dev.verdigris.access.Identities;
import dev.verdigris.admin.AdminSocket;
import dev.verdigris.config.AccessConfig;
import dev.verdigris.config.Config;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.http.HttpConfig;
import dev.verdigris.http.HttpLimits;
import dev.verdigris.http.HttpServer;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.store.Store;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Starts the server's listeners and services for each actor of the node.
final class ServerHooks implements NodeHooks {
  private static final System.Logger LOG = System.getLogger(Agent.class.getName());

  /// The services of one actor.
  record Running(
      NodeContext node,
      HttpServer http,
      PostgresListeners postgres,
      TelemetryService telemetry,
      ConfigReloader reloader) {}

  private final Config config;
  private final StopRequest stopRequest;
  private @Nullable TelemetryService prepared;
  private volatile @Nullable Running running;

  ServerHooks(Config config, StopRequest stopRequest) {
    this.config = config;
    this.stopRequest = stopRequest;
  }

  Running running() {
    return Objects.requireNonNull(running);
  }

  private Config latest() {
    Running previous = running;
    return previous == null ? config : previous.reloader().config();
  }

  @Override
  public NodeSettings settingsForRestart(NodeSettings initial) {
    return initial.withSchema(NodeSettingsMapper.of(latest()).schema());
  }

  @Override
  public void prepare(NodeContext node, ShutdownStack resources) {
    TelemetryService telemetry =
        resources.add("telemetry", TelemetryService.of(config, node.actor()));
    node.addMergeListener(telemetry);
    prepared = telemetry;
  }

  @Override
  public void start(NodeContext node, ShutdownStack resources) throws IOException, TlsException {
    TelemetryService telemetry = Objects.requireNonNull(prepared);
    Config latest = latest();
    Store store = node.store();
    Path spillDirectory = config.db().path().toAbsolutePath().resolveSibling("spill");
    var token = InternalApiToken.create();
    var identities = new Identities(token.with(latest.get(AccessConfig.class).users()));
    var httpConfig =
        new HttpConfig(
            config.api().bindAddrs(),
            latest.api().endpointName(),
            identities,
            spillDirectory,
            HttpLimits.DEFAULT);
    var http =
        resources.add(
            "http",
            HttpServer.start(
                httpConfig, store, node.liveQueries(), new NodeHealthProvider(node), telemetry));
    var postgres =
        PostgresListeners.start(
            config.get(PostgresConfig.class),
            store,
            identities,
            spillDirectory,
            telemetry.sessions(),
            resources);
    var templates = resources.add("templates", TemplateFiles.of(config, http, token));
    var backups = resources.add("backups", Backups.of(config));
    resources.add(
        "Prometheus endpoint",
        telemetry.serve(new MetricsCollector(node, http, templates, backups)));
    var consul = resources.add("Consul sync", ConsulSyncService.of(config, store));
    ConfigReloader reloader =
        new ReloadBindings(
                node, http, postgres, identities, token, telemetry, backups, templates, consul)
            .start(
                resources.add("configuration", new ConfigReloader(config, node.schema())), latest);
    var where =
        new LifecycleOperations.Whereabouts(
            config.db().path(), http.localAddresses(), node.gossipAddress(), Instant.now());
    resources.add(
        "admin socket",
        AdminSocket.open(
            config.admin().udsPath(),
            new Operations(node, backups, templates, reloader, where, stopRequest)));
    LOG.log(
        Level.INFO,
        "ready actor={0} api={1} gossip={2} admin={3}",
        node.actor(),
        http.localAddresses(),
        node.gossipAddress(),
        config.admin().udsPath());
    running = new Running(node, http, postgres, telemetry, reloader);
  }
}
