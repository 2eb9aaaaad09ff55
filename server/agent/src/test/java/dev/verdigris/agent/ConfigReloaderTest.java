package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.Identities;
import dev.verdigris.access.TokenHash;
import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.client.AdminClient;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.EffectiveSetting;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.ReloadableSettings;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.Store;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReloaderTest {
  @TempDir private Path folder;

  private Path file;
  private final List<String> levels = new ArrayList<>();

  @BeforeEach
  void write() throws IOException {
    file = folder.resolve("node.toml");
    write("log.level = 'warn'");
  }

  private void write(String more) throws IOException {
    Path next =
        Files.writeString(
            folder.resolve("next"),
            """
            db.path = '%1$s/state.db'
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            admin.uds_path = '%1$s/admin.sock'
            """
                    .formatted(folder)
                + more);
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
  }

  private ConfigReloader reloading(Store store) {
    Config config = Config.load(file, Map.of());
    var reloading =
        new ConfigReloader(
            config, new SchemaReconciler(store, NodeSettingsMapper.of(config).schema()));
    reloading.on(List.of("log"), next -> levels.add(next.log().filter().text()));
    return reloading;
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
  void whatCanChangeIsTakenUpAndTheRestNamedUntilTheNextStart() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloading = reloading(store);
      assertThat(reloading.read().lines()).containsExactly("the configuration is unchanged");

      write("log.level = 'debug'\ngossip.client_addr = '127.0.0.1:9'\nlog.levle = 'x'");
      ConfigReloader.Outcome outcome = reloading.read();
      assertThat(outcome.changed()).containsExactly("log.level");
      assertThat(outcome.left()).containsExactly("gossip.client_addr");
      assertThat(outcome.oddities()).singleElement().asString().contains("did you mean log.level");
      assertThat(levels).containsExactly("debug");
      assertThat(reloading.inForce().stream().map(EffectiveSetting::toml))
          .anyMatch(line -> line.startsWith("log.level = \"debug\" "))
          .anyMatch(line -> line.equals("# gossip.client_addr is not set"));

      outcome = reloading.read();
      assertThat(outcome.changed()).isEmpty();
      assertThat(outcome.left()).containsExactly("gossip.client_addr");
      assertThat(outcome.oddities()).isEmpty();
      assertThat(levels).containsExactly("debug");
    }
  }

  @Test
  void whatAPartCannotGoByIsSaidAndTriedAgain() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloading = reloading(store);
      var taken = new AtomicBoolean(true);
      reloading.on(
          List.of("telemetry"),
          _ -> {
            if (taken.get()) {
              throw new ReloadFailedException("the port is taken", new IOException());
            }
          });
      write("log.level = 'debug'\ntelemetry.prometheus.addr = '127.0.0.1:1'");
      ConfigReloader.Outcome outcome = reloading.read();
      assertThat(outcome.changed()).containsExactly("log.level");
      assertThat(outcome.refused()).containsExactly("the port is taken");

      taken.set(false);
      outcome = reloading.read();
      assertThat(outcome.changed()).containsExactly("telemetry.prometheus.bind_addr");
      assertThat(outcome.refused()).isEmpty();
    }
  }

  @Test
  void aMistakeChangesNothing() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloading = reloading(store);
      write("log.level = 'debug'\nperf.wal_threshold_mb = 0");
      assertThatThrownBy(reloading::read)
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("node.toml line 7");
      Files.delete(file);
      assertThatThrownBy(reloading::read)
          .isInstanceOf(ConfigException.class)
          .hasMessageContaining("node.toml does not exist");
      assertThat(levels).isEmpty();
      assertThat(reloading.config().log().filter().text()).isEqualTo("warn");
    }
  }

  @Test
  void aFileThatHasChangedIsReadOnceItRestsAndItsNewTablesAreMade() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloading = reloading(store);
      reloading.look();
      Path schema =
          Files.writeString(
              folder.resolve("t.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);");
      write("log.level = 'debug'\ndb.schema_paths = '" + schema + "'");
      reloading.look();
      assertThat(levels).isEmpty();
      reloading.look();
      assertThat(levels).containsExactly("debug");
      assertThat(store.schemaStock().tables()).containsExactly("t");

      write("log.level = ");
      reloading.look();
      reloading.look();
      write("log.level = 'info'");
      reloading.look();
      reloading.look();
      assertThat(levels)
          .as("polling continues after an invalid configuration")
          .containsExactly("debug", "info");
    }
  }

  @Test
  void whatAFileLacksIsTakenUpWhenItComes() throws IOException {
    try (Store store = store()) {
      ConfigReloader reloading = reloading(store);
      reloading.look();
      Path token = folder.resolve("token");
      write("log.level = 'debug'\napi.authorization.bearer-token-file = '" + token + "'");
      for (int i = 0; i < 3; i++) {
        reloading.look();
      }
      assertThat(levels).isEmpty();
      Files.writeString(token, "one");
      reloading.look();
      assertThat(levels).containsExactly("debug");
    }
  }

  @Test
  void aNodeThatBeginsAnewGoesOnWithWhatItHasTakenUp() throws IOException {
    try (Store store = store();
        ConfigReloader again = reloading(store)) {
      again.on(
          List.of("api", "backup", "consul", "db", "gossip", "perf", "reaper", "telemetry"),
          _ -> {});
      write("log.level = 'debug'");
      again.start(Config.load(file, Map.of()));
      assertThat(levels).containsExactly("debug");
    }
  }

  @Test
  void aTokenIsReplacedWhileTheNodeRuns() throws Exception {
    Path token = Files.writeString(folder.resolve("token"), "one");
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
  void usersComeAndGoWhileTheNodeRuns() throws Exception {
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
  void clientsOfPostgresWhoConnectAfterAChangeFollowTheNewRules() throws Exception {
    String listener = "api.pg = { addr = '127.0.0.1:0', trust = true, connections_max = 1";
    write(listener + " }");
    try (Agent agent = Agent.start(Config.load(file, Map.of()));
        Connection former = logIn(agent, "verdigris")) {
      assertThatThrownBy(() -> logIn(agent, "verdigris")).hasMessageContaining("too many");
      write(listener + "0, databases = ['other'] }");
      agent.reload();
      assertThatThrownBy(() -> logIn(agent, "verdigris")).hasMessageContaining("not exist");
      logIn(agent, "other").close();
      assertThat(former.isValid(0)).isTrue();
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
      Path backups = folder.resolve("backups");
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
          .untilAsserted(
              () ->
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
      ConfigReloader reloader = reloading(store);
      ReloadBindings.bind(reloader, node, new Identities(List.of()));
      var lines = new StringBuilder("log.level = 'warn'");
      Function<String, Set<ReloadableSettings>> add =
          line -> {
            applied.clear();
            assertThatCode(() -> write(lines.append('\n').append(line).toString()))
                .doesNotThrowAnyException();
            reloader.read();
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
      assertThat(last.tombstoneGc().others()).isEqualTo(Duration.ofDays(30));
    }
  }

  @Test
  void runningNodeAcceptsChangedNodeKeys() throws Exception {
    write("");
    try (Agent agent = Agent.start(Config.load(file, Map.of()));
        AdminClient admin = AdminClient.connect(folder.resolve("admin.sock"))) {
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
