package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests when nodes with empty disks claim to have caught up. Hosts 0 to 2 are the bootstrap peers.
class EmptyNodeSimulationTest {
  private static final int NODES = 6;
  private static final int ROWS = 150;

  /// The number of rows that each host showed at the moment of its latest claim.
  private final Map<Integer, Integer> rowsAtClaim = new TreeMap<>();

  private final List<Integer> timedOut = new ArrayList<>();
  private boolean imitatesFirstRelease;
  private @Nullable SimCluster running;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.empty-node-seeds", 3));
  }

  /// Returns a cluster in which only the given hosts start.
  private SimCluster cluster(long seed, Integer... started) {
    var observer =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            if (effect instanceof Effect.EmitEvent(Event.CaughtUp _)) {
              rowsAtClaim.put(
                  host,
                  Objects.requireNonNull(running).query(host, "SELECT id FROM service").size());
            } else if (effect instanceof Effect.EmitEvent(Event.CatchUpTimedOut _)) {
              timedOut.add(host);
            }
            return imitatesFirstRelease
                    && effect instanceof Effect.SendSync(_, SyncMessage.CatchingUp _)
                ? List.of()
                : List.of(effect);
          }
        };
    var cluster = new SimCluster(SimConfig.withoutFaults(NODES), seed, observer);
    running = cluster;
    IntStream.range(0, NODES)
        .filter(host -> !List.of(started).contains(host))
        .forEach(cluster::crash);
    cluster.run(Duration.ofSeconds(2));
    return cluster;
  }

  @AfterEach
  void close() {
    if (running != null) {
      running.close();
    }
  }

  private static void writeRows(SimCluster cluster) {
    for (int id = 0; id < ROWS; id++) {
      cluster.write(0, "INSERT INTO service VALUES (?, 'a', ?, '')", id, id);
    }
    cluster.run(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void emptyNodesHaveAllRowsWhenTheyClaimDespiteFaults(long seed) {
    imitatesFirstRelease = seed % 3 == 0;
    SimCluster cluster = cluster(seed, 0, 1, 2);
    writeRows(cluster);
    FaultInjector faults = cluster.faultInjector(Duration.ofSeconds(20));
    for (Fault fault : List.of(Fault.LOSS, Fault.PARTITION, Fault.SLOW_DISK, Fault.FAILED_APPLY)) {
      faults.begin(fault, new SeededRandom(seed));
    }
    cluster.run(Duration.ofSeconds(5));
    IntStream.range(3, NODES).forEach(cluster::restart);
    cluster.run(Duration.ofSeconds(15));
    cluster.awaitConvergence();
    assertThat(rowsAtClaim).containsAllEntriesOf(Map.of(3, ROWS, 4, ROWS, 5, ROWS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void emptyNodesDoNotConfirmEachOtherWhileTheNodeWithTheDataIsDown(long seed) {
    SimCluster cluster = cluster(seed, 0);
    writeRows(cluster);
    cluster.crash(0);
    IntStream.range(1, NODES).forEach(cluster::restart);
    cluster.run(Duration.ofSeconds(30));
    assertThat(rowsAtClaim).isEmpty();

    cluster.restart(0);
    cluster.run(Duration.ofSeconds(25));
    assertThat(rowsAtClaim.values()).hasSize(NODES).containsOnly(ROWS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void newClusterDoesNotWaitForTheTimeout(long seed) {
    cluster(seed, 0, 1, 2, 3, 4, 5).run(Duration.ofSeconds(15));
    assertThat(rowsAtClaim).hasSize(NODES);
  }

  @Test
  void isolatedNodeTimesOutOnceAndCatchesUpLater() {
    SimCluster cluster = cluster(1, 0, 1, 2);
    writeRows(cluster);
    cluster.isolate(3);
    cluster.restart(3);
    cluster.run(Duration.ofSeconds(58));
    assertThat(timedOut).isEmpty();
    cluster.run(Duration.ofSeconds(30));
    assertThat(timedOut).containsExactly(3);
    assertThat(rowsAtClaim).doesNotContainKey(3);

    cluster.heal(3);
    cluster.awaitConvergence();
    assertThat(rowsAtClaim).containsEntry(3, ROWS);
  }

  @Test
  void timeoutDoesNotApplyWhileAPeerHasMissingData() {
    SimCluster cluster = cluster(1, 0, 1, 2);
    writeRows(cluster);
    cluster.hostFaults().failApplies(3, 1);
    cluster.restart(3);
    cluster.run(Duration.ofMinutes(2));
    assertThat(timedOut).isEmpty();
    assertThat(rowsAtClaim).doesNotContainKey(3);
  }

  @Test
  void simulatorDetectsAClaimWithoutAPeer() {
    var claimsAtStart =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            return effect instanceof Effect.ResolveBootstrap
                ? List.of(
                    effect, new Effect.EmitEvent(new Event.CaughtUp(Duration.ZERO, List.of())))
                : List.of(effect);
          }
        };
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), 1, claimsAtStart)) {
      assertThatThrownBy(() -> cluster.run(Duration.ofSeconds(2)))
          .hasMessageContaining("claims to have caught up without a peer");
    }
  }
}
