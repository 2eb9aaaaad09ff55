package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Instance;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sim.DiscoveryInstance.Kind;
import dev.verdigris.sim.DiscoveryInstance.State;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures the traffic of the health protocol, and prints it. `-Dverdigris.sim.health-nodes=N` sets
/// the size of the cluster.
@Tag("long")
class HealthCostTest {
  private static final int NODES = Integer.getInteger("verdigris.sim.health-nodes", 100);
  private static final int STATUS_CHANGES = 10;
  private static final Duration STEP = Duration.ofMillis(250);

  private final DiscoverySharedTables tables = new DiscoverySharedTables();
  private final TransactionArchive archive = new TransactionArchive();
  private final DiscoveryCluster cluster =
      new DiscoveryCluster(
          NODES, 1, (_, actor) -> new ModelStore(actor, archive, List.of()), _ -> tables);

  /// Starts hosts that know each other, with one instance each that has an HTTP check.
  @BeforeEach
  void startCluster() {
    Timestamp generation = new HybridClock(cluster.world::trueUnixNanos).now();
    var members = new ArrayList<PersistedMember>();
    for (DiscoveryHost host : cluster.hosts) {
      var identity =
          new Identity(host.machine.actor, host.machine.address, generation, ClusterId.DEFAULT);
      members.add(new PersistedMember(new MemberUpdate(identity, 0, Liveness.ALIVE), null));
      var web =
          new DiscoveryInstance(
              host, "web", "web", Kind.HTTP, host.address, 80, Duration.ofSeconds(1));
      cluster.add(web).isInFile = true;
    }
    cluster.world.hosts.forEach(machine -> machine.store.saveMembers(members));
    cluster.hosts.forEach(cluster::start);
    cluster.world.run(Duration.ofSeconds(8));
    tables.publish();
    cluster.world.run(Duration.ofSeconds(4));
    assertThat(cluster.hosts).allMatch(host -> answersOf(host).size() == NODES);
  }

  @AfterEach
  void close() {
    cluster.close();
    tables.close();
  }

  @Test
  void statusChangesAndAMassFailureCostEachNodeLittle() {
    long datagrams = cluster.datagrams;
    cluster.world.run(Duration.ofSeconds(2));
    double idle = (cluster.datagrams - datagrams) / 2.0 / NODES;

    datagrams = cluster.datagrams;
    Duration start = cluster.world.schedule.elapsed();
    for (int i = 0; i < STATUS_CHANGES; i++) {
      DiscoveryInstance instance = cluster.instances.get(NODES - 1 - i / 2);
      cluster.setState(instance, i % 2 == 0 ? State.FAILING : State.HEALTHY);
      runUntil(() -> isRightEverywhere(instance));
    }
    double seconds = cluster.world.schedule.elapsed().minus(start).toMillis() / 1e3;
    double perChange = (cluster.datagrams - datagrams - idle * seconds * NODES) / STATUS_CHANGES;

    int dead = NODES * 3 / 10;
    long probes = probes(0).getSum();
    datagrams = cluster.datagrams;
    cluster.hosts.subList(0, dead).forEach(cluster::powerOff);
    Set<String> deadNames =
        cluster.hosts.stream().limit(dead).map(host -> host.name).collect(Collectors.toSet());
    Duration untilRight =
        runUntil(() -> {
          boolean isRight = true;
          for (DiscoveryHost host : cluster.hosts.subList(dead, NODES)) {
            List<Instance> answers = answersOf(host);
            assertThat(
                    answers.stream()
                        .filter(each -> !deadNames.contains(each.node().name()))
                        .count())
                .as("live instances that %s returns", host)
                .isEqualTo(NODES - dead);
            isRight &= answers.size() == NODES - dead;
          }
          return isRight;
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

    assertThat(cluster.bugs).isEmpty();
    assertThat(idle).isLessThan(1.2);
    assertThat(perChange).isBetween(NODES * 0.9, NODES * 1.2);
    assertThat(probes).as("probes while all hosts are well").isZero();
    // One sweep tests each live host once and each dead one eight times. Probers and retests add a
    // few.
    int sweep = NODES - dead + 8 * dead;
    assertThat(after.getAverage()).isBetween(1.0, sweep + 3.0 * dead);
    assertThat(untilRight).isLessThan(Duration.ofSeconds(10));

    cluster.world.run(Duration.ofSeconds(3));
    assertThat(probes(dead).getSum()).as("probes end with the verdicts").isEqualTo(after.getSum());
  }

  private LongSummaryStatistics probes(int firstHost) {
    return cluster.hosts.subList(firstHost, NODES).stream()
        .mapToLong(host -> Objects.requireNonNull(host.agent).probes.connections)
        .summaryStatistics();
  }

  private boolean isRightEverywhere(DiscoveryInstance instance) {
    return cluster.hosts.stream()
        .allMatch(host ->
            Objects.requireNonNull(host.agent).returns(instance)
                == (instance.state == State.HEALTHY));
  }

  private static List<Instance> answersOf(DiscoveryHost host) {
    return Objects.requireNonNull(host.agent).catalog.service("web").available(null, false);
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
