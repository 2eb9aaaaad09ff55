package dev.verdigris.sim;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// The configuration of a [SimCluster] run, apart from its seed.
///
/// @param nodes the number of nodes, from 1 to 1,000
/// @param faults the faults to inject during the workload
/// @param workloadDuration the duration of the workload and the faults, starting when all nodes
///     have started
/// @param writes the number of transactions in the workload
/// @param largeRows the row count of one transaction that is too large for a single message, or 0
///     for none
/// @param encoded whether every message is encoded and decoded in transit
/// @param convergenceTimeout the virtual time within which the cluster must converge after the
///     faults end
/// @param clientDdl whether clients run DDL
public record SimConfig(
    int nodes,
    Set<Fault> faults,
    Duration workloadDuration,
    int writes,
    int largeRows,
    boolean encoded,
    Duration convergenceTimeout,
    ClientDdl clientDdl) {
  public static final int NODES_MAX = 1_000;

  /// One in this many runs restores a disk, and independently one in this many clones a host.
  private static final int RUNS_PER_DISK_COPY = 4;

  /// Long enough for faults to overlap, and short enough to run hundreds of seeds.
  private static final Duration WORKLOAD_DURATION = Duration.ofSeconds(12);

  /// Returns a configuration with no faults and no workload, for tests that script their own.
  public static SimConfig withoutFaults(int nodes) {
    return new SimConfig(nodes, Set.of(), Duration.ZERO, 0, 0, false, Duration.ofMinutes(5));
  }

  /// Returns the default test configuration for a seed: a random half of the faults and a short
  /// workload. Independently, 25 % of the runs include a large transaction and 25 % encode their
  /// messages.
  public static SimConfig swarm(int nodes, long seed) {
    RandomGenerator random = new SeededRandom(seed).stream("config");
    Set<Fault> faults = randomFaults(random);
    RandomGenerator copies = new SeededRandom(seed).stream("disk copies");
    for (Fault fault : Fault.values()) {
      if (fault.copiesDisks() && copies.nextInt(RUNS_PER_DISK_COPY) == 0) {
        faults.add(fault);
      }
    }
    int writes = 15 + random.nextInt(30);
    int largeRows = random.nextInt(4) == 0 ? 200 + random.nextInt(1_000) : 0;
    boolean encoded = random.nextInt(4) == 0;
    return new SimConfig(
        nodes, faults, WORKLOAD_DURATION, writes, largeRows, encoded, Duration.ofMinutes(10));
  }

  /// Creates a configuration in which clients run no DDL.
  public SimConfig(
      int nodes,
      Set<Fault> faults,
      Duration workloadDuration,
      int writes,
      int largeRows,
      boolean encoded,
      Duration convergenceTimeout) {
    this(
        nodes,
        faults,
        workloadDuration,
        writes,
        largeRows,
        encoded,
        convergenceTimeout,
        ClientDdl.NONE);
  }

  /// Returns a variant in which clients create, alter and drop replicated tables that no schema
  /// file defines. The DDL runs during partitions and needs little time and few transactions. A
  /// large transaction would add no coverage, so runs that had one instead start without precreated
  /// tables.
  public SimConfig withClientDdl() {
    Set<Fault> others = new TreeSet<>(faults);
    others.remove(Fault.SCHEMA_CHANGE);
    return new SimConfig(
        nodes,
        others,
        workloadDuration.dividedBy(2),
        writes / 5,
        0,
        encoded,
        convergenceTimeout,
        largeRows == 0 ? ClientDdl.PRECREATED_TABLES : ClientDdl.NO_INITIAL_TABLES);
  }

  boolean usesClientDdl() {
    return clientDdl != ClientDdl.NONE;
  }

  public SimConfig {
    faults = Collections.unmodifiableSortedSet(new TreeSet<>(faults));
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new IllegalArgumentException(
          "nodes must be between 1 and " + NODES_MAX + ", but is " + nodes);
    }
  }

  /// Only one in this many runs changes its schema, because that costs about as much as the rest of
  /// a run.
  private static final int RUNS_PER_SCHEMA_CHANGE = 8;

  /// Only one in this many runs alters rows, because the cluster must then converge a second time.
  private static final int RUNS_PER_ALTERATION = 4;

  /// Picks a random half of the faults. If all were always enabled, some would mask the bugs that
  /// others expose. Those that copy disks are omitted, because they relax the checks during a run.
  static Set<Fault> randomFaults(RandomGenerator random) {
    var set = EnumSet.noneOf(Fault.class);
    for (Fault fault : Fault.values()) {
      if (!fault.copiesDisks() && random.nextInt(runsPerOccurrence(fault)) == 0) {
        set.add(fault);
      }
    }
    return set;
  }

  private static int runsPerOccurrence(Fault fault) {
    if (fault == Fault.SCHEMA_CHANGE) {
      return RUNS_PER_SCHEMA_CHANGE;
    }
    return fault == Fault.ALTERED_ROWS ? RUNS_PER_ALTERATION : 2;
  }
}
