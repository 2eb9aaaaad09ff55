package dev.verdigris.agent;

import dev.verdigris.config.AccessConfig;
import dev.verdigris.config.Config;
import dev.verdigris.logs.Logging;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.settings.ReloadableSettings;
import java.util.List;
import java.util.function.Consumer;

/// Connects the reloadable keys that belong to no component to the code that applies them.
final class ReloadBindings {
  private ReloadBindings() {}

  static void bind(ConfigReloader reloader, NodeContext node, Consumer<AccessConfig> users) {
    reloader.on(List.of("log"), next -> configureLogging(next.log()));
    bind(
        reloader,
        node,
        ReloadableSettings.STORAGE,
        "db.cache_size_kib",
        "db.synchronous",
        "perf.wal_threshold_mb",
        "reaper");
    bind(
        reloader,
        node,
        ReloadableSettings.PROTOCOL,
        "reaper",
        "gossip.broadcast",
        "gossip.catch_up_timeout_secs",
        "perf.apply_queue_timeout");
    bind(reloader, node, ReloadableSettings.COMPRESSION, "gossip.compression");
    bind(
        reloader, node, ReloadableSettings.TRANSPORT, "gossip.max_mtu", "gossip.idle_timeout_secs");
    bind(reloader, node, ReloadableSettings.CERTIFICATES, "gossip.tls", "gossip.plaintext");
    bind(reloader, node, ReloadableSettings.BOOTSTRAP, "gossip.bootstrap");
    bind(reloader, node, ReloadableSettings.MEMBER_ID, "gossip.member_id");
    reloader.on(
        List.of("access", "api.authorization"), next -> users.accept(next.get(AccessConfig.class)));
  }

  private static void bind(
      ConfigReloader reloader, NodeContext node, ReloadableSettings group, String... keys) {
    reloader.on(List.of(keys), next -> node.reconfigure(group, NodeSettingsMapper.of(next)));
  }

  static void configureLogging(Config.Log log) {
    Logging.set(log.json(), log.colors(), log.filter());
  }
}
