package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.healthtracker.Explanation;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests how node `a` judges the instances of node `b` by their ports.
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class PeerProbesTest {
  private static final String STATUSES = "SELECT status FROM discovery_instances ORDER BY id";

  @TempDir private Path directory;
  private final List<ServerSocket> sockets = new ArrayList<>();
  private TestNodes nodes;
  private TestNode a;
  private TestNode b;

  @BeforeEach
  void startNodes() throws Exception {
    nodes = new TestNodes(directory);
    a = nodes.add("a").start();
    b = nodes.add("b").start();
  }

  @AfterEach
  void stopNodes() throws IOException {
    nodes.close();
    for (ServerSocket each : sockets) {
      each.close();
    }
  }

  private ServerSocket listen() throws IOException {
    return listen(ReservedPort.reserve().number());
  }

  private ServerSocket listen(int port) throws IOException {
    var socket = new ServerSocket();
    socket.setReuseAddress(true);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
    sockets.add(socket);
    return socket;
  }

  /// Registers an instance of `web` with a TCP check, which peers replace by a test of its port.
  private ServerSocket registerInstance(String id) throws Exception {
    ServerSocket socket = listen();
    b.register(
        "{'name':'web','id':'%s','port':%2$d,'meta':{'keep_unsupervised':'port'},'check':{'tcp':'127.0.0.1:%2$d','interval':'1h'}}",
        id, socket.getLocalPort());
    return socket;
  }

  private List<String> watch(TestNode node) {
    var seen = new CopyOnWriteArrayList<String>();
    node.catalog().watch(new Topic.OfService("web"), () -> seen.addAll(node.instances("web")));
    return seen;
  }

  private Explanation explain(int instance) {
    return a.registry().health().explain("web", List.of()).get(instance);
  }

  private void awaitLiveness(NodeLiveness expected) {
    eventually(
        () -> assertThat(requireNonNull(a.catalog().node("b")).liveness()).isEqualTo(expected));
  }

  @Test
  void instanceOutlivesItsAgentUntilItsPortClosesAndOnlyTheOwnerBringsItBack() throws Exception {
    registerInstance("1");
    ServerSocket second = registerInstance("2");
    a.expect("web", "b/1=passing", "b/2=passing");
    // A killed node writes no more rows.
    eventually(() -> assertThat(a.query(STATUSES)).containsExactly("passing", "passing"));
    List<String> seen = watch(a);

    b.kill();
    awaitLiveness(NodeLiveness.UNSUPERVISED);
    assertThat(seen).contains("b/2=passing").doesNotContain("b/2=critical");
    assertThat(explain(0).reason()).startsWith("unsupervised");
    assertThat(explain(0).observations())
        .extracting(each -> each.observer() + " " + each.subject() + " " + each.result())
        .containsExactly("b check service:1 passing", "a agent down", "a port open");
    second.close();
    a.expect("web", "b/1=passing", "b/2=critical");
    eventually(() -> assertThat(a.query(STATUSES)).containsExactly("passing", "critical"));
    assertThat(explain(1).isReturned()).isFalse();

    listen(second.getLocalPort());
    long probes = a.registry().health().probes();
    eventually(() -> assertThat(a.registry().health().probes()).isGreaterThan(probes + 1));
    assertThat(a.instances("web")).containsExactly("b/1=passing", "b/2=critical");
    b.start();

    a.expect("web", "b/1=passing", "b/2=passing");
    eventually(() -> assertThat(a.query(STATUSES)).containsExactly("passing", "passing"));
    assertThat(seen).doesNotContain("b/1=critical");
  }

  @Test
  void droppedInstanceStaysOutUntilItsRestartedOwnerHasCheckedIt() throws Exception {
    ServerSocket port = listen();
    ServerSocket health = listen();
    b.register(
        "{'name':'web','port':%d,'meta':{'keep_unsupervised':'port'},'check':{'http':'http://127.0.0.1:%d/','interval':'1h','timeout':'1h','failures_before_critical':5}}",
        port.getLocalPort(), health.getLocalPort());
    respond(health, "200 OK");
    a.expect("web", "b/web=passing");
    eventually(() -> assertThat(a.query(STATUSES)).containsExactly("passing"));
    b.stop();
    port.close();
    a.expect("web", "b/web=critical");
    List<String> seen = watch(a);

    b.start();
    awaitLiveness(NodeLiveness.ALIVE);

    assertThat(explain(0).reason()).contains("has not checked it yet");
    assertThat(b.instances("web")).containsExactly("b/web=critical");
    respond(health, "500 Broken");
    eventually(() -> assertThat(explain(0).reason()).isEqualTo("check service:web is critical"));
    assertThat(seen).doesNotContain("b/web=passing");
    eventually(() ->
        assertThat(a.query("SELECT status FROM discovery_checks")).containsExactly("critical"));
    eventually(
        () -> assertThat(a.query("SELECT name FROM __vg_down_nodes")).containsExactly("b/web"));
  }

  private static void respond(ServerSocket server, String status) throws IOException {
    try (Socket client = server.accept()) {
      client
          .getOutputStream()
          .write(
              ("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      client.getInputStream().readAllBytes();
    }
  }

  @Test
  void peerKeepsAnInstanceOnlyForTheConfiguredTime() throws Exception {
    ServerSocket port = listen();
    b.register("{'name':'web','port':%d}", port.getLocalPort());
    a.expect("web", "b/web=passing");
    b.stop();
    awaitLiveness(NodeLiveness.UNSUPERVISED);

    a.unsupervisedMax = Duration.ofMillis(1);
    a.reload();

    awaitLiveness(NodeLiveness.FAILED);
    assertThat(a.instances("web")).containsExactly("b/web=critical");
    assertThat(explain(0).reason()).contains("keep_unsupervised_for");
  }

  @Test
  void forgedRowWithAnOverlongIdIsNotProbed() throws Exception {
    ServerSocket port = registerInstance("1");
    a.expect("web", "b/1=passing");
    b.port.isCutOff = true;
    a.execute(
        "INSERT INTO discovery_services (node, id, name, port) VALUES ('b', hex(zeroblob(1000)), 'web', %d)"
            .formatted(port.getLocalPort()));

    awaitLiveness(NodeLiveness.UNSUPERVISED);

    assertThat(explain(0).reason()).contains("no address and port that peers may probe");
    assertThat(explain(1).isReturned()).isTrue();
  }

  @Test
  void zeroTimeDropsInstancesWithTheirAgentAndProbesNothing() throws Exception {
    a.unsupervisedMax = Duration.ZERO;
    a.reload();
    registerInstance("1");
    a.expect("web", "b/1=passing");

    b.stop();

    a.expect("web", "b/1=critical");
    assertThat(a.registry().health().probes()).isZero();
  }

  @Test
  void isolatedNodeDoesNotRestoreAnInstanceThatFailedItsRemoteProbes() throws Exception {
    nodes.add("c").start();
    ServerSocket closed = listen();
    closed.close();
    b.register("{'name':'web','port':%d,'meta':{'probe_remotely':'true'}}", closed.getLocalPort());
    a.expect("web", "b/web=critical");

    a.port.isCutOff = true;

    awaitLiveness(NodeLiveness.UNREACHABLE);
    assertThat(a.instances("web")).containsExactly("b/web=critical");
  }

  @Test
  void leavingDropsReachableInstancesUntilTheNextStart() throws Exception {
    registerInstance("1");
    a.expect("web", "b/1=passing");

    b.registry().leave();
    assertThat(b.instances("web")).containsExactly("b/1=critical");
    a.expect("web", "b/1=critical");
    b.stop();
    assertThat(explain(0).reason()).isEqualTo("its node has left");
    assertThat(a.registry().leftNodes()).containsExactly("b");
    b.start();

    a.expect("web", "b/1=passing");
  }

  @Test
  void instanceThatAsksForRemoteProbesIsLeftOutWhileTheyFail() throws Exception {
    ServerSocket closed = listen();
    closed.close();
    b.register("{'name':'web','id':'1','port':%d}", closed.getLocalPort());
    b.register(
        "{'name':'web','id':'2','port':%d,'meta':{'probe_remotely':'true'}}",
        closed.getLocalPort());

    a.expect("web", "b/1=passing", "b/2=critical");
    b.expect("web", "b/1=passing", "b/2=critical");
    eventually(() -> assertThat(b.query(STATUSES)).containsExactly("passing", "critical"));
    listen(closed.getLocalPort());

    a.expect("web", "b/1=passing", "b/2=passing");
    b.expect("web", "b/1=passing", "b/2=passing");
  }
}
