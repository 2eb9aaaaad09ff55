package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A cluster with replicated DDL, for tests that bring their own tables and clients. Its assertions
/// name the seed.
final class DdlCluster implements AutoCloseable {
  static final int NODES = 3;
  static final Duration STEP = Duration.ofSeconds(1);
  static final String PARKED = "SELECT reason FROM __vg_parked";
  static final String CONFLICTS =
      "SELECT kind, table_name, key, columns, value, other_key FROM verdigris_conflicts";

  final SimCluster sim;
  final RandomGenerator random;
  private final long seed;
  private final SimConfig config;

  DdlCluster(long seed) {
    this(seed, BugInjection.NONE);
  }

  DdlCluster(long seed, BugInjection bug) {
    this.seed = seed;
    config = SimConfig.swarm(NODES, seed).withClientDdl();
    sim = new SimCluster(config, seed, bug);
    random = new SeededRandom(seed).stream("writes");
    sim.run(STEP);
  }

  /// Returns the seeds of a test. `-Dverdigris.sim.schema-seeds=N` overrides their number.
  static LongStream seeds(int count) {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.sim.schema-seeds", count));
  }

  /// Submits one transaction. It has no effect if the node is down or rejects it.
  void write(int node, String... statements) {
    sim.write(node, Stream.of(statements).map(Workload.Sql::of).toList());
  }

  /// Injects the seed's faults for the duration of that many calls of [#inIsolation].
  void beginFaults(int rounds) {
    FaultInjector faults = sim.faultInjector(STEP.multipliedBy(2L * rounds));
    SeededRandom seeded = new SeededRandom(seed).of("faults");
    config.faults().stream()
        .filter(fault -> !fault.copiesDisks() && fault != Fault.ABSENCE)
        .forEach(fault -> faults.begin(fault, seeded));
  }

  /// Isolates every node, lets its client write, and reconnects the nodes.
  void inIsolation(IntConsumer client) {
    IntStream.range(0, NODES).forEach(node -> sim.isolate(node));
    IntStream.range(0, NODES).forEach(client);
    sim.run(STEP);
    IntStream.range(0, NODES).forEach(node -> sim.heal(node));
    sim.run(STEP);
  }

  /// Returns the first column of a query.
  List<String> column(int node, String query) {
    return sim.query(node, query).stream().map(row -> requireNonNull(row.getFirst())).toList();
  }

  void assertSameOnAllNodes(String query) {
    for (int node = 1; node < NODES; node++) {
      assertThat(sim.query(node, query))
          .as("seed %d, node %d: %s", seed, node, query)
          .isEqualTo(sim.query(0, query));
    }
  }

  void assertEmptyOnAllNodes(String query) {
    for (int node = 0; node < NODES; node++) {
      assertThat(sim.query(node, query)).as("seed %d, node %d: %s", seed, node, query).isEmpty();
    }
  }

  @Override
  public void close() {
    sim.close();
  }
}
