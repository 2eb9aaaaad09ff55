package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Peer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests what must still hold when a node probes only its neighbors.
@Tag("long")
@Execution(ExecutionMode.CONCURRENT) // Each test has its own virtual time.
class LargeClusterTest {
  private static final int SIZE = 200;
  private static final int REGIONS = 10;

  private final SwimCluster cluster = new SwimCluster(SIZE, 1);

  private void startInRegions() {
    cluster.regions = REGIONS;
    cluster.startAllKnowingEachOther();
    cluster.run(Duration.ofSeconds(60));
  }

  @Test
  void settledNodesExchangePacketsWithFewMembers() {
    startInRegions();
    List<Set<Integer>> contacts = recordContacts();

    cluster.run(Duration.ofSeconds(30));

    assertThat(contacts).allSatisfy(each -> assertThat(each).hasSizeBetween(16, 40));
  }

  @Test
  void everyNodeKnowsTheZoneAndDistanceOfEveryMember() {
    startInRegions();

    for (SwimCluster.Host host : cluster.hosts()) {
      for (Peer peer : host.swim().peers()) {
        int index = SwimCluster.indexOf(peer.actor());
        long steps = Math.abs(host.index % REGIONS - index % REGIONS);
        assertThat(peer.rttMin()).isEqualTo(Duration.ofMillis(2 + 40 * steps));
        assertThat(peer.zone()).isPositive().isEqualTo(cluster.host(index % REGIONS).swim().zone());
        assertThat(host.swim().isNear(peer.actor())).isEqualTo(steps == 0);
      }
    }
  }

  @Test
  void hostIsDeclaredDownAlthoughAllItsNeighborsDieWithIt() {
    startInRegions();

    neighborsOf(0).forEach(cluster::crash);
    cluster.crash(0);

    assertThat(cluster.runUntil(Duration.ofSeconds(30), () -> cluster.isRemovedFromAllPeers(0)))
        .isLessThan(Duration.ofSeconds(10));
  }

  @Test
  void restartedNodeLearnsWhatChangedAmongStrangersWhileItWasOffline() {
    startInRegions();
    List<Integer> strangers =
        IntStream.range(1, SIZE).boxed().filter(each -> !neighborsOf(0).contains(each)).toList();
    List<Integer> returning = strangers.subList(0, 3);
    returning.forEach(cluster::crash);
    cluster.run(Duration.ofSeconds(15));
    cluster.crash(0);
    returning.forEach(each -> cluster.start(each, SIZE - 1));
    strangers.subList(3, 6).forEach(cluster::crash);
    cluster.run(Duration.ofSeconds(30));

    cluster.start(0, SIZE - 1);
    cluster.run(Duration.ofSeconds(15));

    assertThat(cluster.hasConverged()).isTrue();
  }

  @Test
  void nodeThatWasDeclaredDownLearnsOfTheVerdictsThatItMissed() {
    startInRegions();
    IntStream.range(1, SIZE)
        .filter(each -> !neighborsOf(0).contains(each))
        .limit(8)
        .forEach(cluster::crash);
    cluster.reachable = (from, to) -> from != 0 && to != 0;
    cluster.run(Duration.ofSeconds(10));

    cluster.reachable = (_, _) -> true;

    assertThat(cluster.runUntil(Duration.ofSeconds(90), cluster::hasConverged))
        .isLessThan(Duration.ofSeconds(20));
  }

  @Test
  void joiningNodeLearnsAllMembersWithinSecondsAndCausesNoSuspicion() {
    cluster.regions = REGIONS;
    IntStream.range(1, SIZE).forEach(each -> cluster.start(each, 1));
    cluster.run(Duration.ofSeconds(60));
    cluster.events.clear();

    cluster.start(0, 1);
    cluster.run(Duration.ofSeconds(4));

    assertThat(cluster.hasConverged()).isTrue();
    assertThat(cluster.eventsOf(Event.MemberSuspected.class)).isEmpty();
  }

  @Test
  void suspicionOfAFlappingMemberReachesNearlyAllNodesWithinSeconds() {
    startInRegions();
    for (int restart = 0; restart < 12; restart++) {
      cluster.crash(0);
      cluster.run(Duration.ofSeconds(2));
      cluster.start(0, 1);
      cluster.run(Duration.ofSeconds(4));
    }
    cluster.events.clear();

    cluster.crash(0);
    cluster.run(Duration.ofSeconds(4));

    assertThat(cluster.host(1).swim().stats().updatesSuppressed()).isPositive();
    assertThat(cluster.eventsOf(Event.MemberSuspected.class)).hasSizeGreaterThan(SIZE * 9 / 10);
  }

  @Test
  void restartedNodeRelearnsAllZonesWithinSeconds() {
    startInRegions();
    cluster.crash(0);

    cluster.start(0, 1);
    cluster.run(Duration.ofSeconds(3));

    assertThat(cluster.host(0).swim().peers()).allMatch(peer -> peer.zone() != 0);
  }

  @Test
  void stoppedNodeIsContactedByFewMembers() {
    startInRegions();
    cluster.leave(0);
    cluster.crash(0);
    cluster.run(Duration.ofSeconds(5));
    List<Set<Integer>> contacts = recordContacts();

    cluster.run(Duration.ofSeconds(15));

    assertThat(contacts.getFirst()).hasSizeBetween(1, 70);
  }

  @Test
  void bootstrapPeerGetsNoFurtherAnnouncementsFromStrangersThatKnowIt() {
    startInRegions();
    announceToFirstHost();
    cluster.run(Duration.ofSeconds(1));
    List<Set<Integer>> contacts = recordContacts();

    announceToFirstHost();

    assertThat(contacts.getFirst()).containsExactlyInAnyOrderElementsOf(neighborsOf(0));
  }

  private void announceToFirstHost() {
    for (SwimCluster.Host host : cluster.hosts()) {
      host.step((swim, at, out) -> swim.announceTo(List.of(SwimCluster.address(0)), at, out));
    }
  }

  private List<Integer> neighborsOf(int host) {
    return cluster.host(host).swim().neighbors().stream()
        .map(peer -> SwimCluster.indexOf(peer.actor()))
        .toList();
  }

  /// Returns the hosts to or from which each host has a packet from now on.
  private List<Set<Integer>> recordContacts() {
    List<Set<Integer>> contacts = Stream.<Set<Integer>>generate(HashSet::new).limit(SIZE).toList();
    cluster.reachable =
        (from, to) -> {
          contacts.get(from).add(to);
          contacts.get(to).add(from);
          return true;
        };
    return contacts;
  }
}
