package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the catalog of a node whose rows a peer has deleted and collected during its absence.
@Tag("long")
class StaleCatalogTest {
  @Test
  void staleNodeServesItsStoredCatalogAndThenPublishesItsRowsAgain(@TempDir Path directory)
      throws Exception {
    try (var nodes = new TestNodes(directory)) {
      TestNode peer = nodes.add("peer").start();
      TestNode away = nodes.add("away").start();
      away.register("{'name':'web'}");
      eventually(() -> assertThat(peer.instances("web")).hasSize(1));
      away.stop();
      peer.stop();
      deleteAndCollectRowsOfAway(peer);
      peer.catchUpTimeout = Duration.ofMillis(1);
      peer.start();
      // A peer with this problem rejects the comparison of keys.
      peer.context().problems().raise(ProblemCode.CORRUPT_DATABASE, "injected");

      away.catchUpTimeout = Duration.ofHours(1);
      away.start();
      assertThat(away.context().problems().has(ProblemCode.STALE)).isTrue();
      assertThat(away.instances("web")).containsExactly("away/web=passing");

      peer.context().problems().clear(ProblemCode.CORRUPT_DATABASE);
      eventually(() -> assertThat(peer.instances("web")).containsExactly("away/web=passing"));
    }
  }

  private static void deleteAndCollectRowsOfAway(TestNode stopped) {
    try (Replica replica =
        Replica.open(
            ReplicaConfig.file(stopped.data.resolve("state.db"), null),
            new HybridClock(() -> System.currentTimeMillis() * 1_000_000))) {
      replica.transact(session ->
          session.execute("DELETE FROM discovery_services WHERE node = 'away'")
              + session.execute("DELETE FROM discovery_nodes WHERE name = 'away'"));
      for (int scan = 0; scan < 2; scan++) { // the first scan only stores the marks
        replica.reap(_ -> new Reaper.Rule(Long.MAX_VALUE, null));
      }
    }
  }
}
