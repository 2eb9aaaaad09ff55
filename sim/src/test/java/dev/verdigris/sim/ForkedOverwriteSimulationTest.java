package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Position;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sim.fault.FaultyStores;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restored node overwrites a value, under a version number that the reader has from before the restore.
/// The reader then syncs the now empty earlier version, and seems to be missing nothing.
class ForkedOverwriteSimulationTest {
  private static final int WRITER = 0;
  private static final int RESTORED = 1;
  private static final int READER = 2;
  private static final Duration SYNC_TIME = Duration.ofSeconds(30);

  @ParameterizedTest
  @ValueSource(longs = 1)
  void tokenWaitsUntilTheOverwriteIsReissued(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), seed)) {
      Position token = overwriteOnTheOtherBranch(cluster);

      assertThat(valueOnReaderAfter(cluster, READER, applied(token), SYNC_TIME))
          .containsExactly("overwritten");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void replicaCountsOnlyOnceTheOverwriteIsReissued(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), seed)) {
      Position token = overwriteOnTheOtherBranch(cluster);

      assertThat(valueOnReaderAfter(cluster, WRITER, new WaitGoal.Replicated(token, 1), SYNC_TIME))
          .containsExactly("overwritten");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void recoveredForkDoesNotDelayTokens(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), seed)) {
      overwriteOnTheOtherBranch(cluster);
      cluster.run(SYNC_TIME.multipliedBy(2));
      cluster.crash(READER);
      Position token = write(cluster, WRITER, "UPDATE service SET name = 'later'");
      cluster.restart(READER);

      assertThat(valueOnReaderAfter(cluster, READER, applied(token), Duration.ofMillis(900)))
          .containsExactly("later");
    }
  }

  /// Returns the token of the overwritten write. The reader has just started, and the restored node is down.
  private static Position overwriteOnTheOtherBranch(SimCluster cluster) {
    cluster.run(SYNC_TIME);
    write(cluster, WRITER, "INSERT INTO service (id, name) VALUES (1, 'old')");
    FaultyStores.DiskImage image = cluster.hostFaults().copyDisk(RESTORED);
    cluster.crash(WRITER);
    write(cluster, RESTORED, "INSERT INTO service (id) VALUES (2)");
    assertThat(image.restoreTo(RESTORED)).isTrue();
    cluster.crash(READER);
    cluster.restart(WRITER);
    Position token = write(cluster, WRITER, "UPDATE service SET name = 'written'");
    write(cluster, RESTORED, "UPDATE service SET name = 'overwritten'");
    cluster.crash(RESTORED);
    cluster.restart(READER);
    return token;
  }

  private static Position write(SimCluster cluster, int index, String sql) {
    return new TokenClient(cluster).write(index, sql, SYNC_TIME);
  }

  private static WaitGoal applied(Position token) {
    return new WaitGoal.Applied(List.of(token));
  }

  /// Returns the reader's value at the moment when a wait on a host succeeds, or nothing if it fails.
  private static List<String> valueOnReaderAfter(
      SimCluster cluster, int index, WaitGoal goal, Duration timeout) {
    return new TokenClient(cluster).nameAfter(index, goal, timeout, READER);
  }
}
