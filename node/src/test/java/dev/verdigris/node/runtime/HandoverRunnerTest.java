package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a stopping node waits for and reports.
@Timeout(180)
class HandoverRunnerTest {
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<String> reports = new CopyOnWriteArrayList<>();

  private final NodeHooks hooks =
      new NodeHooks() {
        @Override
        public void start(NodeContext node, ShutdownStack resources) {}

        @Override
        public void onUnconfirmedWrites(String description) {
          reports.add(description);
        }
      };

  @Test
  void onlyTheLastNodeToStopReportsTheWrites() throws Exception {
    try (NodeSupervisor last = start("a", List.of())) {
      try (NodeSupervisor first = join("b", last)) {
        insert(first, 1);
      }
      assertThat(reports).isEmpty();
    }

    assertThat(reports).singleElement().asString().contains("confirmed 1 of its transactions");
  }

  @Test
  void standaloneNodeReportsNothing() throws Exception {
    try (NodeSupervisor node = start("a", List.of())) {
      insert(node, 1);
    }

    assertThat(reports).isEmpty();
  }

  @Test
  void writeOfAnEarlierActorIsReportedIfNoPeerIsUp() throws Exception {
    try (var silentPeer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        NodeSupervisor node = start("a", List.of("127.0.0.1:" + silentPeer.getLocalPort()))) {
      insert(node, 1);
      var earlier = (ActorRuntime) node.current();
      earlier.termination().requestActorEnd();
      await().atMost(TIMEOUT).until(() -> !node.current().equals(earlier));
      assertThat(reports).containsExactly(HandoverRunner.SKIPPED);
      reports.clear();
    }

    assertThat(reports).singleElement().asString().contains("confirmed 1 of its transactions");
  }

  @Test
  void writeOfAnEarlierRunsActorReachesAPeer() throws Exception {
    try (NodeSupervisor earlier = start("b", List.of())) {
      insert(earlier, 1);
    }
    try (var lock = DatabaseLock.acquire(directory.resolve("b"))) {
      lock.endActor(Long.MAX_VALUE);
    }

    // With a peer of its own, a node does not sync at once when another one joins.
    try (NodeSupervisor peer = start("a", List.of());
        NodeSupervisor _ = join("c", peer)) {
      join("b", peer).close();

      await().atMost(TIMEOUT).until(() -> !peer.current().store().actorsWithChanges().isEmpty());
      assertThat(reports).isEmpty();
    }
  }

  private NodeSupervisor join(String name, NodeSupervisor peer) throws Exception {
    NodeSupervisor node =
        start(name, List.of("127.0.0.1:" + peer.current().gossipAddress().getPort()));
    node.current().catchUp().awaitReady();
    return node;
  }

  private NodeSupervisor start(String name, List<String> bootstrap) throws Exception {
    return NodeSupervisor.start(
        new NodeSettings(
            StorageSettings.of(directory.resolve(name)),
            SchemaSettings.of(List.of(Files.writeString(directory.resolve(name + ".sql"), SCHEMA))),
            GossipSettings.of(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), bootstrap, null),
            ReaperConfig.OFF),
        hooks);
  }

  private static void insert(NodeSupervisor node, int id) {
    var _ =
        node.current()
            .store()
            .transact(
                Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (" + id + ")"));
  }
}
