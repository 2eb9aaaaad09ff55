package dev.verdigris.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class VerdigrisClusterTest {
  @RegisterExtension
  final VerdigrisCluster cluster =
      VerdigrisCluster.ofSize(3).withSchema("CREATE TABLE t (id INTEGER PRIMARY KEY)");

  private List<Long> ids(int node) {
    return cluster.node(node).query("SELECT id FROM t ORDER BY id").stream()
        .map(row -> row.getLong("id"))
        .toList();
  }

  @Test
  void partitionKeepsWritesApartUntilItHeals() {
    cluster.partition(0);
    cluster.node(0).execute("INSERT INTO t VALUES (1)");
    cluster.node(1).execute("INSERT INTO t VALUES (2)");
    cluster.awaitConvergence(1, 2);

    assertThatThrownBy(() -> cluster.withTimeout(Duration.ofSeconds(1)).awaitConvergence())
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("did not converge", "still partitioned");
    assertThat(ids(0)).containsExactly(1L);
    assertThat(ids(2)).containsExactly(2L);

    cluster.heal();
    cluster.withTimeout(Duration.ofMinutes(2)).awaitConvergence();

    assertThat(List.of(ids(0), ids(1), ids(2))).containsOnly(List.of(1L, 2L));
  }

  @Test
  void restartedNodeKeepsItsIdentityAndCatchesUp() {
    String actor = cluster.node(2).actorId();
    cluster.stop(2);
    cluster.node(0).execute("INSERT INTO t VALUES (1)");
    cluster.awaitConvergence();
    assertThatThrownBy(() -> cluster.node(2)).hasMessage("node 2 is stopped");

    cluster.start(2);
    cluster.awaitConvergence();

    assertThat(cluster.node(2).actorId()).isEqualTo(actor);
    assertThat(ids(2)).containsExactly(1L);
  }
}
