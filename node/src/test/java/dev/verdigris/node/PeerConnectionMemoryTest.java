package dev.verdigris.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("long")
@Isolated("all nodes in the process share the memory plan")
class PeerConnectionMemoryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void memoryPlanCountsConnectionsUntilTheirNodesClose(@TempDir Path directory) {
    try (VerdigrisNode first = VerdigrisNode.builder(directory.resolve("a")).start();
        VerdigrisNode second =
            VerdigrisNode.builder(directory.resolve("b"))
                .bootstrap(first.gossipAddress())
                .start()) {
      assertThat(second.awaitReady(TIMEOUT)).isTrue();
      await().atMost(TIMEOUT).until(() -> usedBytes() >= 2 * MemoryPlan.PEER_CONNECTION_BYTES);
    }
    assertThat(usedBytes()).isZero();
  }

  private static long usedBytes() {
    return MemoryPlan.PROCESS.usedBytes(MemoryUse.PEERS);
  }
}
