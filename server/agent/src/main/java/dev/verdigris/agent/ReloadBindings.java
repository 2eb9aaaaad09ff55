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
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.settings.ReloadableSettings;
import java.util.List;

/// Which part of the node takes up which keys while it runs.
///
/// For another one, say `live()` of the key, and here who is told.
record ReloadBindings(
    NodeContext node,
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
        next -> reconfigure(ReloadableSettings.STORAGE, next));
    reloading.on(
        List.of("reaper", "gossip.broadcast"),
        next -> reconfigure(ReloadableSettings.PROTOCOL, next));
    reloading.on(
        List.of("gossip.compression"), next -> reconfigure(ReloadableSettings.COMPRESSION, next));
    reloading.on(
        List.of("gossip.max_mtu", "gossip.idle_timeout_secs"),
        next -> reconfigure(ReloadableSettings.TRANSPORT, next));
    reloading.on(
        List.of("gossip.tls", "gossip.plaintext"),
        next -> reconfigure(ReloadableSettings.CERTIFICATES, next));
    reloading.on(List.of("telemetry"), next -> observers.use(next.get(Telemetry.class)));
    reloading.on(List.of("backup"), backups::use);
    reloading.on(List.of("consul"), next -> consul.use(next.get(ConsulConfig.class)));
    reloading.on(
        List.of("gossip.bootstrap"), next -> reconfigure(ReloadableSettings.BOOTSTRAP, next));
    reloading.on(
        List.of("gossip.member_id"), next -> reconfigure(ReloadableSettings.MEMBER_ID, next));
    reloading.on(List.of("api.endpoint_name"), next -> http.admit(next.api().endpointName()));
    reloading.on(List.of("api.pg"), next -> postgres.use(next.get(PostgresConfig.class)));
    reloading.on(
        List.of("access", "api.authorization"),
        next -> identities.use(access.with(next.get(AccessConfig.class).users())));
    reloading.on(List.of("templates"), next -> templates.use(next.get(TemplatesConfig.class)));
    reloading.start(latest);
    return reloading;
  }

  private void reconfigure(ReloadableSettings group, Config next) throws ReloadFailedException {
    node.reconfigure(group, NodeSettingsMapper.of(next));
  }

  static void setLog(Config.Log log) {
    Logging.set(log.json(), log.colors(), log.filter());
  }
}
