package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.stability.StabilityConfig;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests tombstone garbage collection with nodes that are offline for longer than the retention
/// period.
class ReaperSimulationTest {
  private static final int NODES = 7;

  /// The node that starts after all others have collected their tombstones.
  private static final int NEW_NODE = NODES - 1;

  private static final int ROWS = 40;
  private static final Duration SLACK = Duration.ofMinutes(4);
  private static final Duration ABSENCE = Duration.ofMinutes(10);
  private static final ProtocolConfig GC_ENABLED =
      ProtocolConfig.DEFAULT.with(new StabilityConfig(true, ABSENCE, SLACK));
  private static final ProtocolConfig GC_DISABLED =
      ProtocolConfig.DEFAULT.with(new StabilityConfig(false, ABSENCE, SLACK));
  private static final String INSERT = "INSERT INTO service VALUES (?, ?, ?, ?)";
  private static final String UPDATE =
      "UPDATE service SET name = ?, port = ?, note = ? WHERE id = ?";
  private static final String DELETE = "DELETE FROM service WHERE id = ?";

  /// The expected final rows by ID.
  private final TreeMap<Integer, String> expected = new TreeMap<>();

  private final List<Integer> deletedIds = new ArrayList<>();

  /// Collects tombstones by age alone, without waiting for causal stability.
  private static final BugInjection BY_AGE_ALONE =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.SaveGcState
              ? List.of(effect, new Effect.AllowTombstoneGc(Long.MAX_VALUE, Duration.ZERO))
              : List.of(effect);
        }
      };

  private static final BugInjection NODE_WITHOUT_WATERMARKS =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return host == 3 && effect instanceof Effect.SendSync(_, SyncMessage.Watermarks _)
              ? List.of()
              : List.of(effect);
        }
      };

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.reaper-seeds", 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void staleNodeResurrectsNoRowsAndLosesNoWrites(long seed) {
    try (var cluster =
        new SimCluster(SimConfig.withoutFaults(NODES), GC_ENABLED, seed, BugInjection.NONE)) {
      runScenario(cluster, seed, true);
      for (int node = 0; node < NODES; node++) {
        assertThat(shown(cluster, node)).as("node %d", node).isEqualTo(expected);
      }
    }
  }

  @Test
  @Tag("long")
  void collectingTombstonesByAgeAloneResurrectsRows() {
    try (var cluster =
        new SimCluster(SimConfig.withoutFaults(NODES), GC_DISABLED, 1, BY_AGE_ALONE)) {
      runScenario(cluster, 1, false);
      assertThat(shown(cluster, 0).keySet()).hasSizeGreaterThan(expected.size());
    } catch (
        SimulationFailure earlyFailure) { // the simulator's sampled checks may detect the bug first
      assertThat(earlyFailure).hasMessageContaining("but still shows");
    }
  }

  @Test
  void keepsTombstonesWhileAMemberReportsNoWatermarks() {
    assertThat(clocksOfADeletedRow(BugInjection.NONE)).isEmpty();
    assertThat(clocksOfADeletedRow(NODE_WITHOUT_WATERMARKS)).containsExactly(List.of("1"));
  }

  private List<List<@Nullable String>> clocksOfADeletedRow(BugInjection bugInjection) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), GC_ENABLED, 1, bugInjection)) {
      cluster.run(Duration.ofSeconds(20));
      write(cluster, 0, 1, "first");
      cluster.run(Duration.ofSeconds(20));
      cluster.write(0, DELETE, 1);
      cluster.run(ABSENCE.plus(ABSENCE));
      return cluster.query(1, "SELECT id FROM service__vg_clock");
    }
  }

  /// Partitions some nodes, which keep writing, while the others delete rows and collect the
  /// tombstones. Then heals the partition.
  private void runScenario(SimCluster cluster, long seed, boolean restarts) {
    var random = new SplittableRandom(seed);
    cluster.crash(NEW_NODE);
    cluster.run(Duration.ofSeconds(20));
    for (int id = 0; id < ROWS; id++) {
      write(cluster, random.nextInt(NEW_NODE), id, "first");
    }
    cluster.run(Duration.ofMinutes(1));
    var partitioned = new ArrayList<Integer>(List.of(random.nextInt(NEW_NODE)));
    if (random.nextBoolean()) {
      partitioned.add((partitioned.getFirst() + 1) % NEW_NODE);
    }
    int connectedNode = (partitioned.getFirst() + 2) % NEW_NODE;
    cluster.isolate(partitioned.toArray(Integer[]::new));
    cluster.run(Duration.ofMinutes(1));
    writeDuringPartition(cluster, random, partitioned, connectedNode);
    cluster.run(Duration.ofMinutes(2));
    if (restarts && random.nextBoolean()) {
      partitioned.forEach(cluster::crash);
    }
    int brieflyOffline = (connectedNode + 1) % NEW_NODE;
    cluster.crash(brieflyOffline);
    cluster.run(ABSENCE.dividedBy(2));
    cluster.restart(brieflyOffline);
    cluster.runWhileVerifying(ABSENCE.plus(SLACK));
    assertThat(cluster.query(connectedNode, "SELECT count(*) FROM service__vg_clock"))
        .as("no tombstone is left")
        .isEqualTo(cluster.query(connectedNode, "SELECT count(*) FROM service"));

    int reinsertedId = deletedIds.get(random.nextInt(deletedIds.size()));
    write(cluster, connectedNode, reinsertedId, "again");
    cluster.isolate(NEW_NODE);
    cluster.restart(NEW_NODE);
    write(cluster, NEW_NODE, 100, "early");
    cluster.run(Duration.ofMinutes(1));
    cluster.heal(NEW_NODE);
    cluster.heal(partitioned.toArray(Integer[]::new));
    partitioned.forEach(cluster::restart);
    if (restarts) { // compares stale, joining and current nodes
      for (int i = 0; i < 3; i++) {
        cluster.runWhileVerifying(Duration.ofSeconds(5));
      }
    }
    cluster.run(Duration.ofMinutes(5));
  }

  private void writeDuringPartition(
      SimCluster cluster, SplittableRandom random, List<Integer> partitioned, int connectedNode) {
    for (int id = 0; id < ROWS; id++) {
      int partitionedNode = partitioned.get(random.nextInt(partitioned.size()));
      if (random.nextInt(2) == 0) {
        cluster.write(partitionedNode, UPDATE, "changed", id, "away", id);
        expected.put(id, "changed");
      } else if (random.nextInt(4) == 0) {
        cluster.write(partitionedNode, DELETE, id);
        expected.remove(id);
      }
      if (random.nextInt(3) == 0) { // the deletion wins over any write on the partitioned nodes
        cluster.write(connectedNode, DELETE, id);
        expected.remove(id);
        deletedIds.add(id);
      }
    }
    for (int id = ROWS; id < ROWS + 5; id++) {
      int partitionedNode = partitioned.get(random.nextInt(partitioned.size()));
      write(cluster, partitionedNode, id, "made");
      cluster.write(partitionedNode, UPDATE, "changed", id, "and changed", id);
      expected.put(id, "changed");
    }
  }

  private void write(SimCluster cluster, int node, int id, String name) {
    cluster.write(node, INSERT, id, name, id, "");
    expected.put(id, name);
  }

  private static TreeMap<Integer, String> shown(SimCluster cluster, int node) {
    var rows = new TreeMap<Integer, String>();
    for (List<@Nullable String> row : cluster.query(node, "SELECT id, name FROM service")) {
      rows.put(Integer.parseInt(String.valueOf(row.get(0))), String.valueOf(row.get(1)));
    }
    return rows;
  }
}
