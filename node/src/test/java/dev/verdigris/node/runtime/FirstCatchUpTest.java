package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.database.SnapshotFile;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FirstCatchUpTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path directory;

  @Test
  void standaloneNodeHasCaughtUpUntilItIsGivenPeers() throws Exception {
    try (NodeSupervisor node = start("a", List.of())) {
      await().atMost(Duration.ofMinutes(1)).until(node.current().catchUp()::hasEverCaughtUp);
    }

    assertThat(hasEverCaughtUpWhileIsolated("a")).isFalse();
  }

  @Test
  void catchUpSurvivesARestartButNotARestore() throws Exception {
    try (NodeSupervisor founder = start("a", List.of())) {
      founder
          .current()
          .store()
          .transact(Deadline.NONE, sql -> sql.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)"));
      try (NodeSupervisor node = start("b", peerAt(founder.current().gossipAddress().getPort()))) {
        await().atMost(Duration.ofSeconds(40)).until(node.current().catchUp()::hasEverCaughtUp);
      }
    }
    assertThat(hasEverCaughtUpWhileIsolated("b")).isTrue();

    SnapshotFile.copy(database("b"), database("restored"), () -> false);
    SnapshotFile.removeActorId(database("restored"), () -> false);
    assertThat(hasEverCaughtUpWhileIsolated("restored")).isFalse();
    assertThat(hasEverCaughtUpWhileIsolated("restored")).as("after a timeout").isFalse();
  }

  private boolean hasEverCaughtUpWhileIsolated(String name) throws Exception {
    try (var silent = new DatagramSocket(ANY_PORT);
        NodeSupervisor node = start(name, peerAt(silent.getLocalPort()))) {
      node.current().catchUp().awaitReady();
      return node.current().catchUp().hasEverCaughtUp();
    }
  }

  private static List<String> peerAt(int port) {
    return List.of("127.0.0.1:" + port);
  }

  private Path database(String name) throws Exception {
    return Files.createDirectories(directory.resolve(name)).resolve("state.db");
  }

  private NodeSupervisor start(String name, List<String> peers) throws Exception {
    GossipSettings gossip = GossipSettings.of(ANY_PORT, peers, null);
    return NodeSupervisor.start(
        new NodeSettings(
            StorageSettings.of(database(name)),
            new SchemaSettings(List.of(), true, SchemaSettings.defaultDdl(List.of())),
            new GossipSettings(
                gossip.addresses(),
                gossip.bootstrap(),
                gossip.tls(),
                gossip.memberId(),
                gossip.broadcast(),
                gossip.link(),
                Duration.ZERO,
                gossip.batchDelay()),
            ReaperConfig.OFF),
        NodeHooks.NONE);
  }
}
