package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sim.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Verifies that the simulator's checks detect injected bugs.
@Tag("long")
class BugDetectionTest {
  private static final int NODES = 12;

  @Test
  void droppedRelayLeavesSomeNodesWithoutTheChange() {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(20), 1, Bugs.DROPPED_RELAY)) {
      cluster.run(Duration.ofSeconds(15));
      cluster.write(0, "INSERT INTO service (id, name) VALUES (1, 'told to few')");
      cluster.run(Duration.ofSeconds(15));
      List<Integer> reached =
          IntStream.range(0, 20)
              .boxed()
              .filter(node -> !cluster.query(node, "SELECT id FROM service").isEmpty())
              .toList();
      assertThat(reached).hasSizeBetween(2, 19);
    }
  }

  @Test
  void detectsLostGap() {
    assertDetected(Bugs.LOST_GAP, Set.of(Fault.LOSS, Fault.PARTITION), "advertises .* but has");
  }

  @Test
  void detectsVersionRecordedWithoutRows() {
    assertDetected(Bugs.RECORDED_BUT_NOT_STORED, Set.of(), "node 1 has applied .* but shows");
  }

  @Test
  void detectsBrokenMergeRule() {
    assertDetected(Bugs.BROKEN_MERGE_RULE, Set.of(Fault.DELAY), "has applied .* but shows");
  }

  @Test
  void detectsChunkTreatedAsCompleteTransaction() {
    assertDetected(Bugs.CHUNK_TREATED_AS_COMPLETE, Set.of(), "has applied .* but shows|is missing");
  }

  @Test
  void nodeWithoutAcksIsSuspectedOnHealthyNetwork() {
    assertThat(suspicionsWithoutFaults(Bugs.NO_ACK)).isPositive();
    assertThat(suspicionsWithoutFaults(BugInjection.NONE)).isZero();
  }

  private static long suspicionsWithoutFaults(BugInjection bug) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(6), 1, bug)) {
      cluster.run(Duration.ofSeconds(30));
      return cluster.stats().suspicions();
    }
  }

  @Test
  void detectsSuspicionThatNeverExpires() {
    assertThatThrownBy(
            () -> {
              try (var cluster =
                  new SimCluster(SimConfig.withoutFaults(6), 1, Bugs.ENDLESS_SUSPICION)) {
                cluster.run(Duration.ofSeconds(15));
                cluster.crash(3);
                cluster.awaitConvergence();
              }
            })
        .isInstanceOf(SimulationFailure.class)
        .message()
        .contains("sees node 3 as SUSPECT");
  }

  @Test
  void detectsDecreasingIncarnation() {
    assertDetected(
        Bugs.INCARNATION_REVERTED,
        Set.of(Fault.ONE_WAY_CUT, Fault.DELAY, Fault.LOSS),
        "its incarnation fell");
  }

  @Test
  void detectsChunkSentMoreThanThreeTimes() {
    assertDetected(Bugs.REPEATED_RELAY, Set.of(Fault.LOSS), "sent the same chunk 4 times");
  }

  @Test
  void detectsConcurrentBatches() {
    assertDetected(Bugs.TWO_BATCHES, Set.of(), "a second batch");
  }

  @Test
  void detectsVersionOmittedFromSync() {
    assertDetected(
        Bugs.LAST_VERSION_NOT_SERVED, Set.of(Fault.ABSENCE, Fault.LOSS), "is missing changes of");
  }

  @Test
  void detectsPartialVersionsOmittedFromSync() {
    assertDetected(Bugs.PARTS_NOT_SERVED, Set.of(), "is missing changes of");
  }

  @Test
  void detectsLeakedSyncSession() {
    assertDetected(
        Bugs.SESSION_NOT_CLOSED, Set.of(Fault.LOSS), "keeps \\d+ streams|no convergence");
  }

  @Test
  void detectsOverstatedHeadVersion() {
    assertDetected(
        Bugs.HEAD_ONE_TOO_HIGH,
        Set.of(Fault.PARTITION),
        "advertises .* but has|claims to have caught up");
  }

  @Test
  void detectsIgnoredDeletions() {
    assertDetected(Bugs.DELETIONS_IGNORED, Set.of(), "still shows|but shows");
  }

  /// Asserts that at least one of five short runs fails with the symptom.
  private static void assertDetected(BugInjection bug, Set<Fault> faults, String symptom) {
    Duration convergenceTimeout = faults.isEmpty() ? Duration.ofSeconds(30) : Duration.ofMinutes(3);
    var config =
        new SimConfig(NODES, faults, Duration.ofSeconds(15), 60, 600, false, convergenceTimeout);
    assertThatThrownBy(
            () -> {
              for (long seed = 1; seed <= 5; seed++) {
                try (var cluster = new SimCluster(config, seed, bug)) {
                  cluster.runWorkload();
                }
              }
            })
        .isInstanceOf(SimulationFailure.class)
        .message()
        .containsPattern(symptom)
        .contains("seed ", "replay: ");
  }

  @Test
  void sameRunsConvergeWithoutInjectedBug() {
    var config =
        new SimConfig(
            NODES,
            Set.of(Fault.LOSS, Fault.PARTITION, Fault.DELAY),
            Duration.ofSeconds(15),
            60,
            600,
            false,
            Duration.ofMinutes(3));
    for (long seed = 1; seed <= 5; seed++) {
      try (var cluster = new SimCluster(config, seed)) {
        assertThat(cluster.runWorkload().commits()).isGreaterThan(40);
      }
    }
  }
}
