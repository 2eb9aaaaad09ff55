package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.FaultBenchmark.Fault;
import dev.verdigris.sim.FaultBenchmark.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the [FaultBenchmark] on a cluster that is just large enough for rings.
@Tag("long")
class WideFaultTest {
  private static final int HOSTS = 60;

  @ParameterizedTest
  @EnumSource(
      names = {"CUT_RACK", "LOSE_THIRD", "ZONE_LINK", "RACK_LINK", "ROLLING_RESTART", "PAUSE"})
  void answersAreRightInTimeAndTrafficSubsides(Fault fault) {
    List<Result> results = run(fault, 0);

    assertThat(results).allMatch(Result::meetsTarget).allMatch(each -> each.last().packets() < 60);
    assertThat(results.getFirst().missingSeconds()).as("usable instances left out").isZero();
  }

  /// Such a host loads its catalog after it has learned the verdicts.
  @Test
  void hostThatStartsWithoutCatchingUpFollowsItsPeers() {
    try (var fleet = new StackFleet(HOSTS, 1)) {
      new FaultBenchmark(fleet, result -> assertThat(result).matches(Result::meetsTarget))
          .run(Fault.LOSE_TENTH);
    }
  }

  /// Its first sweep is due before it has loaded its catalog.
  @ParameterizedTest
  @ValueSource(ints = {8, 20})
  void hostThatStartsAloneLeavesOutItsStoredMembersWithinFiveSeconds(int hosts) {
    try (var fleet = new StackFleet(hosts, 1)) {
      IntStream.range(0, hosts).forEach(fleet::powerOff);
      fleet.advance(Duration.ofSeconds(1));

      fleet.start(0);
      fleet.advance(Duration.ofSeconds(5));

      assertThat(IntStream.range(0, hosts).filter(fleet.answersOf(0))).containsExactly(0);
    }
  }

  @Test
  void hostOfANewClusterKnowsAllMembersAfterAPowerFailure() {
    try (var cluster = new DiscoveryCluster(12, 1)) {
      for (DiscoveryHost host : cluster.hosts) {
        cluster.start(host);
        cluster.world.run(Duration.ofMillis(200));
      }
      cluster.world.run(Duration.ofSeconds(2));
      cluster.hosts.forEach(cluster::powerOff);

      DiscoveryHost first = cluster.hosts.getFirst();
      cluster.start(first);

      assertThat(Objects.requireNonNull(first.agent).members()).hasSize(11);
    }
  }

  @Test
  void memberThatHasReturnedIsNoLongerStoredAsDown() {
    try (var cluster = new DiscoveryCluster(12, 1)) {
      DiscoveryHost first = cluster.hosts.getFirst();
      cluster.hosts.forEach(cluster::start);
      cluster.world.run(Duration.ofSeconds(8));
      cluster.powerOff(cluster.hosts.getLast());
      cluster.world.run(Duration.ofMinutes(1));
      cluster.start(cluster.hosts.getLast());
      cluster.world.run(Duration.ofSeconds(3));
      cluster.powerOff(first);

      cluster.start(first);

      assertThat(Objects.requireNonNull(first.agent).members())
          .hasSize(11)
          .allMatch(member -> member.liveness().isActive());
    }
  }

  /// Some owners are declared down before any of their silent probers is suspected.
  @Test
  void instancesStayWhenMostAgentsFallSilentAtOnce() {
    int running = HOSTS * 2 / 5;
    try (var fleet = new ProtocolFleet(HOSTS, 0, 1)) {
      fleet.advance(Duration.ofSeconds(8));

      IntStream.range(running, HOSTS).forEach(host -> fleet.pause(host, Duration.ofMinutes(1)));

      for (int sample = 0; sample < 200; sample++) {
        fleet.advance(Duration.ofMillis(50));
        for (int host = 0; host < running; host++) {
          assertThat(IntStream.range(0, HOSTS).filter(fleet.answersOf(host).negate())).isEmpty();
        }
      }
    }
  }

  @Test
  void thousandsOfFormerMembersDoNotDelayHealing() {
    assertThat(run(Fault.CUT_HALF, 9_000).getLast().wrong()).isLessThan(Duration.ofSeconds(3));
  }

  private static List<Result> run(Fault fault, int formerHosts) {
    var results = new ArrayList<Result>();
    try (var fleet = new ProtocolFleet(HOSTS, formerHosts, 1)) {
      new FaultBenchmark(fleet, results::add).run(fault);
    }
    return results;
  }
}
