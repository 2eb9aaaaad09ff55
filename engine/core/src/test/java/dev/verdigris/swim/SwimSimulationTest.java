package dev.verdigris.swim;

import static dev.verdigris.swim.SwimBenchmark.Detection.percentile;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Event;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the membership of whole clusters. Every failure message includes its seed.
@Order(1)
@Execution(ExecutionMode.CONCURRENT) // Each test has its own virtual time.
class SwimSimulationTest {
  private static final int SIZE = 30;
  private static final Duration JOIN_MAX = Duration.ofSeconds(20);
  private static final Duration DETECTION_MAX = Duration.ofSeconds(25);

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("swim.seeds", 1));
  }

  private static SwimCluster joined(int size, long seed) {
    var cluster = new SwimCluster(size, seed);
    cluster.startAllThrough(0);
    Duration elapsed = cluster.runUntil(JOIN_MAX, cluster::hasConverged);
    assertThat(cluster.hasConverged())
        .as("all joined in %s %s", elapsed, cluster.context())
        .isTrue();
    return cluster;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allNodesJoinThroughOneSeed(long seed) {
    joined(SIZE, seed);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void allNodesDetectCrashInBoundedTime(long seed) {
    var cluster = joined(SIZE, seed);
    cluster.crash(7);

    cluster.runUntil(DETECTION_MAX, () -> cluster.isRemovedFromAllPeers(7));

    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
    assertThat(cluster.eventsOf(Event.MemberDown.class))
        .as(cluster.context())
        .hasSize(SIZE - 1)
        .allMatch(down -> down.member().actor().equals(SwimCluster.actor(7)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noMemberIsSuspectedWithoutPacketLoss(long seed) {
    var cluster = joined(SIZE, seed);

    cluster.run(Duration.ofMinutes(3));

    assertThat(cluster.eventsOf(Event.MemberSuspected.class)).as(cluster.context()).isEmpty();
    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void membershipRecoversAfterHeavyPacketLoss(long seed) {
    var cluster = joined(SIZE, seed);
    cluster.loss = 0.4;
    cluster.run(Duration.ofMinutes(2));
    assertThat(cluster.eventsOf(Event.SuspicionRefuted.class)).as(cluster.context()).isNotEmpty();

    cluster.loss = 0;
    cluster.runUntil(Duration.ofMinutes(2), cluster::hasConverged);

    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void moderatePacketLossCausesNoFalsePositives(long seed) {
    var cluster = joined(SIZE, seed);
    cluster.loss = 0.1;

    cluster.run(Duration.ofMinutes(3));

    assertThat(cluster.eventsOf(Event.MemberDown.class)).as(cluster.context()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void partitionHealsAutomatically(long seed) {
    var cluster = joined(SIZE, seed);
    cluster.reachable = (from, to) -> from < 12 == to < 12;
    cluster.run(Duration.ofMinutes(10));
    assertThat(cluster.host(0).swim().peers()).as(cluster.context()).hasSize(11);
    assertThat(cluster.host(29).swim().peers()).as(cluster.context()).hasSize(17);

    cluster.reachable = (_, _) -> true;
    cluster.runUntil(Duration.ofMinutes(2), cluster::hasConverged);

    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void healingDoesNotSpreadVerdictsFromTheOtherSide(long seed) {
    for (int size : new int[] {3, 5, 12}) {
      for (int minority : new int[] {1, size / 2}) {
        var cluster = joined(size, seed);
        cluster.reachable = (from, to) -> from < minority == to < minority;
        cluster.run(Duration.ofSeconds(45));

        cluster.reachable = (_, _) -> true;
        cluster.run(Duration.ofMinutes(2));

        assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
        assertThat(cluster.events)
            .as("%d of %d nodes were cut off %s", minority, size, cluster.context())
            .noneMatch(seen ->
                seen.event() instanceof Event.MemberDown down
                    && seen.at() >= minority
                    && SwimCluster.indexOf(down.member().actor()) >= minority);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void brieflyPartitionedGroupRemovesNoMemberFromTheMajority(long seed) {
    int minority = 6;
    for (int seconds : new int[] {3, 5, 8, 11, 14, 20}) {
      var cluster = new SwimCluster(40, seed);
      cluster.startAllKnowingEachOther();
      cluster.run(Duration.ofSeconds(2));
      cluster.reachable = (from, to) -> from < minority == to < minority;
      cluster.run(Duration.ofSeconds(seconds));
      cluster.reachable = (_, _) -> true;
      cluster.run(Duration.ofSeconds(40));
      String context = "partition of " + seconds + " s " + cluster.context();
      assertThat(cluster.hasConverged()).as(context).isTrue();
      assertThat(
              cluster.events.stream()
                  .filter(seen ->
                      seen.event() instanceof Event.MemberDown down
                          && seen.at() >= minority
                          && SwimCluster.indexOf(down.member().actor()) >= minority)
                  .count())
          .as(context)
          .isZero();
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void singleBrokenLinkCausesNoSuspicion(long seed) {
    var cluster = joined(8, seed);
    cluster.reachable = (from, to) -> from + to != 1; // hosts 0 and 1
    cluster.run(Duration.ofMinutes(3));

    assertThat(cluster.eventsOf(Event.MemberSuspected.class)).as(cluster.context()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void repeatedlyRestartedNodeRejoinsWithLatestIdentity(long seed) {
    var cluster = joined(SIZE, seed);
    for (int round = 0; round < 5; round++) {
      cluster.crash(3);
      // Both shorter and longer than the detection time.
      cluster.run(Duration.ofSeconds(1L << 2 * round % 6));
      cluster.start(3, 0);
      cluster.run(Duration.ofSeconds(3));
    }

    cluster.runUntil(Duration.ofMinutes(1), cluster::hasConverged);
    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
    long matchingIdentities =
        cluster.host(20).swim().members().stream()
            .filter(member -> member.identity().equals(cluster.host(3).swim().self()))
            .count();
    assertThat(matchingIdentities).as(cluster.context()).isEqualTo(1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void leavingNodeIsMarkedDownEverywhereWithoutSuspicion(long seed) {
    var cluster = joined(SIZE, seed);
    cluster.leave(9);

    cluster.runUntil(Duration.ofSeconds(4), () -> cluster.isRemovedFromAllPeers(9));

    assertThat(cluster.isRemovedFromAllPeers(9)).as(cluster.context()).isTrue();
    assertThat(cluster.eventsOf(Event.MemberSuspected.class)).as(cluster.context()).isEmpty();
    assertThat(cluster.eventsOf(Event.Rejoined.class)).as(cluster.context()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void fullyRestartedClusterReformsFromPersistedMembers(long seed) {
    var cluster = joined(SIZE, seed);
    for (int i = 0; i < SIZE; i++) {
      cluster.crash(i);
    }
    cluster.run(Duration.ofMinutes(1));
    for (int i = 0; i < SIZE; i++) {
      cluster.start(i, i); // Announcing to itself gives a node no peers.
    }

    cluster.runUntil(Duration.ofMinutes(1), cluster::hasConverged);

    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
  }

  @Test
  @Tag("long")
  void trafficPerNodeDoesNotGrowWithTheCluster() {
    var small = SwimBenchmark.steadyTraffic(50, 1);
    var large = SwimBenchmark.steadyTraffic(250, 1);
    assertThat(large.packets()).isLessThan(small.packets() * 1.1);
    assertThat(large.bytes()).isLessThan(small.bytes() * 1.1);
  }

  @Test
  @Tag("long")
  void tenPercentFlappingNodesAtMostDoubleTraffic() {
    var steady = SwimBenchmark.steadyTraffic(100, 1);
    var flapping = SwimBenchmark.flappingTraffic(100, 10, 1);
    assertThat(flapping.bytes()).as("steady %s", steady).isLessThan(2 * steady.bytes());
  }

  @Test
  @Tag("long")
  void largeClusterDetectsCrashWithinSeconds() {
    var detection = SwimBenchmark.detection(SwimConfig.DEFAULT, 200, 5, 0, 1);
    assertThat(detection.missed()).isZero();
    assertThat(percentile(detection.all(), 50)).isLessThan(Duration.ofSeconds(3));
    assertThat(percentile(detection.all(), 99)).isLessThan(Duration.ofSeconds(8));
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void hasFarFewerFalsePositivesThanPlainSwim() {
    var plain = falsePositives(SwimConfig.PLAIN);
    var lifeguard = falsePositives(SwimConfig.DEFAULT);
    assertThat(plain.healthy()).isGreaterThan(50 * Math.max(1, lifeguard.healthy()));
    assertThat(plain.starved()).isGreaterThan(2 * lifeguard.starved());
  }

  private static SwimBenchmark.FalsePositives falsePositives(SwimConfig config) {
    return SwimBenchmark.falsePositives(
        config, 100, 0.05, 0.1, SwimBenchmark.STOP_MAX, Duration.ofSeconds(20), 1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void clusterReformsAfterRollingClusterIdChange(long seed) {
    var cluster = joined(12, seed);
    var other = new ClusterId(5);
    for (int i = 0; i < 12; i++) {
      cluster.moveTo(i, other);
      cluster.run(Duration.ofSeconds(1));
      if (i == 5) {
        cluster.runUntil(Duration.ofSeconds(30), cluster::hasConverged);
        assertThat(cluster.hasConverged()).as("two halves %s", cluster.context()).isTrue();
      }
    }
    cluster.runUntil(Duration.ofSeconds(30), cluster::hasConverged);
    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
    assertThat(cluster.host(0).swim().peers()).hasSize(11);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void nodesSharingActorIdDisplaceOnlyEachOther(long seed) {
    var cluster = joined(10, seed);
    cluster.startImpostor(3, 4);
    cluster.run(Duration.ofMinutes(1));
    assertThat(cluster.eventsOf(Event.Rejoined.class)).as(cluster.context()).isNotEmpty();
    assertThat(cluster.eventsOf(Event.MemberDown.class))
        .as(cluster.context())
        .extracting(down -> SwimCluster.indexOf(down.member().actor()))
        .isSubsetOf(3, 4); // The impostor replaced host 4.
    cluster.crash(4);
    cluster.runUntil(Duration.ofMinutes(1), () -> cluster.isKnownToAll(3));
    assertThat(cluster.isKnownToAll(3)).as(cluster.context()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void clusterRecoversFromForgedPacketsWithinLimits(long seed) {
    var config = SwimConfig.DEFAULT.with(new SwimConfig.Limits(40, 64, 1_178));
    var cluster = new SwimCluster(10, seed, config);
    cluster.startAllThrough(0);
    cluster.runUntil(JOIN_MAX, cluster::hasConverged);
    var attacker = new HostileMember(new SplittableRandom(seed));
    for (int i = 0; i < 2_000; i++) {
      int victim = i % 10;
      cluster
          .host(victim)
          .step((swim, now, out) -> swim.receive(attacker.packet(swim.self()), now, out));
      cluster.run(Duration.ofMillis(5));
    }
    cluster.start(9, 0); // A real node restarts during the attack.
    cluster.run(Duration.ofSeconds(5));
    for (SwimCluster.Host host : cluster.hosts()) {
      assertThat(host.swim().members()).as(cluster.context()).hasSizeLessThanOrEqualTo(40);
      assertThat(host.swim().stats().updatesPending()).isLessThanOrEqualTo(64);
    }
    // Members falsely reported as down must be rediscovered among the invented ones, at three per
    // 15 seconds.
    cluster.runUntil(Duration.ofMinutes(15), cluster::hasConverged);
    assertThat(cluster.hasConverged()).as(cluster.context()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void sameSeedProducesSameTrace(long seed) {
    assertThat(eventfulTrace(seed)).as("seed %d", seed).isEqualTo(eventfulTrace(seed));
    assertThat(eventfulTrace(seed)).isNotEqualTo(eventfulTrace(seed + 1));
  }

  private static long eventfulTrace(long seed) {
    var cluster = new SwimCluster(12, seed);
    cluster.tracing = true;
    cluster.startAllThrough(0);
    cluster.loss = 0.2;
    cluster.run(Duration.ofSeconds(20));
    cluster.crash(4);
    cluster.run(Duration.ofSeconds(20));
    cluster.start(4, 2);
    cluster.leave(5);
    cluster.run(Duration.ofSeconds(20));
    return cluster.trace;
  }

  /// Zone assignments are piggybacked, so they need no extra packets and no incarnation change.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void nearbyNodesAgreeOnZoneWithoutExtraPacketsOrIncarnations(long seed) {
    var cluster = new SwimCluster(SwimConfig.Rings.DEFAULT.allMax() + 1, seed);
    cluster.latencyMax = Duration.ofMillis(2);
    cluster.startAllKnowingEachOther();
    cluster.run(Duration.ofSeconds(1));
    long before = cluster.packets;
    cluster.run(Duration.ofSeconds(30));
    assertThat(cluster.packets - before)
        .as(cluster.context())
        .isLessThan((SwimConfig.Rings.DEFAULT.allMax() + 1) * 30 * 9);
    int common = cluster.host(0).swim().zone();
    assertThat(common).isPositive();
    for (SwimCluster.Host host : cluster.hosts()) {
      assertThat(host.swim().incarnation()).as(cluster.context()).isZero();
      assertThat(host.swim().peers())
          .as(cluster.context())
          .hasSize(SwimConfig.Rings.DEFAULT.allMax())
          .allMatch(peer -> peer.zone() == common);
    }
  }
}
