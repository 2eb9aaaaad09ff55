package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests tombstone garbage collection after an operator has removed a member.
class MemberRemovalSimulationTest {
  private static final int GONE = 3;
  private static final Duration RETENTION = Duration.ofMinutes(30);

  /// Less than the retention.
  private static final Duration ABSENCE = Duration.ofMinutes(12);

  private static final String CLOCKS = "SELECT id FROM service__vg_clock ORDER BY id";
  private static final String INSERT = "INSERT INTO service VALUES (?, 'a', ?, '')";

  private static SimCluster clusterWithRowsOneAndTwo(long seed) {
    var cluster =
        new SimCluster(
            SimConfig.withoutFaults(4),
            ProtocolConfig.DEFAULT.withRetention(RETENTION),
            seed,
            BugInjection.NONE);
    cluster.run(Duration.ofSeconds(20));
    cluster.write(0, INSERT, 1, 1);
    cluster.write(0, INSERT, 2, 2);
    cluster.run(Duration.ofSeconds(5));
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void removalReachesOfflineNodesSurvivesRestartsAndResurrectsNothing(long seed) {
    try (SimCluster cluster = clusterWithRowsOneAndTwo(seed)) {
      cluster.isolate(GONE);
      cluster.write(GONE, "UPDATE service SET name = 'late' WHERE id = 1");
      cluster.write(GONE, INSERT, 3, 3);
      cluster.write(0, "DELETE FROM service WHERE id = 1");
      cluster.run(ABSENCE);
      cluster.crash(GONE);
      assertThat(cluster.query(1, CLOCKS)).contains(List.of("1"));

      cluster.crash(1);
      cluster.crash(2);
      cluster.removeMember(0, GONE);
      cluster.crash(0);
      List.of(0, 1, 2).forEach(cluster::restart);
      cluster.run(RETENTION);
      for (int node = 0; node < GONE; node++) {
        assertThat(cluster.query(node, CLOCKS)).as("node %d", node).containsExactly(List.of("2"));
        assertThat(cluster.isRemoved(node, GONE)).as("node %d", node).isTrue();
      }

      cluster.heal(GONE);
      cluster.restart(GONE);
      cluster.run(Duration.ofMinutes(3));
      for (int node = 0; node <= GONE; node++) {
        assertThat(cluster.query(node, "SELECT id FROM service ORDER BY id"))
            .as("node %d", node)
            .containsExactly(List.of("2"), List.of("3"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void memberThatReturnsIsNoLongerRemoved(long seed) {
    try (SimCluster cluster = clusterWithRowsOneAndTwo(seed)) {
      cluster.crash(GONE);
      cluster.run(Duration.ofSeconds(40));
      cluster.removeMember(0, GONE);
      cluster.run(Duration.ofSeconds(20));
      cluster.restart(GONE);
      cluster.run(Duration.ofMinutes(3));

      assertThat(cluster.isRemoved(1, GONE)).isFalse();
    }
  }
}
