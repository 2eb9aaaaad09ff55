package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.store.database.SnapshotFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a joining, restored or isolated node draws no conclusion from what it has not received.
@Tag("long")
@Timeout(120)
class PartialViewTest {
  private static final String SERVICES = "SELECT id FROM discovery_services";
  private static final Map<String, String> RUNNER = Map.of("run_external_checks", "true");

  /// Longer than a node waits before it serves a stored catalog, and than two external results take.
  private static final Duration OBSERVATION = Duration.ofSeconds(4);

  @TempDir private Path directory;
  private TestNodes nodes;
  private TestNode a;
  private TestNode b;

  /// Reserves a port that refuses connections.
  private final Socket refusing = new Socket();

  @BeforeEach
  void startNodes() throws Exception {
    refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    nodes = new TestNodes(directory);
    a = nodes.add("a").start();
    b = nodes.add("b").start();
  }

  @AfterEach
  void stopNodes() throws IOException {
    nodes.close();
    refusing.close();
  }

  /// The package starts a node before `join` gives it peers.
  @Test
  void joiningNodeDoesNotServeTheCatalogThatItHadAlone() throws Exception {
    a.register("{'name':'web'}");
    TestNode joining = nodes.addStandalone("c").start();
    joining.register("{'name':'web'}");
    joining.expect("web", "c/web=passing");
    joining.stop();
    joining.joins(a);
    a.port.isCutOff = true;

    joining.launch();

    await()
        .atMost(Duration.ofMinutes(1))
        .during(OBSERVATION)
        .until(() -> !joining.catalog().isReady());
    a.port.isCutOff = false;
    eventually(() -> assertThat(joining.catalog().isReady()).isTrue());
    assertThat(joining.instances("web")).anyMatch(instance -> instance.startsWith("a/web"));
  }

  @Test
  void standaloneNodeWhoseFirstPeerNeverStartsServesItsCatalogAfterTheTimeout() throws Exception {
    TestNode first = nodes.addStandalone("c").start();
    first.register("{'name':'web'}");
    first.expect("web", "c/web=passing");
    first.stop();
    first.joins(nodes.addStandalone("d"));
    first.catchUpTimeout = Duration.ZERO;

    first.start();

    first.expect("web", "c/web=passing");
  }

  @Test
  void restoredNodeWaitsForItsCurrentRegistrations() throws Exception {
    b.register("{'name':'web','id':'old'}");
    backUp();
    b.registry().deregister("b", "old");
    b.register("{'name':'web','id':'new'}");
    restoreWhileCutOff("new");

    await().atMost(Duration.ofMinutes(1)).during(OBSERVATION).until(() -> !b.catalog().isReady());
    a.port.isCutOff = false;

    b.expect("web", "b/new=passing");
  }

  @Test
  void restoredNodeThatHasStoppedWaitingKeepsLaterRegistrations() throws Exception {
    b.register("{'name':'web','id':'old'}");
    backUp();
    b.register("{'name':'web','id':'new','check':{'ttl':'1h'}}");
    b.catchUpTimeout = Duration.ZERO;
    restoreWhileCutOff("new", "old");
    eventually(() -> assertThat(b.catalog().isReady()).isTrue());
    b.registry().deregister("b", "old");

    a.port.isCutOff = false;

    await()
        .atMost(Duration.ofSeconds(40))
        .ignoreExceptions()
        .untilAsserted(() -> b.registry().updateTtl("service:new", Status.PASSING, ""));
    a.expect("web", "b/new=passing");
  }

  @Test
  void externalInstanceIsRemovedOnlyOnceItsRunnerHasPeers() throws Exception {
    registerFailingExternal("1ms");
    b.stop();
    a.port.isCutOff = true;
    b.meta = RUNNER;
    b.start();

    assertInstanceStays();
    a.port.isCutOff = false;

    a.expect("db");
  }

  @Test
  void externalInstanceIsNotRemovedBecauseOfAnOldStatusAlone() throws Exception {
    registerFailingExternal("1h");
    b.execute("UPDATE discovery_checks SET changed_at = 1");
    b.meta = RUNNER;
    b.reload();

    assertInstanceStays();
  }

  @Test
  void nodeWithANewDiskKeepsItsInstanceThatWasCriticalLongAgo() throws Exception {
    b.register("{'name':'db','check':{'ttl':'1h','deregister_critical_service_after':'1h'}}");
    eventually(() -> assertThat(a.query(SERVICES)).containsExactly("db"));
    b.stop();
    b.loseDisk();
    a.execute("UPDATE discovery_checks SET changed_at = 1");

    b.start();

    b.expect("db", "b/db=critical");
    assertInstanceStays();
  }

  @Test
  void restoredNodeThatIsCutOffRemovesNoOtherHost() throws Exception {
    a.register("{'name':'web'}");
    eventually(() -> assertThat(b.query(SERVICES)).containsExactly("web"));
    backUp();
    b.catchUpTimeout = Duration.ZERO;
    b.removeAfter = Duration.ofMillis(1);

    restoreWhileCutOff("web");

    eventually(() -> assertThat(b.catalog().isReady()).isTrue());
    eventually(() -> assertThat(b.registry().membership().downSince()).containsKey("a"));
    await()
        .atMost(Duration.ofMinutes(1))
        .during(OBSERVATION)
        .untilAsserted(() -> assertThat(b.query(SERVICES)).containsExactly("web"));
  }

  private void backUp() {
    SnapshotFile.copy(b.data.resolve("state.db"), directory.resolve("backup.db"), () -> false);
    SnapshotFile.removeActorId(directory.resolve("backup.db"), () -> false);
  }

  /// @param replicated the instances that the peer must have first
  private void restoreWhileCutOff(String... replicated) throws Exception {
    eventually(() -> assertThat(a.query(SERVICES)).containsExactlyInAnyOrder(replicated));
    b.stop();
    b.loseDisk();
    Files.copy(directory.resolve("backup.db"), Files.createDirectories(b.data).resolve("state.db"));
    a.port.isCutOff = true;
    b.launch();
  }

  private void registerFailingExternal(String deregisterAfter) throws Exception {
    String definition =
        "{'TCP':'127.0.0.1:%s','Interval':'1s','DeregisterCriticalServiceAfter':'%s'}"
            .formatted(refusing.getLocalPort(), deregisterAfter)
            .replace('\'', '"');
    var check = new Check("up", "up", "db", "", Status.CRITICAL, "refused", "", 0, definition);
    b.registry()
        .registerExternal(
            Node.of("managed", "127.0.0.1"), false, Service.of("db", "db", "", 0), List.of(check));
    a.expect("db", "managed/db=critical");
  }

  private void assertInstanceStays() {
    await()
        .atMost(Duration.ofMinutes(1))
        .during(OBSERVATION)
        .untilAsserted(() -> assertThat(b.instances("db")).hasSize(1));
  }
}
