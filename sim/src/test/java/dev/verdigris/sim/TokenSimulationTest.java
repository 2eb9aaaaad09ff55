package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs [TokenClients] among faults, restores and a join, and compares each read with plain SQLite.
///
/// `-Dverdigris.sim.token-seeds=N` runs N seeds.
@Tag("long")
class TokenSimulationTest {
  private static final Duration WORKLOAD = Duration.ofSeconds(20);
  private static final Duration READ_BACK_DELAY_MAX = Duration.ofMillis(300);
  private static final Duration FINAL_READ_TIMEOUT = Duration.ofSeconds(20);
  private static final int PRUNINGS = 10;

  /// They alter or reject rows, which the oracle does not model.
  private static final Set<Fault> EXCLUDED =
      Set.of(Fault.POISONED_CHANGE, Fault.SCHEMA_CHANGE, Fault.ALTERED_ROWS);

  private static final LongAdder REPLICATED_WRITES = new LongAdder();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.token-seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void readsAndReplicasShowTheWriteOrWhatReplacedIt(long seed) throws SQLException {
    SimConfig swarm = SimConfig.swarm(3 + (int) (seed % 3), seed);
    boolean strands = seed % 4 == 2;
    var interruptions = new InterruptedSyncs(seed);
    ProtocolConfig limits = strands ? SmallLimits.strandingAtOnce() : SmallLimits.protocols(seed);
    try (var cluster = new SimCluster(swarm, limits, seed, interruptions);
        var first = new TokenClients(cluster.world(), 0);
        var second = new TokenClients(cluster.world(), 1)) {
      List<TokenClients> clients = List.of(first, second);
      scheduleFaults(cluster, swarm.faults());
      if (strands) {
        interruptions.begin(cluster, WORKLOAD);
      }
      clients.forEach(TokenClients::start);
      cluster.run(WORKLOAD.plusSeconds(1));
      clients.forEach(TokenClients::stop);
      cluster.run(FINAL_READ_TIMEOUT);
      cluster.awaitConvergence();

      for (TokenClients each : clients) {
        int before = each.servedReads();
        each.readEverywhere(FINAL_READ_TIMEOUT);
        cluster.run(FINAL_READ_TIMEOUT);
        assertThat(each.servedReads() - before)
            .as("nodes that serve all tokens in the end, with seed %d", seed)
            .isEqualTo(swarm.nodes());
        REPLICATED_WRITES.add(each.replicatedWrites());
      }
    }
  }

  @AfterAll
  static void someWritesWereConfirmed() {
    assertThat(REPLICATED_WRITES.sum()).isPositive();
  }

  private static void scheduleFaults(SimCluster cluster, Set<Fault> faults) {
    World world = cluster.world();
    RandomGenerator random = world.seededRandom.stream("token faults");
    for (SimHost host : world.hosts) {
      host.readBackDelay = SeededRandom.between(Duration.ZERO, READ_BACK_DELAY_MAX, random);
    }
    for (int i = 0; i < PRUNINGS; i++) {
      SimHost host = world.hosts.get(random.nextInt(world.hosts.size()));
      world.schedule.after(anyTime(random), () -> prune(host));
    }
    SimHost joining = world.hosts.getLast();
    SimHost source = random.nextBoolean() ? world.hosts.getFirst() : null;
    cluster.crash(joining.index);
    world.schedule.after(anyTime(random), () -> join(world, joining, source));
    cluster.run(Duration.ofSeconds(1));

    FaultInjector injector = cluster.faultInjector(WORKLOAD);
    var injected = new TreeSet<>(faults);
    injected.removeAll(EXCLUDED);
    injected.forEach(fault -> injector.begin(fault, world.seededRandom.of("faults")));
  }

  private static Duration anyTime(RandomGenerator random) {
    return SeededRandom.between(Duration.ZERO, WORKLOAD, random);
  }

  private static void prune(SimHost host) {
    if (host.isUp()) {
      FaultyStore.of(host).replica().pruneLog();
    }
  }

  /// @param source the host whose snapshot the new one starts from, or null for an empty disk
  private static void join(World world, SimHost host, @Nullable SimHost source) {
    if (host.processCount > 0) {
      return; // a fault has started it
    }
    if (source != null && source.actorEndsAfter == null) {
      host.store.replaceDisk(source.store.copyDisk());
      host.actorEndsAfter = Long.MAX_VALUE;
    }
    world.start(host);
  }
}
