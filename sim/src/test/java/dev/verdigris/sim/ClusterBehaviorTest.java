package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripted end-to-end scenarios for a simulated cluster.
class ClusterBehaviorTest {
  private static final String INSERT = "INSERT INTO service (id, name, port) VALUES (?, ?, ?)";
  private static final Duration SETTLING_TIME = Duration.ofSeconds(15);
  private static final Duration TWO_YEARS = Duration.ofDays(730);
  private static final Duration SINCE_1970 = Duration.ofDays(20_833);

  @ParameterizedTest
  @ValueSource(longs = 1)
  void nodeThatRejoinsRepeatedlyRebroadcastsItsLatestVersionOnce(long seed) {
    var effects = new ArrayList<Effect>();
    var recorder =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            if (host == 0
                && (effect instanceof Effect.Rebroadcast
                    || effect instanceof Effect.EmitEvent(Event.Rejoined _))) {
              effects.add(effect);
            }
            return List.of(effect);
          }
        };
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed, recorder)) {
      cluster.run(SETTLING_TIME);
      cluster.write(0, INSERT, 1, "latest", 80);

      for (int outage = 0; outage < 3; outage++) {
        cluster.isolate(0);
        cluster.run(Duration.ofSeconds(30));
        cluster.heal(0);
        cluster.awaitConvergence();
      }

      assertThat(effects).filteredOn(Effect.EmitEvent.class::isInstance).hasSizeGreaterThan(2);
      assertThat(effects).filteredOn(Effect.Rebroadcast.class::isInstance).hasSize(1);
    }
  }

  /// The rebroadcast is lost, as when the writer rejoins before it can reach all members.
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void writeOfAnIsolatedNodeReachesAllMembersWithinFiveSecondsOfItsReturn(long seed) {
    int hosts = 6;
    var loss =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            return effect instanceof Effect.Rebroadcast ? List.of() : List.of(effect);
          }
        };
    try (var cluster = new SimCluster(SimConfig.withoutFaults(hosts), seed, loss)) {
      cluster.run(SETTLING_TIME);
      cluster.isolate(0);
      cluster.run(Duration.ofMinutes(1));
      cluster.write(0, INSERT, 1, "isolated", 80);
      cluster.run(Duration.ofSeconds(5));

      cluster.heal(0);

      cluster.run(Duration.ofSeconds(5));
      for (int node = 0; node < hosts; node++) {
        assertThat(names(cluster, node)).containsExactly("isolated");
      }
    }
  }

  /// No peer has declared the writer down, so its return does not look like the end of a partition.
  @Test
  void writeOfANodeThatStartsBeforeItsNetworkReachesAllMembersWithinFiveSeconds() {
    int hosts = 6;
    try (var cluster = new SimCluster(SimConfig.withoutFaults(hosts), 1)) {
      cluster.run(SETTLING_TIME);
      cluster.leave(0);
      cluster.run(Duration.ofSeconds(1));
      cluster.crash(0);
      cluster.run(Duration.ofMinutes(1));
      cluster.isolate(0);
      cluster.restart(0);
      cluster.run(Duration.ofMillis(100));
      cluster.write(0, INSERT, 1, "isolated", 80);
      cluster.run(Duration.ofSeconds(2));

      cluster.heal(0);

      cluster.run(Duration.ofSeconds(5));
      for (int node = 0; node < hosts; node++) {
        assertThat(names(cluster, node)).containsExactly("isolated");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void concurrentWritesMergeAfterPartition(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(5), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.write(0, INSERT, 1, "both know this", 80);
      cluster.awaitConvergence();

      cluster.isolate(0, 1);
      cluster.write(0, "UPDATE service SET name = 'left' WHERE id = 1");
      cluster.write(0, INSERT, 2, "only left", 81);
      cluster.write(4, "UPDATE service SET port = 8080 WHERE id = 1");
      cluster.write(4, INSERT, 3, "only right", 82);
      cluster.run(SETTLING_TIME);
      assertThat(names(cluster, 1)).containsExactly("left", "only left");
      assertThat(names(cluster, 3)).containsExactly("both know this", "only right");

      cluster.heal(0, 1);
      cluster.awaitConvergence();
      for (int node = 0; node < 5; node++) {
        assertThat(cluster.query(node, "SELECT name, port FROM service ORDER BY id"))
            .containsExactly(
                List.of("left", "8080"), List.of("only left", "81"), List.of("only right", "82"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void twoWritersOfOneCellAgreeOnTheGreaterValue(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.isolate(0, 1);
      cluster.write(0, INSERT, 1, "aardvark", 80);
      cluster.write(3, INSERT, 1, "zebra", 80);
      cluster.run(SETTLING_TIME);
      cluster.heal(0, 1);
      cluster.awaitConvergence();
      assertThat(names(cluster, 0)).containsExactly("zebra");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void keysGeneratedDuringPartitionDoNotCollide(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.isolate(0, 1);
      cluster.run(SETTLING_TIME);
      for (int i = 0; i < 20; i++) {
        cluster.write(i % 4, "INSERT INTO service (name) VALUES (?)", "row " + i);
      }
      cluster.heal(0, 1);
      cluster.awaitConvergence();
      assertThat(names(cluster, 0)).hasSize(20).doesNotHaveDuplicates();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  @Tag("long")
  void nodeOfflineForAnHourCatchesUp(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.crash(3);
      for (int i = 0; i < 60; i++) {
        cluster.write(i % 3, INSERT, i, "minute " + i, 80);
        cluster.run(Duration.ofMinutes(1));
      }
      cluster.restart(3);
      cluster.awaitConvergence();
      assertThat(cluster.query(3, "SELECT count(*) FROM service")).containsExactly(List.of("60"));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void fullClusterCrashLosesNoCommits(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(5), seed)) {
      cluster.run(SETTLING_TIME);
      // The nodes crash before these commits reach any peer.
      IntStream.range(0, 5).forEach(node -> cluster.write(node, INSERT, node, "last", 80));
      cluster.run(Duration.ofMillis(1));
      IntStream.range(0, 5).forEach(cluster::crash);
      cluster.run(SETTLING_TIME);
      IntStream.range(0, 5).forEach(cluster::restart);
      cluster.awaitConvergence();
      assertThat(names(cluster, 0)).containsExactly("last", "last", "last", "last", "last");
    }
  }

  /// While the clock is ahead, peers reject the node's timestamps and its generation timestamp.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void nodeRejoinsAfterFutureClockIsCorrected(long seed) {
    boolean restarts = seed % 2 == 0;
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.write(3, INSERT, 0, "before", 80);
      cluster.run(SETTLING_TIME);
      cluster.crash(3);
      cluster.shiftClock(3, TWO_YEARS);
      cluster.restart(3);
      cluster.run(SETTLING_TIME);
      cluster.write(3, INSERT, 1, "from the future", 80);
      cluster.write(0, INSERT, 2, "meanwhile", 80);
      cluster.run(Duration.ofMinutes(2));
      assertThat(cluster.memberState(0, 3)).isNotEqualTo(Liveness.ALIVE);

      if (restarts) {
        cluster.crash(3);
      }
      cluster.shiftClock(3, TWO_YEARS.negated());
      if (restarts) {
        cluster.crash(1); // also restart a peer, which must rely on its persisted members
        cluster.restart(1);
        cluster.restart(3);
      }
      cluster.awaitConvergence();
      cluster.write(3, "UPDATE service SET name = 'after' WHERE id = 0");
      cluster.awaitConvergence();
      assertThat(names(cluster, 0)).containsExactly("after", "from the future", "meanwhile");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void nodeRejoinsAfterUnsetClockIsCorrected(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.write(3, INSERT, 0, "before", 80);
      cluster.run(SETTLING_TIME);
      cluster.crash(3);
      cluster.shiftClock(3, SINCE_1970.negated());
      cluster.restart(3);
      cluster.run(SETTLING_TIME);
      cluster.write(3, INSERT, 1, "in 1970", 80);
      cluster.write(0, INSERT, 2, "meanwhile", 80);
      cluster.run(Duration.ofMinutes(2));
      cluster.shiftClock(3, SINCE_1970);
      cluster.awaitConvergence();
      assertThat(names(cluster, 0)).containsExactly("before", "in 1970", "meanwhile");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void clusterConvergesWhenFutureClocksAreCorrectedOneByOne(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      IntStream.range(0, 4).forEach(node -> cluster.shiftClock(node, TWO_YEARS));
      cluster.run(SETTLING_TIME);
      IntStream.range(0, 4).forEach(node -> cluster.write(node, INSERT, node, "a", 80));
      cluster.run(SETTLING_TIME);
      for (int node = 0; node < 4; node++) {
        cluster.shiftClock(node, TWO_YEARS.negated());
        cluster.run(Duration.ofMinutes(1));
        cluster.write(node, INSERT, 10 + node, "b", 80);
      }
      cluster.awaitConvergence();
      assertThat(names(cluster, 0)).containsExactly("a", "a", "a", "a", "b", "b", "b", "b");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  @Tag("long")
  void largeTransactionBecomesVisibleAtomically(long seed) {
    int rows = 10_000;
    try (var cluster = new SimCluster(SimConfig.withoutFaults(3), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.faultInjector(Duration.ofMinutes(1)).begin(Fault.LOSS, new SeededRandom(seed));
      cluster.writeLargeTransaction(0, rows);
      boolean seen = false;
      for (int i = 0; i < 400; i++) {
        cluster.run(Duration.ofMillis(25));
        List<List<String>> count = cluster.query(2, "SELECT count(*) FROM piece");
        assertThat(count).isSubsetOf(List.of(List.of("0"), List.of("" + rows)));
        seen |= count.contains(List.of("" + rows));
      }
      assertThat(seen).isTrue();
      cluster.run(Duration.ofMinutes(1));
      cluster.awaitConvergence();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void emptyNodeReceivesAllRowsAfterJoining(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.crash(3);
      cluster.run(SETTLING_TIME);
      for (int i = 0; i < 30; i++) {
        cluster.write(i % 3, INSERT, i, "before", 80);
      }
      cluster.writeLargeTransaction(1, 2_000);
      cluster.run(SETTLING_TIME);
      cluster.restart(3);
      cluster.awaitConvergence();
      assertThat(cluster.query(3, "SELECT count(*) FROM service")).containsExactly(List.of("30"));
      assertThat(cluster.query(3, "SELECT count(*) FROM piece")).containsExactly(List.of("2000"));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void liveNodesConvergeWhileOneIsDown(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(6), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.write(5, INSERT, 5, "heard", 80);
      cluster.run(SETTLING_TIME);
      cluster.crash(5);
      cluster.write(0, INSERT, 1, "after", 80);
      cluster.awaitConvergence();
      assertThat(names(cluster, 4)).containsExactly("after", "heard");
    }
  }

  /// When two nodes write the same value, a node keeps one version and reports the other as
  /// cleared. If two nodes kept different versions, a new node that requested from each the version
  /// it had cleared would get neither. There are enough writes that the new node syncs from both.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @Tag("long")
  void newNodeReceivesRowsWrittenIdenticallyByTwoNodes(long seed) {
    int newNode = 4;
    int pairs = 300;
    try (var cluster = new SimCluster(SimConfig.withoutFaults(5), seed)) {
      cluster.crash(newNode);
      cluster.run(SETTLING_TIME);
      cluster.isolate(0, 1);
      for (int pair = 0; pair < pairs; pair++) {
        for (int writer : List.of(0, 2)) {
          cluster.write(writer, INSERT, pair, "alike", 80);
          cluster.write(writer, "INSERT INTO tag (host, tag) VALUES (?, 'x')", pair);
        }
      }
      cluster.run(Duration.ofMinutes(2));
      cluster.crash(0);
      cluster.crash(2);
      cluster.heal(0, 1);
      cluster.awaitConvergence();
      cluster.restart(newNode);
      cluster.awaitConvergence();
      for (String table : List.of("service", "tag")) {
        assertThat(cluster.query(newNode, "SELECT count(*) FROM " + table))
            .containsExactly(List.of("" + pairs));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void leavingNodeIsMarkedDownPromptlyAndCanRejoin(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(6), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.leave(2);
      cluster.run(Duration.ofSeconds(3));
      for (int node = 0; node < 6; node++) {
        if (node != 2) {
          assertThat(cluster.memberState(node, 2)).as("node %d", node).isEqualTo(Liveness.DOWN);
        }
      }
      cluster.crash(2);
      cluster.write(0, INSERT, 1, "missed", 80);
      cluster.run(SETTLING_TIME);
      cluster.restart(2);
      cluster.awaitConvergence();
      assertThat(names(cluster, 2)).containsExactly("missed");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void nodesThatDeclaredEachOtherDownReconnect(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(6), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.isolate(0, 1, 2);
      cluster.run(Duration.ofMinutes(10));
      assertThat(cluster.memberState(0, 5)).isEqualTo(Liveness.DOWN);
      assertThat(cluster.memberState(5, 0)).isEqualTo(Liveness.DOWN);
      cluster.write(0, INSERT, 1, "left", 80);
      cluster.write(5, INSERT, 2, "right", 80);
      cluster.heal(0, 1, 2);
      cluster.awaitConvergence();
      assertThat(names(cluster, 1)).isEqualTo(names(cluster, 4)).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void laterWriteWinsOverNodeWithClockAnHourAhead(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.shiftClock(1, Duration.ofHours(1));
      cluster.run(SETTLING_TIME);
      cluster.write(1, INSERT, 1, "from the future", 80);
      cluster.run(SETTLING_TIME);
      cluster.write(2, "UPDATE service SET name = 'from now' WHERE id = 1");
      cluster.awaitConvergence();
      assertThat(names(cluster, 1)).containsExactly("from now");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void changesLostInPowerFailureAreSyncedAgain(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.write(3, INSERT, 1, "own", 80);
      cluster.run(SETTLING_TIME);
      cluster.write(0, INSERT, 2, "merged", 80);
      cluster.run(SETTLING_TIME);
      assertThat(names(cluster, 3)).containsExactly("own", "merged");
      cluster.hostFaults().losePower(3);
      cluster.restart(3);
      assertThat(names(cluster, 3)).containsExactly("own");
      cluster.awaitConvergence();
      assertThat(names(cluster, 3)).containsExactly("own", "merged");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void rejectedChangeReachesOtherNodesAndIsRetriedLater(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      cluster.hostFaults().rejectChanges(2, true);
      cluster.write(0, INSERT, 1, "poison", 8_001);
      cluster.write(0, INSERT, 2, "harmless", 80);
      cluster.run(SETTLING_TIME);
      assertThat(names(cluster, 2)).containsExactly("harmless");
      assertThat(names(cluster, 3)).containsExactly("poison", "harmless");
      cluster.hostFaults().rejectChanges(2, false);
      cluster.awaitConvergence();
      assertThat(names(cluster, 2)).containsExactly("poison", "harmless");
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void newColumnValuesAppearWhenNodesMigrate(long seed) {
    String zones = "SELECT count(*) FROM service WHERE zone IS NOT NULL";
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed)) {
      cluster.run(SETTLING_TIME);
      IntStream.range(0, 20).forEach(id -> cluster.write(0, INSERT, id, "row", 80));
      cluster.run(SETTLING_TIME);
      cluster.hostFaults().changeSchema(1);
      cluster.run(SETTLING_TIME);
      List<List<String>> written = cluster.query(1, zones);
      assertThat(written).isNotEqualTo(List.of(List.of("0")));
      IntStream.of(0, 2, 3).forEach(node -> cluster.hostFaults().changeSchema(node));
      assertThat(cluster.query(3, zones)).isEqualTo(written);
      cluster.awaitConvergence();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void broadcastAloneReachesNearlyEveryNode(long seed) {
    int nodes = 20;
    int writes = 10;
    try (var cluster = new SimCluster(SimConfig.withoutFaults(nodes), seed, WITHOUT_SYNC)) {
      cluster.run(SETTLING_TIME);
      IntStream.range(0, writes).forEach(i -> cluster.write(i, INSERT, i, "told", 80));
      cluster.run(SETTLING_TIME);
      int arrived =
          IntStream.range(0, nodes)
              .map(node -> cluster.query(node, "SELECT id FROM service").size())
              .sum();
      assertThat(arrived).isBetween(nodes * writes * 98 / 100, nodes * writes);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  @Tag("long")
  void syncAloneReachesEveryNode(long seed) {
    try (var cluster = new SimCluster(SimConfig.withoutFaults(12), seed, WITHOUT_BROADCAST)) {
      cluster.run(SETTLING_TIME);
      IntStream.range(0, 10).forEach(i -> cluster.write(i, INSERT, i, "asked for", 80));
      cluster.writeLargeTransaction(0, 500);
      cluster.awaitConvergence();
    }
  }

  static final BugInjection WITHOUT_SYNC =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.OpenSync ? List.of() : List.of(effect);
        }
      };

  static final BugInjection WITHOUT_BROADCAST =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return Bugs.isPush(effect) ? List.of() : List.of(effect);
        }
      };

  private static List<String> names(SimCluster cluster, int node) {
    return cluster.query(node, "SELECT name FROM service ORDER BY id").stream()
        .map(row -> row.getFirst())
        .toList();
  }
}
