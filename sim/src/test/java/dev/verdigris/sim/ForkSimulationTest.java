package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.fault.Fault;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Forks an actor in every seed, which only about one in ten of the whole-system simulation does, and compares all
/// nodes with a model of both branches. `-Dverdigris.sim.fork-seeds=N` runs N seeds.
class ForkSimulationTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.fork-seeds", 4));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void forksAmongOtherFaultsLoseNoWrite(long seed) {
    SimConfig swarm = SimConfig.swarm(4 + (int) (seed % 4), seed);
    var faults = new TreeSet<>(swarm.faults());
    faults.addAll(List.of(Fault.RESTORED_DISK, Fault.CLONED_HOST, Fault.RESUMED_SNAPSHOT));
    var config =
        new SimConfig(
            swarm.nodes(),
            faults,
            swarm.workloadDuration(),
            100,
            swarm.largeRows(),
            swarm.encoded(),
            swarm.convergenceTimeout());
    try (var cluster =
        new SimCluster(config, SmallLimits.protocols(seed), seed, BugInjection.NONE)) {
      assertThat(cluster.runWorkload().commits()).isPositive();
    }
  }
}
