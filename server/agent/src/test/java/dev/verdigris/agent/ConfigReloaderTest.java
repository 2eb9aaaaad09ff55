package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.TokenHash;
import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.EffectiveSetting;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.ReloadableSettings;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReloaderTest {
  @TempDir private Path directory;

  private Path file;
  private final List<String> levels = new ArrayList<>();

  @BeforeEach
  void write() throws IOException {
    file = directory.resolve("node.toml");
    write("log.level = 'warn'");
  }

  private void write(String extraLines) throws IOException {
    Path next =
        Files.writeString(
            directory.resolve("next"),
            """
            db.path = '%1$s/state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            admin.uds_path = '%1$s/admin.sock'
            """
                    .formatted(directory)
                + extraLines);
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
  }

  private ConfigReloader newReloader(Store store) {
    Config config = Config.load(file, Map.of());
    var reloader =
        new ConfigReloader(
            config, new SchemaReconciler(store, NodeSettingsMapper.of(config).schema()));
    reloader.on(List.of("log"), next -> levels.add(next.log().filter().text()));
    return reloader;
  }

  private Store store() throws IOException {
    Config config = Config.load(file, Map.of());
    return Stores.open(
        NodeSettingsMapper.of(config).storage(),
        ReaperConfig.OFF,
        new HybridClock(() -> 1),
        _ -> {});
  }

  @Test
  void appliesReloadableKeysAndReportsOthersUntilRestart() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      assertThat(reloader.reload().lines()).containsExactly("the configuration is unchanged");

      write("log.level = 'debug'\ngossip.client_addr = '127.0.0.1:9'\nlog.levle = 'x'");
      ConfigReloader.Outcome outcome = reloader.reload();
      assertThat(outcome.changed()).containsExactly("log.level");
      assertThat(outcome.needRestart()).containsExactly("gossip.client_addr");
      assertThat(outcome.warnings()).singleElement().asString().contains("did you mean log.level");
      assertThat(levels).containsExactly("debug");
      assertThat(reloader.effectiveSettings().stream().map(EffectiveSetting::toml))
          .anyMatch(line -> line.startsWith("log.level = \"debug\" "))
          .anyMatch(line -> line.equals("# gossip.client_addr is not set"));

      outcome = reloader.reload();
      assertThat(outcome.changed()).isEmpty();
      assertThat(outcome.needRestart()).containsExactly("gossip.client_addr");
      assertThat(outcome.warnings()).isEmpty();
      assertThat(levels).containsExactly("debug");
    }
  }

  @Test
  void reportsListenerFailureAndRetriesAtNextReload() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      var portInUse = new AtomicBoolean(true);
      reloader.on(
          List.of("telemetry"),
          _ -> {
            if (portInUse.get()) {
              throw new ReloadFailedException("the port is taken", new IOException());
            }
          });
      write("log.level = 'debug'\ntelemetry.prometheus.addr = '127.0.0.1:1'");
      ConfigReloader.Outcome outcome = reloader.reload();
      assertThat(outcome.changed()).containsExactly("log.level");
      assertThat(outcome.failures()).containsExactly("the port is taken");

      portInUse.set(false);
      outcome = reloader.reload();
      assertThat(outcome.changed()).containsExactly("telemetry.prometheus.bind_addr");
      assertThat(outcome.failures()).isEmpty();
    }
  }

  @Test
  void invalidConfigurationChangesNothing() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      write("log.level = 'debug'\nperf.wal_threshold_mb = 0");
      assertThatThrownBy(reloader::reload)
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("node.toml line 7");
      Files.delete(file);
      assertThatThrownBy(reloader::reload)
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("node.toml does not exist");
      assertThat(levels).isEmpty();
      assertThat(reloader.config().log().filter().text()).isEqualTo("warn");
    }
  }

  @Test
  void pollNoticesFilesAddedToChangedInAndRemovedFromTheDirectory() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      Runnable pollUntilStable = () -> IntStream.range(0, 4).forEach(_ -> reloader.poll());
      pollUntilStable.run();
      Path own = Files.createDirectory(directory.resolve("node.d")).resolve("log.toml");
      Files.writeString(own, "log.level = 'debug'");
      pollUntilStable.run();
      Files.writeString(own, "log.level = 'info'");
      pollUntilStable.run();
      Files.delete(own);
      pollUntilStable.run();
      assertThat(levels).containsExactly("debug", "info", "warn");
    }
  }

  @Test
  void pollReloadsFileOnceStableAndCreatesNewTables() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      reloader.poll();
      Path schema =
          Files.writeString(
              directory.resolve("t.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
      write("log.level = 'debug'\ndb.schema_paths = '" + schema + "'");
      reloader.poll();
      assertThat(levels).isEmpty();
      reloader.poll();
      assertThat(levels).containsExactly("debug");
      assertThat(store.hiddenSchemaStats().tables()).containsExactly("t");

      write("log.level = ");
      reloader.poll();
      reloader.poll();
      write("log.level = 'info'");
      reloader.poll();
      reloader.poll();
      assertThat(levels)
          .as("polling continues after an invalid configuration")
          .containsExactly("debug", "info");
    }
  }

  @Test
  void pollAppliesConfigurationOnceMissingSecretFileExists() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      reloader.poll();
      Path token = directory.resolve("token");
      write("log.level = 'debug'\napi.authorization.bearer-token-file = '" + token + "'");
      for (int i = 0; i < 3; i++) {
        reloader.poll();
      }
      assertThat(levels).isEmpty();
      Files.writeString(token, "one");
      reloader.poll();
      assertThat(levels).containsExactly("debug");
    }
  }

  @Test
  void restartAsNewActorKeepsReloadedConfiguration() throws IOException {
    try (Store store = store();
        var scheduler = new Scheduler();
        ConfigReloader reloader = newReloader(store)) {
      reloader.on(key -> !key.startsWith("log."), _ -> {});
      write("log.level = 'debug'");
      reloader.start(Config.load(file, Map.of()), scheduler);
      assertThat(levels).containsExactly("debug");
    }
  }

  @Test
  void reloadReplacesBearerToken() throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "one");
    write("api.authorization.bearer-token-file = '" + token + "'");
    try (Agent agent = Agent.start(Config.load(file, Map.of()));
        HttpClient client = HttpClient.newHttpClient()) {
      assertThat(statusWith("one", agent, client)).isEqualTo(200);
      Files.writeString(token, "two");
      agent.reload();
      assertThat(statusWith("one", agent, client)).isEqualTo(401);
      assertThat(statusWith("two", agent, client)).isEqualTo(200);
      Files.delete(token);
      agent.reload();
      assertThat(statusWith("none", agent, client)).isEqualTo(401);
      assertThat(statusWith("two", agent, client)).isEqualTo(200);
    }
  }

  @Test
  void reloadAddsUserAndRequiresAuthentication() throws Exception {
    write("");
    try (Agent agent = Agent.start(Config.load(file, Map.of()));
        HttpClient client = HttpClient.newHttpClient()) {
      assertThat(statusWith("any", agent, client)).isEqualTo(200);
      write(
          """
          [[access.users]]
          name = 'anna'
          role = 'read'
          tokens = '%s'
          """
              .formatted(TokenHash.of("one").text()));
      agent.reload();
      assertThat(statusWith("one", agent, client)).isEqualTo(200);
      assertThat(statusWith("any", agent, client)).isEqualTo(401);
    }
  }

  @Test
  void reloadedPostgresSettingsApplyOnlyToNewConnections() throws Exception {
    String listener = "api.pg = { addr = '127.0.0.1:0', trust = true, connections_max = 1";
    write(listener + " }");
    try (Agent agent = Agent.start(Config.load(file, Map.of()));
        Connection existing = logIn(agent, "verdigris")) {
      assertThatThrownBy(() -> logIn(agent, "verdigris")).hasMessageContaining("too many");
      write(listener + "0, databases = ['other'] }");
      agent.reload();
      assertThatThrownBy(() -> logIn(agent, "verdigris")).hasMessageContaining("not exist");
      logIn(agent, "other").close();
      assertThat(existing.isValid(0)).isTrue();
    }
  }

  private static Connection logIn(Agent agent, String database) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + agent.postgresAddresses().getFirst().getPort()
            + "/"
            + database,
        "anyone",
        "");
  }

  @Test
  void reloadStartsBackupsAndStartsAndStopsTheMetricsEndpoint() throws Exception {
    write("");
    try (Agent agent = Agent.start(Config.load(file, Map.of()))) {
      assertThat(agent.metricsAddress()).isNull();
      Path backups = directory.resolve("backups");
      write(
          """
          telemetry.prometheus.addr = '127.0.0.1:0'
          backup.folder = '%s'
          """
              .formatted(backups));
      Files.writeString(file, Files.readString(file).replace("/state.db", "/next.db"));
      agent.reload();
      assertThat(agent.metricsAddress()).isNotNull();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(backups)
                  .as("backups of the database that is currently open")
                  .isDirectoryContaining("glob:**/state-*.db"));

      write("");
      agent.reload();
      assertThat(agent.metricsAddress()).isNull();
    }
  }

  @Test
  void changedNodeKeysReachTheNodeWithTheirNewValues() throws IOException {
    var applied = new EnumMap<ReloadableSettings, NodeSettings>(ReloadableSettings.class);
    var node =
        (NodeContext)
            Proxy.newProxyInstance(
                NodeContext.class.getClassLoader(),
                new Class<?>[] {NodeContext.class},
                (_, method, arguments) -> {
                  assertThat(method.getName()).isEqualTo("reconfigure");
                  return applied.put(
                      (ReloadableSettings) arguments[0], (NodeSettings) arguments[1]);
                });
    try (Store store = store()) {
      ConfigReloader reloader = newReloader(store);
      ReloadBindings.bind(reloader, node, _ -> {});
      var lines = new StringBuilder("log.level = 'warn'");
      Function<String, Set<ReloadableSettings>> add =
          line -> {
            applied.clear();
            assertThatCode(() -> write(lines.append('\n').append(line).toString()))
                .doesNotThrowAnyException();
            reloader.reload();
            return applied.keySet();
          };

      assertThat(add.apply("gossip.broadcast = 'gossip'"))
          .containsExactly(ReloadableSettings.PROTOCOL);
      assertThat(add.apply("gossip.compression = true"))
          .containsExactly(ReloadableSettings.COMPRESSION);
      assertThat(add.apply("gossip.max_mtu = 1300")).containsExactly(ReloadableSettings.TRANSPORT);
      assertThat(add.apply("gossip.idle_timeout_secs = 9"))
          .containsExactly(ReloadableSettings.TRANSPORT);
      assertThat(add.apply("reaper.retention = '30d'"))
          .containsExactly(ReloadableSettings.STORAGE, ReloadableSettings.PROTOCOL);

      NodeSettings last = Objects.requireNonNull(applied.get(ReloadableSettings.PROTOCOL));
      assertThat(last.gossip().broadcast()).isEqualTo(BroadcastConfig.Mode.GOSSIP);
      assertThat(last.gossip().link())
          .isEqualTo(new GossipSettings.Link(1300, Duration.ofSeconds(9), true));
      assertThat(last.tombstoneGc().defaultRetention()).isEqualTo(Duration.ofDays(30));
    }
  }

  @Test
  void runningNodeAcceptsChangedNodeKeys() throws Exception {
    write("");
    try (Agent agent = Agent.start(Config.load(file, Map.of()));
        AdminClient admin = AdminClient.connect(directory.resolve("admin.sock"))) {
      write(
          "gossip.broadcast = 'gossip'\n"
              + "gossip.compression = true\n"
              + "gossip.max_mtu = 1300\n"
              + "gossip.idle_timeout_secs = 9\n"
              + "reaper.retention = '30d'");
      new AdminCommand.Reload(false).send(admin); // fails if the node rejects a key
      assertThat(BasicCommand.CONFIG.send(admin).toString())
          .contains(
              "\ngossip.broadcast = \"gossip\"",
              "\ngossip.compression = true",
              "\ngossip.max_mtu = 1300",
              "\ngossip.idle_timeout_secs = 9",
              "\nreaper.retention = 2592000");
      assertThat(agent.statusLine()).startsWith("serving");
    }
  }

  private static int statusWith(String token, Agent agent, HttpClient client)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(
                URI.create(
                    "http://127.0.0.1:"
                        + agent.apiAddresses().getFirst().getPort()
                        + "/v1/queries"))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("\"SELECT 1\""))
            .build();
    return client.send(request, BodyHandlers.discarding()).statusCode();
  }
}
