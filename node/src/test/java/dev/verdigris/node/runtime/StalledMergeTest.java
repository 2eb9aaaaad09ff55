package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class StalledMergeTest {
  @TempDir private Path directory;

  /// Stops the thread that merges, as a disk that does not respond would.
  private static final class Stall implements MergeListener {
    private final Semaphore stalled = new Semaphore(0);
    private final Semaphore resumed = new Semaphore(0);

    @Override
    public void merged(long nanos) {
      stalled.release();
      resumed.acquireUninterruptibly();
    }
  }

  @Test
  void membershipRespondsWhileASmallMergeIsStalled() throws Exception {
    var stall = new Stall();
    try (NodeSupervisor writer = start("writer", List.of());
        NodeSupervisor peer = start("peer", List.of(peerOf(writer)))) {
      await().atMost(Duration.ofSeconds(60)).until(() -> writer.current().members().size() == 1);
      peer.current().addMergeListener(stall);
      try {
        for (int row = 0; row < 10; row++) {
          String insert = "INSERT INTO t VALUES (" + row + ")";
          writer.current().store().transact(Deadline.NONE, session -> session.execute(insert));
          stall.stalled.acquire();
          var members = new FutureTask<>(peer.current()::members);
          Thread.startVirtualThread(members);
          assertThat(members).succeedsWithin(Duration.ofSeconds(20));
          stall.resumed.release();
        }
      } finally {
        stall.resumed.release(1_000);
      }
    }
  }

  private static String peerOf(NodeSupervisor node) {
    return "127.0.0.1:" + node.current().gossipAddress().getPort();
  }

  private NodeSupervisor start(String name, List<String> bootstrap) throws Exception {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    NodeSupervisor node =
        NodeSupervisor.start(
            new NodeSettings(
                StorageSettings.of(directory.resolve(name + ".db")),
                SchemaSettings.of(List.of()),
                GossipSettings.of(anyPort, bootstrap, null),
                ReaperConfig.OFF),
            NodeHooks.NONE);
    node.current()
        .store()
        .applySchema(Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
    return node;
  }
}
