package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.HealthCluster.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares every node's answers with the truth, ten times a second, while faults begin and end.
///
/// An answer must become right within [Fault#bound] of a change of the truth, and must then stay
/// right. So a fault that changes nothing for an instance may never take it out of an answer, and a
/// dropped instance may never return for a moment. Throughout, some stores are stalled and up to 5 %
/// of each host's packets are lost.
///
/// `-Dverdigris.sim.health-seeds=N` runs N seeds, and `-Dverdigris.sim.seed=N` replays one.
@Tag("long")
class HealthSimulationTest {
  private static final int FAULTS_PER_SEED = 4;
  private static final Duration SAMPLE = Duration.ofMillis(100);

  /// A node that has just started does not serve yet.
  private static final Duration STARTUP = Duration.ofMillis(500);

  private enum Fault {
    /// An instance fails its check, which runs every second.
    CHECK_FAILS(5),
    AGENT_RESTARTS(5),
    /// The agent is killed, and later one of its instances too.
    AGENT_DIES(6),
    AGENT_PAUSES(5),
    PACKET_LOSS(5),
    GOSSIP_BLOCKED(5),
    PORT_BLOCKED(5),
    /// Up to all but one of the hosts lose power, and return without one instance each.
    HOSTS_REBOOT(10),
    PARTITION(10),
    LEAVE(5);

    final Duration bound;

    Fault(int boundSeconds) {
      bound = Duration.ofSeconds(boundSeconds);
    }
  }

  @Test
  void answersBecomeRightAfterEachFaultAndStayRight() {
    Long single = Long.getLong("verdigris.sim.seed");
    long[] seeds =
        single != null
            ? new long[] {single}
            : LongStream.rangeClosed(1, Integer.getInteger("verdigris.sim.health-seeds", 25))
                .toArray();
    var slowest = new EnumMap<Fault, Duration>(Fault.class);
    var failures = new ArrayList<String>();
    for (long seed : seeds) {
      try {
        new Run(seed, slowest).run();
      } catch (AssertionError | RuntimeException failure) {
        failures.add("-Dverdigris.sim.seed=" + seed + ": " + failure);
      }
    }
    System.out.println("longest time to a right answer in " + seeds.length + " seeds: " + slowest);

    assertThat(failures).isEmpty();
    assertThat(slowest).isNotEmpty();
  }

  private static final class Run {
    private record Question(SimHost asker, Instance instance) {}

    /// @param sinceNanos when the truth last changed
    private record Truth(boolean isUsable, long sinceNanos, boolean wasRight) {}

    private final HealthCluster cluster;
    private final List<SimHost> hosts;
    private final RandomGenerator random;
    private final Map<Fault, Duration> slowest;
    private final Map<Question, Truth> truths = new HashMap<>();
    private final Set<SimHost> departed = new HashSet<>();
    private Fault fault = Fault.CHECK_FAILS;

    Run(long seed, Map<Fault, Duration> slowest) {
      this.slowest = slowest;
      cluster =
          new HealthCluster(3 + (int) (seed % 10), List.of("web", HealthCluster.PUBLIC), seed);
      hosts = cluster.world.hosts;
      random = cluster.world.seededRandom.stream("health faults");
    }

    void run() {
      cluster.world.run(Duration.ofSeconds(8));
      for (int i = 0; i < FAULTS_PER_SEED; i++) {
        fault = Fault.values()[random.nextInt(Fault.values().length)];
        Arrays.fill(cluster.loss, random.nextBoolean() ? 0 : random.nextDouble(0.025));
        hosts.forEach(host -> cluster.stalledStores.set(host.index, random.nextInt(3) == 0));
        observe(SAMPLE.multipliedBy(random.nextInt(1, 11)));
        inject(hosts.get(random.nextInt(hosts.size())));
        settle();
      }
    }

