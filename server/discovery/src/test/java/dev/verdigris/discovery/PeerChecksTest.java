package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.healthtracker.Explanation;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests how node `a` runs the checks of node `b`, over real sockets. The simulation covers the timing.
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class PeerChecksTest {
  @TempDir private Path directory;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile int status = 200;
  private HttpServer server;
  private int port;
  private TestNodes nodes;
  private TestNode a;
  private TestNode b;

  @BeforeEach
  void start() throws Exception {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    server.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestHeaders().getFirst("Host") + exchange.getRequestURI());
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
    port = server.getAddress().getPort();
    nodes = new TestNodes(directory);
    a = nodes.add("a").start();
    b = nodes.add("b").start();
  }

  @AfterEach
  void stop() throws IOException {
    nodes.close();
    server.stop(0);
  }

  /// Registers an instance, and waits until its row passes, because a killed node writes no more rows.
  private void register(String id, int instancePort, String fields) throws Exception {
    b.register("{'name':'web','id':'%s','port':%d,%s}", id, instancePort, fields);
    String row = "SELECT status FROM discovery_instances WHERE id = '%s'".formatted(id);
    eventually(() -> assertThat(a.query(row)).containsExactly("passing"));
    eventually(() -> assertThat(a.instances("web")).contains("b/" + id + "=passing"));
  }

  private String http(String path, String more) {
    return "'check':{'http':'http://localhost:%d%s','interval':'1s'%s}".formatted(port, path, more);
  }

  private Explanation explain(int instance) {
    return a.registry().health().explain("web", List.of()).get(instance);
  }

  private void awaitOwnerDown() {
    eventually(() ->
        assertThat(requireNonNull(a.catalog().node("b")).liveness())
            .isNotEqualTo(NodeLiveness.ALIVE));
  }

  @Test
  void instanceOfACrashedAgentFollowsItsHttpCheck() throws Exception {
    register("1", port, http("/health", ""));

    b.kill();
    awaitOwnerDown();
    a.expect("web", "b/1=passing");

    status = 503;
    eventually(() -> assertThat(explain(0).reason()).contains("fails the checks that peers run"));
    assertThat(a.instances("web")).containsExactly("b/1=critical");

    status = 429;
    a.expect("web", "b/1=passing");
    assertThat(explain(0).evidence()).isEqualTo("current");
    assertThat(requests).containsOnly("localhost:" + port + "/health");
  }

  @Test
  void tcpCheckOfAHungApplicationFailsAlthoughItsPortIsOpen() throws Exception {
    try (var hung = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      String check = "'check':{'tcp':'127.0.0.1:%d','interval':'1s'}";
      register("hung", hung.getLocalPort(), check.formatted(hung.getLocalPort()));
      register("live", port, check.formatted(port));

      b.kill();

      eventually(() -> assertThat(explain(0).reason()).contains("fails the TCP check"));
      a.expect("web", "b/hung=critical", "b/live=passing");
    }
  }

  @Test
  void whatPeersCannotCheckSurvivesARestartButNotACrash() throws Exception {
    register("header", port, http("/secret", ",'header':{'X-Key':['k']}"));
    register("off", port, "'meta':{'keep_unsupervised':'flase'}");
    register("ttl", port, "'check':{'ttl':'1h','status':'passing'}");

    b.stop();
    requests.clear();
    awaitOwnerDown();
    eventually(
        () -> assertThat(explain(2).observations()).anyMatch(each -> each.result().equals("open")));
    a.expect("web", "b/header=passing", "b/off=critical", "b/ttl=passing");
    assertThat(requests).isEmpty();

    b.start();
    a.expect("web", "b/header=passing", "b/off=passing", "b/ttl=passing");
    b.kill();

    a.expect("web", "b/header=critical", "b/off=critical", "b/ttl=critical");
    eventually(() -> assertThat(explain(2).reason()).contains("a check that peers cannot run"));
    assertThat(explain(2).observations().getLast().result()).isEqualTo("open");
  }

  @Test
  void restartDoesNotKeepAnInstancePastItsTtl() throws Exception {
    register("long", port, "'check':{'ttl':'1h','status':'passing'}");
    b.register(
        "{'name':'web','id':'short','port':%d,'check':{'ttl':'3s','status':'passing'}}", port);
    eventually(() -> assertThat(a.instances("web")).hasSize(2));

    b.stop();

    a.expect("web", "b/long=passing", "b/short=critical");
  }

  @Test
  void endpointThatRefusesPeersCountsAsAnOpenPortDuringARestart() throws Exception {
    register("1", port, http("/", ",'failures_before_critical':1000"));
    status = 403;

    b.stop();
    requests.clear();

    eventually(() -> assertThat(requests).hasSizeGreaterThan(1));
    a.expect("web", "b/1=passing");
    assertThat(explain(0).reason()).contains("its port is open", "keep_restarting_for");
  }

  @Test
  void instanceThatAsksForRemoteProbesMustPassItsCheckFromOutside() throws Exception {
    String once =
        "'check':{'http':'http://localhost:%d/','interval':'1s','failures_before_critical':1000}";
    register("1", port, "'meta':{'probe_remotely':'true'}," + once.formatted(port));

    status = 500;

    a.expect("web", "b/1=critical");
    assertThat(b.check("1").status()).isEqualTo(Status.PASSING);
  }

  @Test
  void explanationNamesTheRegionToWhichAServiceFailsOver() throws Exception {
    register("1", port, "'check':{'ttl':'1h','status':'passing'}");
    b.register("{'name':'remote'}");
    a.expect("remote", "b/remote=passing");
    List<Instance> remote = a.catalog().service("remote").instances();
    assertThat(a.registry().health().explain("web", remote)).hasSize(1);

    b.registry().updateTtl("service:1", Status.CRITICAL, "");
    a.expect("web", "b/1=critical");

    assertThat(a.registry().health().explain("web", remote).getLast())
        .extracting(Explanation::evidence, Explanation::reason)
        .containsExactly(
            "other_region", "no local instance is healthy, so the service fails over to dc1");
  }

  @Test
  void instanceAtAnotherPortIsCriticalUntilItPassesThere() throws Exception {
    register("1", port, http("/", ""));

    try (var hung = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      b.register(
          "{'name':'web','id':'1','port':%d,'check':{'http':'http://localhost:%1$d/','interval':'1h','timeout':'1h'}}",
          hung.getLocalPort());

      assertThat(b.instances("web")).containsExactly("b/1=critical");
      a.expect("web", "b/1=critical");
    }
  }
}
