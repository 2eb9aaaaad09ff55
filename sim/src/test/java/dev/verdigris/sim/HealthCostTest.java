package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.HealthCluster.Instance;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures the traffic of the health protocol, and prints it. `-Dverdigris.sim.health-nodes=N` sets
/// the size of the cluster.
@Tag("long")
class HealthCostTest {
  private static final int NODES = Integer.getInteger("verdigris.sim.health-nodes", 100);
  private static final int STATUS_CHANGES = 10;
  private static final Duration STEP = Duration.ofMillis(250);

  private final HealthCluster cluster = new HealthCluster(NODES, List.of("web"), 1);

  @Test
  void statusChangesAndAMassFailureCostEachNodeLittle() {
    cluster.world.run(Duration.ofSeconds(12));
    long datagrams = cluster.datagrams;
    cluster.world.run(Duration.ofSeconds(2));
    double idle = (cluster.datagrams - datagrams) / 2.0 / NODES;

    datagrams = cluster.datagrams;
    Duration start = cluster.world.schedule.elapsed();
    for (int i = 0; i < STATUS_CHANGES; i++) {
      Instance instance = cluster.instances.get(NODES - 1 - i / 2);
      instance.isBroken = !instance.isBroken;
      runUntil(() -> isRightEverywhere(instance));
    }
    double seconds = cluster.world.schedule.elapsed().minus(start).toMillis() / 1e3;
    double perChange = (cluster.datagrams - datagrams - idle * seconds * NODES) / STATUS_CHANGES;

    int dead = NODES * 3 / 10;
    long probes = probes(0).getSum();
    datagrams = cluster.datagrams;
    cluster.world.hosts.subList(0, dead).forEach(cluster::powerOff);
    Duration untilRight =
        runUntil(
            () -> {
              assertThat(cluster.instances.subList(dead, NODES)).allMatch(this::isRightEverywhere);
              return cluster.instances.subList(0, dead).stream().allMatch(this::isRightEverywhere);
            });
    cluster.world.run(Duration.ofSeconds(5));
    LongSummaryStatistics after = probes(dead);
    System.out.printf(
        "%d nodes: %.1f datagrams per idle node and second, %.0f per status change; %d hosts die:"
            + " all answers right after %s, %.1f probes per node (at most %d), %d datagrams per"
            + " node%n",
        NODES,
        idle,
        perChange,
        dead,
        untilRight,
        after.getAverage(),
        after.getMax(),
        (cluster.datagrams - datagrams) / (NODES - dead));

    assertThat(idle).isLessThan(1.2);
    assertThat(perChange).isBetween(NODES * 0.9, NODES * 1.2);
    assertThat(probes).as("probes while all hosts are well").isZero();
    assertThat(after.getAverage()).isBetween(1.0, 30.0);
    assertThat(untilRight).isLessThan(Duration.ofSeconds(20));
  }

  private LongSummaryStatistics probes(int firstHost) {
    return cluster.world.hosts.subList(firstHost, NODES).stream()
        .mapToLong(host -> Objects.requireNonNull(cluster.agent(host)).probes)
        .summaryStatistics();
  }

  private boolean isRightEverywhere(Instance instance) {
    boolean isUsable = instance.passesCheck() && instance.host.isUp();
    for (SimHost host : cluster.world.hosts) {
      HealthAgent agent = cluster.agent(host);
      if (agent != null && agent.returns(instance) != isUsable) {
        return false;
      }
    }
    return true;
  }

  private Duration runUntil(BooleanSupplier condition) {
    Duration elapsed = Duration.ZERO;
    while (!condition.getAsBoolean()) {
      assertThat(elapsed).as("seed 1").isLessThan(Duration.ofMinutes(1));
      cluster.world.run(STEP);
      elapsed = elapsed.plus(STEP);
    }
    return elapsed;
  }
}