    private void inject(SimHost host) {
      Instance web = web(host);
      switch (fault) {
        case CHECK_FAILS -> during(() -> web.isBroken = true, () -> web.isBroken = false);
        case AGENT_RESTARTS -> {
          web.firstCheckTakes = Duration.ofMillis(random.nextInt(5, 3_000));
          cluster.stop(host);
          observe(Duration.ofMillis(random.nextInt(500, 8_000)));
          cluster.start(host);
        }
        case AGENT_DIES -> {
          during(() -> cluster.world.crash(host), () -> web.isOpen = false);
          settle();
          web.isOpen = true;
          cluster.start(host);
        }
        case AGENT_PAUSES -> {
          host.pausedUntilNanos = now() + Duration.ofMillis(random.nextInt(500, 12_000)).toNanos();
          observe(Duration.ofSeconds(12));
        }
        case PACKET_LOSS -> {
          cluster.loss[host.index] = 0.3;
          observe(Duration.ofSeconds(25));
          cluster.loss[host.index] = 0;
        }
        case GOSSIP_BLOCKED -> {
          var group = new BitSet();
          group.set(host.index);
          during(() -> cluster.setGossipCut(group, true), () -> cluster.setGossipCut(group, false));
        }
        case PORT_BLOCKED -> {
          Instance blocked =
              Objects.requireNonNull(cluster.instancesOf(host.actor).get(HealthCluster.PUBLIC));
          during(() -> blocked.isFirewalled = true, () -> blocked.isFirewalled = false);
        }
        case HOSTS_REBOOT -> reboot(group());
        case PARTITION -> partition(group());
        case LEAVE -> leave(host);
      }
    }

    private Instance web(SimHost host) {
      return Objects.requireNonNull(cluster.instancesOf(host.actor).get("web"));
    }

    /// Returns some of the hosts, but not all.
    private BitSet group() {
      var group = new BitSet();
      for (int size = random.nextInt(1, hosts.size()); group.cardinality() < size; ) {
        group.set(random.nextInt(hosts.size()));
      }
      return group;
    }

    private void reboot(BitSet group) {
      List<SimHost> victims = group.stream().mapToObj(hosts::get).toList();
      victims.forEach(cluster::powerOff);
      settle();
      for (SimHost each : victims) {
        web(each).isOpen = false;
        web(each).firstCheckTakes = Duration.ofMillis(random.nextInt(5, 3_000));
        cluster.start(each);
      }
      settle();
      victims.forEach(each -> web(each).isOpen = true);
    }

    /// An instance fails meanwhile, so that the other side misses the announcement.
    private void partition(BitSet group) {
      Instance failing = web(hosts.get(random.nextInt(hosts.size())));
      cluster.setGossipCut(group, true);
      cluster.farSide.or(group);
      settle();
      failing.isBroken = true;
      settle();
      cluster.setGossipCut(group, false);
      cluster.farSide.clear();
      settle();
      failing.isBroken = false;
    }

    private void leave(SimHost host) {
      HealthAgent agent = Objects.requireNonNull(cluster.agent(host));
      agent.submit(() -> agent.protocol.announcePresence(true, cluster.world.schedule.now()));
      departed.add(host);
      observe(SAMPLE);
      cluster.stop(host);
      settle();
      departed.remove(host);
      cluster.start(host);
    }

    private void during(Runnable begin, Runnable end) {
      begin.run();
      settle();
      end.run();
    }

    private void settle() {
      observe(fault.bound.plusSeconds(3));
    }

    private long now() {
      return cluster.world.schedule.elapsedNanos();
    }

    private void observe(Duration duration) {
      for (long end = now() + duration.toNanos(); now() < end; cluster.world.run(SAMPLE)) {
        for (SimHost asker : hosts) {
          HealthAgent agent = cluster.agent(asker);
          for (Instance instance : cluster.instances) {
            var question = new Question(asker, instance);
            if (agent == null || now() < agent.startedNanos + STARTUP.toNanos()) {
              truths.remove(question);
            } else if (asker.pausedUntilNanos <= now()) {
              compare(question, agent);
            }
          }
        }
      }
    }

    private void compare(Question question, HealthAgent agent) {
      Instance instance = question.instance;
      boolean isUsable =
          instance.passesCheck()
              && cluster.canReach(question.asker, instance)
              && !departed.contains(instance.host);
      Truth truth = truths.get(question);
      if (truth == null || truth.isUsable != isUsable) {
        truth = new Truth(isUsable, now(), false);
      }
      Duration age = Duration.ofNanos(now() - truth.sinceNanos);
      boolean isRight = agent.returns(instance) == isUsable;
      if (!isRight && (truth.wasRight || age.compareTo(fault.bound) > 0)) {
        throw new AssertionError(
            "%s at %s: %s %s %s, which has been %s for %s; its verdict is %s"
                .formatted(
                    fault,
                    Duration.ofNanos(now()),
                    question.asker,
                    isUsable ? "leaves out" : "returns",
                    instance,
                    isUsable ? "usable" : "unusable",
                    age,
                    agent.protocol.statusOf(instance.host.actor)));
      }
      if (isRight && !truth.wasRight) {
        slowest.merge(fault, age, (one, other) -> one.compareTo(other) > 0 ? one : other);
      }
      truths.put(question, new Truth(isUsable, truth.sinceNanos, isRight));
    }
  }
}
