package dev.verdigris.agent;

import dev.verdigris.access.Identities;
import dev.verdigris.config.AccessConfig;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.config.Telemetry;
import dev.verdigris.config.TemplatesConfig;
import dev.verdigris.http.HttpServer;
import dev.verdigris.logs.Logging;
import dev.verdigris.model.ClusterId;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.protocol.Input;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.store.Store;
import java.util.List;

/// Which part of the node takes up which keys while it runs.
///
/// For another one, say `live()` of the key, and here who is told.
record ReloadBindings(
    Store store,
    Bootstrap bootstrap,
    Inbox inbox,
    Loop loop,
    QuicTransport transport,
    Certificates certificates,
    HttpServer http,
    PostgresListeners postgres,
    Identities identities,
    InternalApiToken access,
    TelemetryService observers,
    Backups backups,
    TemplateFiles templates,
    ConsulSyncService consul) {
  /// Has them taken up by those parts from now on.
  ///
  /// @param latest see [ConfigReloader#start]
  ConfigReloader start(ConfigReloader reloading, Config latest) {
    reloading.on(List.of("log"), next -> setLog(next.log()));
    reloading.on(
        List.of("db.cache_size_kib", "db.synchronous", "perf.wal_threshold_mb", "reaper"),
        next ->
            store.tune(
                Stores.config(next.db(), next.perf())
                    .with(ReaperConfigMapper.ofStore(next.reaper()))));
    reloading.on(List.of("reaper", "gossip.broadcast"), next -> tune(NodeRuntime.nodeConfig(next)));
    reloading.on(
        List.of("gossip.compression"),
        next -> transport.takePacked(Transports.takesPacked(next.gossip())));
    reloading.on(
        List.of("gossip.max_mtu", "gossip.idle_timeout_secs"),
        next -> transport.tune(Transports.config(next.gossip())));
    reloading.on(
        List.of("gossip.tls", "gossip.plaintext"), next -> certificates.use(next.gossip().tls()));
    reloading.on(List.of("telemetry"), next -> observers.use(next.get(Telemetry.class)));
    reloading.on(List.of("backup"), backups::use);
    reloading.on(List.of("consul"), next -> consul.use(next.get(ConsulConfig.class)));
    reloading.on(List.of("gossip.bootstrap"), next -> bootstrap.use(next.gossip().bootstrap()));
    reloading.on(
        List.of("gossip.member_id"),
        next -> moveTo(new ClusterId(store.clusterId(), next.gossip().memberId())));
    reloading.on(List.of("api.endpoint_name"), next -> http.admit(next.api().endpointName()));
    reloading.on(List.of("api.pg"), next -> postgres.use(next.get(PostgresConfig.class)));
    reloading.on(
        List.of("access", "api.authorization"),
        next -> identities.use(access.with(next.get(AccessConfig.class).users())));
    reloading.on(List.of("templates"), next -> templates.use(next.get(TemplatesConfig.class)));
    reloading.start(latest);
    return reloading;
  }

  static void setLog(Config.Log log) {
    Logging.set(log.json(), log.colors(), log.filter());
  }

  private void tune(ProtocolConfig config) {
    try {
      loop.ask(
          node -> {
            node.tune(config);
            return true;
          });
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void moveTo(ClusterId cluster) {
    try {
      inbox.put(new Inbox.Item.ForNode(new Input.MoveTo(cluster)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
