package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.verdigris.sim.FleetPrediction.Phase;
import dev.verdigris.sim.FleetPrediction.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FleetPredictionTest {
  @Test
  @Tag("long")
  void faultsCostAFewSecondsPerLostInstanceAndMoreTraffic() {
    try (var prediction = new FleetPrediction(8, 8, 2, List.of(4, 5), 1)) {
      Result idle = prediction.run(Phase.parse("5:8[]"));
      Result death = prediction.run(Phase.parse("10:6[]"));
      Result partition = prediction.run(Phase.parse("15:6[3, 4, 6]"));
      Result healed = prediction.run(Phase.parse("15:6[]"));

      assertThat(idle.missing() + idle.dead()).isZero();
      assertThat(death.dead() / 4).as("seconds per instance").isBetween(1.0, 5.0);
      assertThat(partition.dead() / 6).as("seconds per instance").isBetween(1.0, 8.0);
      assertThat(healed.missing()).isPositive();
      assertThat(death.missing() + partition.missing() + healed.dead()).isZero();
      assertThat(List.of(death, partition, healed)).allMatch(each -> each.wrongInLastSecond() == 0);
      assertThat(death.meanBytes()).isGreaterThan(idle.meanBytes());
    }
  }

  @Test
  void messageWaitsForTheNextRetransmissionOfADialAfterAPartition() {
    try (var cluster = new DiscoveryCluster(2, 1)) {
      var traffic = new DiscoveryTraffic(cluster, 2);
      cluster.hosts.forEach(cluster::start);
      Runnable heal =
          cluster.cut(cluster.hosts.subList(0, 1), cluster.hosts.subList(1, 2), true, true);
      var sentAt = new ArrayList<Duration>();

      traffic.whenConnected(
          cluster.hosts.getFirst(),
          cluster.hosts.getLast(),
          () -> sentAt.add(cluster.world.schedule.elapsed()));
      cluster.after(Duration.ofMillis(1_500), heal);
      cluster.world.run(Duration.ofSeconds(10));

      assertThat(sentAt).containsExactly(Duration.ofSeconds(3));
    }
  }

  @Test
  void messagesToAHostWithoutAnAgentCostOneDialWithItsRetransmissions() {
    try (var cluster = new DiscoveryCluster(2, 1)) {
      DiscoveryHost sender = cluster.hosts.getFirst();
      var traffic = new DiscoveryTraffic(cluster, 2);
      cluster.start(sender);

      traffic.whenConnected(sender, cluster.hosts.getLast(), () -> fail("sent"));
      traffic.whenConnected(sender, cluster.hosts.getLast(), () -> fail("sent"));
      cluster.world.run(Duration.ofSeconds(20));

      assertThat(traffic.sentBytes(sender)).isEqualTo(4 * DiscoveryTraffic.INITIAL_BYTES);
      assertThat(traffic.sentBytes(cluster.hosts.getLast())).isZero();
    }
  }

  @Test
  void workTakesLongerOnceMoreHostsAreBusyThanThereAreCores() {
    try (var cluster = new DiscoveryCluster(4, 1)) {
      var cores = new SharedCores(cluster, 2);

      cluster.hosts.forEach(host -> cores.spend(host, Duration.ofMillis(10)));

      assertThat(cluster.hosts)
          .map(host -> (host.machine.pausedUntilNanos - cluster.now()) / 1_000_000)
          .containsExactly(10L, 10L, 15L, 20L);
    }
  }
}
