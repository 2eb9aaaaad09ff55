package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.consul.ApiRows;
import dev.verdigris.consul.component.ConsulRows;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.store.Deadline;
import dev.verdigris.templates.HttpQuerySource;
import dev.verdigris.templates.LiveTemplates;
import dev.verdigris.templates.Template;
import dev.verdigris.templates.TemplateListener;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests what real nodes report about themselves, and what they do before they have caught up.
@Timeout(120)
@Order(2)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class HealthProblemsTest {
  private static final String SCHEMA =
      """
      CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v TEXT);
      CREATE TABLE consul_services (node TEXT NOT NULL, id TEXT NOT NULL, name TEXT, tags TEXT,
        meta TEXT, port INTEGER, address TEXT, updated_at INTEGER, source TEXT, PRIMARY KEY (node, id));
      CREATE TABLE consul_checks (node TEXT NOT NULL, id TEXT NOT NULL, service_id TEXT,
        service_name TEXT, name TEXT, status TEXT, output TEXT, updated_at INTEGER, source TEXT,
        PRIMARY KEY (node, id));
      """;
  private static final String METRICS = "telemetry.prometheus.bind_addr = '127.0.0.1:0'";
  private static final String DISCOVERY =
      """
      gossip.catch_up_timeout_secs = 1
      discovery = { node_name = '%s', dns_addr = '127.0.0.1:0', consul_api_addr = '127.0.0.1:0' }
      """;
  private static final int PAGE_BYTES = 4_096;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Integer> gossipPorts = new HashMap<>();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    http.close();
  }

  private Path configure(String name, String more) throws IOException {
    Files.writeString(directory.resolve("schema.sql"), SCHEMA);
    return Files.writeString(
        directory.resolve(name + ".toml"),
        """
        db = { path = '%1$s/%2$s/state.db', schema_paths = ['%1$s/schema.sql'] }
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:%4$d'
        gossip.plaintext = true
        admin.uds_path = '%1$s/%2$s.sock'
        %3$s
        """
            .formatted(
                directory,
                name,
                more,
                gossipPorts.computeIfAbsent(name, _ -> ReservedPort.reserve().number())));
  }

  private Agent start(String name, String more) throws Exception {
    return Agent.start(Config.load(configure(name, more), Map.of()));
  }

  private static String bootstrap(int port) {
    return "gossip.bootstrap = ['127.0.0.1:" + port + "']\n";
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
  }

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static VerdigrisClient api(Agent agent) {
    return new VerdigrisClient(
        URI.create("http://127.0.0.1:" + agent.apiAddresses().getFirst().getPort()), null);
  }

  private HttpResponse<String> get(InetSocketAddress address, String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + address.getPort() + path))
            .timeout(Duration.ofSeconds(30))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> health(Agent agent, String suffix) throws Exception {
    return get(agent.apiAddresses().getFirst(), "/v1/health" + suffix);
  }

  /// Returns the status codes of the health, liveness and readiness routes.
  private List<Integer> statuses(Agent agent) throws Exception {
    return List.of(
        health(agent, "").statusCode(),
        health(agent, "/live").statusCode(),
        health(agent, "/ready").statusCode());
  }

  private String metrics(Agent agent) throws Exception {
    return get(Objects.requireNonNull(agent.metricsAddress()), "/metrics").body();
  }

  private String admin(String name, AdminRequest request) {
    try (AdminClient admin = AdminClient.connect(directory.resolve(name + ".sock"))) {
      return request.send(admin).toString();
    }
  }

  @Test
  void divergenceFailsHealthAndReadinessButADuplicateActorDoesNot() throws Exception {
    try (Agent agent = start("a", METRICS)) {
      agent.node().catchUp().awaitReady();
      agent.node().problems().raise(ProblemCode.DUPLICATE_ACTOR, "a \"copy\"");
      assertThat(statuses(agent)).containsExactly(200, 200, 200);
      assertThat(health(agent, "").body())
          .contains(
              "\"health\":\"well\"",
              "{\"code\":\"duplicate_actor\",\"critical\":false,",
              "\"message\":\"a \\\"copy\\\"\"}");
      assertThat(admin("a", BasicCommand.HEALTH)).contains("code=duplicate_actor");

      agent.node().problems().raise(ProblemCode.DIVERGENCE, "rows differ");
      assertThat(statuses(agent)).containsExactly(503, 200, 503);
      assertThat(metrics(agent))
          .contains(
              "verdigris_problem{code=\"divergence\"} 1", "verdigris_problem{code=\"isolated\"} 0");
      assertThatThrownBy(() -> admin("a", BasicCommand.HEALTH)).hasMessageContaining("rows differ");

      agent.node().problems().clear(ProblemCode.DIVERGENCE);
      assertThat(statuses(agent)).containsExactly(200, 200, 200);
    }
  }

  @Test
  void corruptPageThatAQueryMeetsMakesTheNodeUnhealthy() throws Exception {
    try (Agent agent = start("a", "")) {
      write(
          agent,
          "INSERT INTO t SELECT value, 'row-' || value || '-' || hex(zeroblob(50)) FROM"
              + " generate_series(1, 500)");
    }
    Path file = directory.resolve("a/state.db");
    byte[] bytes = Files.readAllBytes(file);
    int page = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("row-250-") / PAGE_BYTES;
    Arrays.fill(bytes, page * PAGE_BYTES, (page + 1) * PAGE_BYTES, (byte) 0);
    Files.write(file, bytes);
    try (Agent agent = start("a", METRICS)) {
      assertThatThrownBy(
              () -> new ConsulRows(agent.store()).query(Statement.of("SELECT max(v) FROM t")))
          .hasMessageContaining("malformed");
      assertThat(statuses(agent)).containsExactly(503, 200, 503);
      assertThat(health(agent, "").body()).contains("\"health\":\"unwell\"", "corrupt_database");
      assertThat(metrics(agent)).contains("verdigris_problem{code=\"corrupt_database\"} 1");
    }
  }

  @Test
  void parkedVersionIsReportedUntilASchemaChangeAppliesIt() throws Exception {
    try (Agent writer = start("a", "")) {
      Path config = configure("b", bootstrap(writer.gossipAddress().getPort()));
      Path schema = directory.resolve("schema.sql");
      Files.writeString(schema, SCHEMA.replace("t (id INTEGER", "t (id TEXT"));
      try (Agent strict = Agent.start(Config.load(config, Map.of()))) {
        write(writer, "INSERT INTO t VALUES (2, 'a')");
        eventually()
            .untilAsserted(() -> assertThat(health(strict, "").body()).contains("parked_versions"));
        assertThat(health(strict, "").statusCode()).isEqualTo(200);

        Files.writeString(schema, SCHEMA.replace("TABLE t ", "TABLE other "));
        admin("b", new AdminCommand.Reload(true));
        eventually()
            .untilAsserted(
                () -> assertThat(health(strict, "").body()).doesNotContain("parked_versions"));
      }
    }
  }

  @Test
  void healthAndMetricsRespondWhileTheWriterAndTheEventLoopAreBlocked() throws Exception {
    var released = new CompletableFuture<Boolean>();
    var blocked = new CountDownLatch(2);
    try (Agent agent = start("a", METRICS);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      agent.node().catchUp().awaitReady();
      try {
        var _ =
            threads.submit(() ->
                agent
                    .node()
                    .inspect(_ -> {
                      blocked.countDown();
                      return released.join();
                    }));
        var _ =
            threads.submit(() ->
                agent
                    .store()
                    .transactUngrouped(
                        Deadline.NONE,
                        _ -> {
                          blocked.countDown();
                          return released.join();
                        }));
        blocked.await();
        assertThat(health(agent, "").body()).contains("\"problems\":[");
        assertThat(metrics(agent)).contains("verdigris_problem");
        agent
            .node()
            .problems()
            .addSource(() ->
                List.of(new NodeProblem(ProblemCode.EVENT_LOOP_STALLED, Instant.now(), "blocked")));
        assertThat(statuses(agent)).containsExactly(503, 503, 503);
        assertThatThrownBy(() -> admin("a", BasicCommand.HEALTH)).hasMessageContaining("unhealthy");
      } finally {
        released.complete(true);
      }
    }
  }

  @Test
  @Tag("long")
  void newNodesThatReachOnlyEachOtherChangeNeitherFilesNorConsul() throws Exception {
    var isPublishing = new CompletableFuture<Boolean>();
    var consul = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    consul.createContext(
        "/v1/catalog/nodes",
        exchange -> {
          isPublishing.complete(true);
          exchange.close();
        });
    consul.start();
    Path source = Files.writeString(directory.resolve("text.rhai"), "rendered");
    Path target = Files.writeString(directory.resolve("text.txt"), "good");
    String settings =
        DISCOVERY.formatted("b")
            + """
            consul = { node = 'b', migration = 'publish', client.address = '127.0.0.1:%s' }
            templates = [{ source = '%s', target = '%s' }]
            """
                .formatted(consul.getAddress().getPort(), source, target);
    try (var silentPeer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Agent other = start("a", bootstrap(silentPeer.getLocalPort()));
        Agent node = start("b", bootstrap(other.gossipAddress().getPort()) + settings)) {
      node.node().catchUp().awaitReady();
      write(node, "INSERT INTO discovery_nodes (name, actor) VALUES ('b', 'earlier')");

      await()
          .atMost(Duration.ofMinutes(1))
          .during(Duration.ofSeconds(3))
          .untilAsserted(() ->
              assertThat(Map.entry(Files.readString(target), isPublishing.isDone()))
                  .isEqualTo(Map.entry("good", false)));
      assertThatThrownBy(() -> new ApiRows(api(node)).query(Statement.of("SELECT 1")))
          .hasMessageContaining("not_caught_up");

      configure("a", "");
      other.reload();
      other.node().moveToCluster(0); // resolves the bootstrap peers without the usual pause
      eventually()
          .until(() -> Files.readString(target).equals("rendered") && isPublishing.isDone());
    } finally {
      consul.stop(0);
    }
  }

  @Test
  @Tag("long")
  void templatesLeaveTheirFilesAloneUntilTheNodeHasCaughtUp() throws Exception {
    Path source =
        Files.writeString(
            directory.resolve("count.rhai"),
            "<%= sql(\"SELECT count(*) AS n FROM t\")[0].n %> rows");
    Path inAgent = Files.writeString(directory.resolve("agent.txt"), "good");
    Path overHttp = Files.writeString(directory.resolve("command.txt"), "good");
    String template = "[[templates]]\nsource = '%s'\ntarget = '%s'".formatted(source, inAgent);
    try (var silentPeer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Agent peer = start("a", "");
        Agent empty = start("b", bootstrap(silentPeer.getLocalPort()) + template);
        var threads = Executors.newSingleThreadExecutor()) {
      write(peer, "INSERT INTO t VALUES (1, 'a'), (2, 'b')");
      var waiting = new CompletableFuture<Boolean>();
      Future<?> command =
          threads.submit(() ->
              new LiveTemplates(
                      _ -> new HttpQuerySource(api(empty), () -> waiting.complete(true)),
                      new TemplateListener() {})
                  .runOnce(List.of(new Template(source, overHttp, List.of()))));
      try {
        eventually().until(waiting::isDone);
        assertThatThrownBy(() -> new ApiRows(api(empty)).query(Statement.of("SELECT 1")))
            .hasMessageContaining("not_caught_up");
        eventually()
            .untilAsserted(
                () -> assertThat(health(empty, "").body()).contains("not_caught_up", "isolated"));
        assertThat(statuses(empty)).containsExactly(200, 200, 503);
        assertThat(health(empty, "?members=1").statusCode()).isEqualTo(503);
        assertThat(inAgent).hasContent("good");

        configure("b", bootstrap(peer.gossipAddress().getPort()) + template);
        empty.reload();
        empty.node().moveToCluster(0); // resolves the bootstrap peers without the usual pause
        command.get();
      } finally {
        command.cancel(true);
      }
      assertThat(overHttp).hasContent("2 rows");
      eventually().untilAsserted(() -> assertThat(inAgent).hasContent("2 rows"));
      assertThat(directory.resolve(".agent.txt.previous")).hasContent("good");
      assertThat(health(empty, "?members=1").body()).doesNotContain("not_caught_up", "isolated");
      assertThat(statuses(empty)).containsExactly(200, 200, 200);
    }
  }

  @Test
  @Tag("long")
  void emptyNodesWithDiscoveryAreNotReadyUntilNoBootstrapPeerIsMissing() throws Exception {
    try (var silentPeer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Agent first = start("a", bootstrap(silentPeer.getLocalPort()) + DISCOVERY.formatted("a"));
        Agent second =
            start("b", bootstrap(first.gossipAddress().getPort()) + DISCOVERY.formatted("b"))) {
      eventually().until(() -> first.node().protocolStats().sync().served() >= 3);
      for (Agent agent : List.of(first, second)) {
        agent.node().catchUp().awaitReady();
        assertThat(agent.node().catchUp().isCaughtUp()).isFalse();
        assertThat(statuses(agent)).containsExactly(200, 200, 503);
      }
      configure("a", DISCOVERY.formatted("a"));
      first.reload();
      first.node().moveToCluster(0); // resolves the bootstrap peers without the usual pause
      eventually().until(() -> health(second, "/ready").statusCode() == 200);
    }
  }

  @Test
  void consulRowsAreCorrectedWhenTheHostsOldRowsArriveLate() throws Exception {
    HttpServer consul =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    consul.createContext(
        "/v1/agent/",
        exchange -> {
          byte[] body =
              (exchange.getRequestURI().getPath().endsWith("services")
                      ? "{\"web\":{\"ID\":\"web\",\"Service\":\"web\",\"Port\":80,\"Tags\":[],\"Meta\":{},\"Address\":\"\"}}"
                      : "{}")
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    consul.start();
    var services = Statement.of("SELECT id, port FROM consul_services");
    try {
      try (Agent peer = start("a", "")) {
        write(
            peer,
            "INSERT INTO consul_services (node, id, port) VALUES ('host', 'web', 1), ('host',"
                + " 'retired', 2)");
        write(peer, "UPDATE consul_services SET port = 8080");
      }
      try (Agent empty =
          start(
              "b",
              "[consul]\nnode = 'host'\nclient.address = '127.0.0.1:"
                  + consul.getAddress().getPort()
                  + "'")) {
        eventually().until(() -> !new ConsulRows(empty.store()).query(services).isEmpty());
        try (Agent peer = start("a", bootstrap(empty.gossipAddress().getPort()))) {
          eventually()
              .untilAsserted(() ->
                  assertThat(new ConsulRows(peer.store()).query(services))
                      .containsExactly(List.of("web", 80L)));
        }
      }
    } finally {
      consul.stop(0);
    }
  }

  @Test
  @Tag("long")
  void nodeRemovalByNameClearsTheCatalogAndTheExpectedBootstrapPeer() throws Exception {
    Agent gone = start("a", DISCOVERY.formatted("a"));
    String settings = bootstrap(gone.gossipAddress().getPort()) + DISCOVERY.formatted("b");
    try (Agent other = start("b", settings)) {
      eventually().until(() -> admin("b", BasicCommand.MEMBERS).contains("name=a"));
      eventually().until(() -> admin("b", BasicCommand.STATUS).contains("name=b"));
      eventually().until(() -> health(other, "/ready").statusCode() == 200);
      Map.of("A", "has not been declared down", "b", "it is this node", "c", "no node named c")
          .forEach((name, reason) ->
              assertThatThrownBy(() -> admin("b", new AdminCommand.RemoveNode(name)))
                  .hasMessageContaining(reason));
      gone.close();
      eventually()
          .ignoreException(ClientException.class)
          .untilAsserted(() -> admin("b", new AdminCommand.RemoveNode("a")));
      assertThat(admin("b", BasicCommand.NODE_NAMES)).contains("name=b").doesNotContain("name=a");
      assertThat(admin("b", BasicCommand.MEMBERSHIP_STATES)).isEqualTo("[]");
      assertThat(other.node().protocolStats().swim().down()).isZero();
      eventually().until(() -> other.node().problems().list().isEmpty());
    } finally {
      gone.close();
    }
    try (Agent restarted = start("b", settings)) {
      eventually().until(restarted.node().catchUp()::isCaughtUp);
      assertThat(restarted.node().unreachablePeers()).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void removalIsRejectedForLiveMembersAndReachesANodeThatWasOffline() throws Exception {
    ActorId gone;
    try (Agent first = start("a", "")) {
      String join = bootstrap(first.gossipAddress().getPort());
      try (Agent member = start("b", join)) {
        gone = member.actor();
        member.node().catchUp().awaitReady();
        for (var rejected :
            Map.of(
                    gone,
                    "has not been declared down",
                    first.actor(),
                    "it is this node",
                    new ActorId(1, 2),
                    "does not know it")
                .entrySet()) {
          assertThatThrownBy(() -> admin("a", new AdminCommand.RemoveMember(rejected.getKey())))
              .isInstanceOf(ClientException.class)
              .hasMessageContaining(rejected.getValue());
        }
      }
      eventually().untilAsserted(() -> assertThat(health(first, "").body()).contains("isolated"));
      admin("a", new AdminCommand.RemoveMember(gone));
      assertThat(first.store().loadGcState().removals().isRemoved(gone)).isTrue();
      assertThat(admin("a", BasicCommand.STATS)).contains("waits_for=null");
      eventually()
          .untilAsserted(() -> assertThat(health(first, "").body()).doesNotContain("isolated"));
    }
    try (Agent first = start("a", "");
        Agent late = start("c", bootstrap(first.gossipAddress().getPort()))) {
      eventually().until(() -> late.store().loadGcState().removals().isRemoved(gone));
    }
  }
}
