package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.client.AdminClient;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.HealthProblem;
import dev.verdigris.component.Metric;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.config.ConfigSchema;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.runtime.NodeSupervisor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Shows that one class and one list entry are all that a new component needs, and checks the
/// configuration that components start with.
@Timeout(120)
class ComponentTest {
  private static final AdminRequest READ_TANK = AdminRequest.named("Tank", "Read");

  /// A component with one key, which it reports as a metric, as its health and on the admin socket.
  private static final class Tank implements ComponentType<Tank.Settings> {
    private static final Key<Long> LEVEL =
        Key.of("tank.level", Types.number(0, 100)).orElse(50L).reloadable();

    record Settings(long level) {}

    final List<String> events = new CopyOnWriteArrayList<>();
    volatile Component.StartPhase phase = Component.StartPhase.DEFAULT;
    volatile boolean startedAfterApi;
    volatile Consumer<ComponentSet> onStart = _ -> {};

    @Override
    public Class<Settings> type() {
      return Settings.class;
    }

    @Override
    public List<Key<?>> keys() {
      return List.of(LEVEL);
    }

    @Override
    public Settings read(Values values) {
      return new Settings(values.get(LEVEL));
    }

    @Override
    public Component<Settings> create(ComponentContext context, Settings initial) {
      return new Component<>() {
        private volatile long level = initial.level();

        @Override
        public StartPhase startPhase() {
          return phase;
        }

        @Override
        public void start() {
          startedAfterApi = !((ComponentSet) context).addresses(ApiSettings.class).isEmpty();
          onStart.accept((ComponentSet) context);
          events.add("start " + level);
        }

        @Override
        public void reload(Settings next) {
          level = next.level();
          events.add("reload " + level);
        }

        @Override
        public void stop() {
          events.add("stop");
        }

        @Override
        public List<Metric> metrics() {
          return List.of(Metric.gauge("verdigris_tank_level", "The level.", () -> level));
        }

        @Override
        public List<HealthProblem> healthProblems() {
          return level == 0
              ? List.of(new HealthProblem(Instant.EPOCH, "the tank is empty"))
              : List.of();
        }

        @Override
        public List<AdminRoute<?>> adminRoutes() {
          return List.of(AdminRoute.of(READ_TANK, (_, replies) -> replies.json(level)));
        }
      };
    }
  }

  private final Tank tank = new Tank();
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"RESTRICTIONS, false", "SQL_LISTENERS, false", "DEFAULT, true"})
  void earlierPhasesStartBeforeTheApiResponds(Component.StartPhase phase, boolean startsAfterApi)
      throws Exception {
    tank.phase = phase;
    try (Agent _ = Agent.start(read(""))) {
      assertThat(tank.events).containsExactly("start 50");
      assertThat(tank.startedAfterApi).isEqualTo(startsAfterApi);
    }
  }

  @Test
  void consulApiRespondsOnlyWhenAllComponentsHaveStarted() throws Exception {
    var status = new CompletableFuture<Integer>();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      tank.onStart =
          components -> {
            int port = components.addresses(DiscoveryConfig.class).getFirst().getPort();
            URI uri = URI.create("http://127.0.0.1:" + port + "/v1/catalog/services");
            var _ =
                client
                    .sendAsync(
                        HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                    .thenAccept(response -> status.complete(response.statusCode()));
            assertThat(status.copy()).failsWithin(Duration.ofSeconds(2));
          };
      String discovery = "discovery.dns_addr = []\ndiscovery.consul_api_addr = '127.0.0.1:0'";
      try (Agent _ = Agent.start(read(discovery))) {
        assertThat(status.get()).isEqualTo(200);
      }
    }
  }

  private Path configure(String lines) throws IOException {
    return Files.writeString(
        directory.resolve("node.toml"),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        telemetry.prometheus.bind_addr = '127.0.0.1:0'
        """
                .formatted(directory)
            + lines);
  }

  private Config read(String lines) throws IOException {
    var sections = new ArrayList<>(ConfigSchema.DEFAULT.sections());
    sections.add(tank);
    return new ConfigSource(configure(lines), Map.of(), List.of()).read(new ConfigSchema(sections));
  }

  private List<@Nullable Object> send(AdminRequest request) {
    try (AdminClient admin = AdminClient.connect(directory.resolve("admin.sock"))) {
      return request.send(admin);
    }
  }

  private static HttpResponse<String> get(@Nullable InetSocketAddress server, String path)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + Objects.requireNonNull(server).getPort() + path);
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void keyOfAComponentIsValidatedAndSuggested() throws IOException {
    assertThat(read("tank.level = 7").get(Tank.Settings.class).level()).isEqualTo(7);
    assertThatThrownBy(() -> read("tank.level = 101"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("tank.level", "0 to 100");
    assertThat(read("tank.levle = 7").warnings()).anyMatch(line -> line.contains("tank.level"));
  }

  @Test
  void componentContributesReloadMetricHealthAndAdminCommand() throws Exception {
    try (Agent agent = Agent.start(read("tank.level = 7"))) {
      InetSocketAddress api = agent.apiAddresses().getFirst();
      assertThat(send(READ_TANK)).containsExactly(7L);
      assertThat(send(BasicCommand.CONFIG).toString()).contains("tank.level = 7");
      assertThat(get(agent.metricsAddress(), "/metrics").body())
          .contains("verdigris_tank_level 7.0");
      assertThat(get(api, "/v1/health").statusCode()).isEqualTo(200);

      configure("tank.level = 7\nperf.wal_threshold_mb = 99");
      agent.reload();
      configure("tank.level = 0");
      agent.reload();

      assertThat(send(READ_TANK)).containsExactly(0L);
      assertThat(get(agent.metricsAddress(), "/metrics").body())
          .contains("verdigris_tank_level 0.0");
      HttpResponse<String> health = get(api, "/v1/health");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).contains("the tank is empty");
      assertThatThrownBy(() -> send(BasicCommand.HEALTH)).hasMessageContaining("the tank is empty");
    }
    assertThat(tank.events).containsExactly("start 7", "reload 0", "stop");
  }

  /// Starts the components as a restart does, but without the reload that follows, and logs in to
  /// the PostgreSQL listener without a password.
  private void logInBeforeReload(String initialRules, String latestRules) throws Exception {
    String listener = "api.pg.bind_addr = '127.0.0.1:0'\n";
    Config initial = read(listener + initialRules);
    Config latest = read(listener + latestRules);
    try (NodeSupervisor node =
            NodeSupervisor.start(NodeSettingsMapper.of(initial), NodeHooks.NONE);
        var resources = new ShutdownStack()) {
      ComponentSet components =
          ComponentSet.create(
              node.current(), initial, latest, new StopRequest(), SocketStore.NONE, resources);
      components.start(resources);
      int port = components.addresses(PostgresConfig.class).getFirst().getPort();
      DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/verdigris", "anna", "x")
          .close();
    }
  }

  @Test
  void postgresListenerRestartsWithTheLatestRules() {
    assertThatThrownBy(() -> logInBeforeReload("api.pg.trust = true", "api.pg.trust = false"))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).startsWith("28"));
  }

  @Test
  void postgresListenerKeepsTheLatestRulesIfTheirCertificateIsUnusable() throws Exception {
    Path invalid = Files.writeString(directory.resolve("invalid.pem"), "not a certificate");
    String latest = "api.pg.tls = { cert_file = '%1$s', key_file = '%1$s' }".formatted(invalid);
    assertThatThrownBy(() -> logInBeforeReload("api.pg.trust = true", latest))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).startsWith("28"));
  }
}
