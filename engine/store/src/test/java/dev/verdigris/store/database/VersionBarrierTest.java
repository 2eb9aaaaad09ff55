package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.verify.VerifyRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the wait that lets `cluster verify` tell missing transactions from those in flight.
class VersionBarrierTest {
  private static final String INSERT = "INSERT INTO t VALUES (hex(randomblob(8)))";

  private final VerifiedCluster cluster =
      new VerifiedCluster(3, "CREATE TABLE t (id TEXT NOT NULL PRIMARY KEY)");

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void peerThatStaysWithoutATransactionIsBehind() throws InterruptedException {
    cluster.write(1, INSERT);
    cluster.sync(1, 0);

    assertThat(cluster.awaitVersions(0))
        .singleElement()
        .asString()
        .startsWith("2 BEHIND the peer has not applied 1 transaction ");
  }

  @Test
  void noPeerIsEqualToANodeThatIsBehind() throws InterruptedException {
    cluster.write(1, INSERT);
    cluster.write(1, INSERT);
    cluster.sync(1, 2);

    assertThat(cluster.awaitVersions(0))
        .hasSize(2)
        .allMatch(each -> each.contains("BEHIND this node has not applied 2 transactions"));
  }

  @Test
  void clusterPassesAlthoughATransactionIsAlwaysInFlight() throws InterruptedException {
    cluster.write(0, INSERT);
    cluster.beforeRequest =
        request -> {
          if (request instanceof VerifyRequest.Fetch) {
            cluster.syncAll();
            for (int node = 0; node < 3; node++) {
              cluster.write(node, INSERT);
            }
          }
        };

    assertThat(cluster.awaitVersions(0)).isEmpty();
  }

  @Test
  void peerThatDoesNotRespondFails() throws InterruptedException {
    cluster.writeEverywhere(0, INSERT);
    cluster.down.add(2);

    assertThat(cluster.awaitVersions(0)).containsExactly("2 UNREACHABLE down");
  }
}
