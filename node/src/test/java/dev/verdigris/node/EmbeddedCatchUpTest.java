package dev.verdigris.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedCatchUpTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  @TempDir private Path directory;

  @Test
  void newNodeHasItsPeersRowsOnceItIsReady() {
    try (VerdigrisNode first = VerdigrisNode.builder(directory.resolve("a")).start()) {
      assertThat(first.awaitReady(TIMEOUT)).isTrue();
      first.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)");
      first.execute("INSERT INTO t SELECT value FROM generate_series(1, 500)");
      try (VerdigrisNode second =
          VerdigrisNode.builder(directory.resolve("b")).bootstrap(first.gossipAddress()).start()) {
        assertThat(second.awaitReady(TIMEOUT)).isTrue();
        assertThat(second.query("SELECT id FROM t")).hasSize(500);
        assertThat(second.isCaughtUp()).isTrue();
      }
    }
  }

  @Test
  void nodeWhosePeerIsDownBecomesReadyAtTheTimeoutAndReportsWhy() throws Exception {
    try (var silentPeer = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        VerdigrisNode node =
            VerdigrisNode.builder(directory)
                .bootstrap((InetSocketAddress) silentPeer.getLocalSocketAddress())
                .catchUpTimeout(Duration.ZERO)
                .start()) {
      assertThat(node.awaitReady(TIMEOUT)).isTrue();
      assertThat(node.isCaughtUp()).isFalse();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(node.problems())
                  .extracting(Problem::code)
                  .contains("not_caught_up", "isolated"));
    }
  }
}
