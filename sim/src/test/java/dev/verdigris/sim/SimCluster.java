package dev.verdigris.sim;

import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.fault.FaultyStores;
import dev.verdigris.sim.fault.StoreFaultInjector;
import dev.verdigris.sim.network.RegionLatency;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster that runs in virtual time. Its behavior is determined by its seed, its configuration
/// and the test's calls.
///
/// A failed check or any other exception ends the run with a [SimulationFailure] that explains how
/// to reproduce it. Confined to one platform thread.
public final class SimCluster implements AutoCloseable {
  private static final Duration START_SPREAD = Duration.ofSeconds(1);

  /// How long nodes stay partitioned while their clients run DDL.
  private static final Duration PARTITION_DURATION = Duration.ofMillis(500);

  /// Coarse times that keep the writer busy, so that faults often overlap with writes.
  private static final ServiceTimes COARSE =
      new ServiceTimes(
          Duration.ofMillis(1),
          Duration.ZERO,
          Duration.ofMillis(1),
          Duration.ofMillis(1),
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          ServiceTimes.MEASURED.sendPerKib());

  private final SimConfig config;
  private final long seed;
  private final FullChecks checks;
  private final StoreFaults faults;
  private final World world;
  private final Schedule schedule;
  private final ConvergenceCheck convergence;
  private final RandomWorkload workload;
  private final VerificationCheck verification;
  private final RenameWorkload renames;
  private final List<Schedule.Entry> starts = new ArrayList<>();

  /// Creates a cluster whose nodes all start within the first virtual second.
  public SimCluster(SimConfig config, long seed) {
    this(config, seed, BugInjection.NONE);
  }

  SimCluster(SimConfig config, long seed, BugInjection bugInjection) {
    this(config, ProtocolConfig.DEFAULT, seed, bugInjection);
  }

  SimCluster(SimConfig config, ProtocolConfig nodes, long seed, BugInjection bugInjection) {
    this.config = config;
    this.seed = seed;
    var seededRandom = new SeededRandom(seed);
    var latencyModel =
        new RegionLatency(config.nodes(), seededRandom.of("network").stream("places"));
    checks =
        new FullChecks(
            config.encoded(),
            observer ->
                new WorldConfig(
                    latencyModel,
                    nodes,
                    COARSE,
                    (_, actor) -> new FaultyStore(actor, config.clientDdl()),
                    observer,
                    bugInjection),
            seededRandom,
            config.nodes());
    world = checks.world;
    schedule = world.schedule;
    convergence = new ConvergenceCheck(checks, config.convergenceTimeout());
    workload = new RandomWorkload(world.seededRandom.stream("workload"));
    faults =
        new StoreFaults(
            checks,
            host -> crash(host.index),
            this::start,
            host -> write(host.index, workload.forMigratedSchema()));
    renames = new RenameWorkload(world.seededRandom.stream("renames"));
    verification = new VerificationCheck(checks, config.largeRows() > 0);
    RandomGenerator delays = world.seededRandom.stream("starts");
    for (SimHost host : world.hosts) {
      starts.add(
          schedule.after(
              SeededRandom.between(Duration.ZERO, START_SPREAD, delays), () -> start(host)));
    }
  }

  // A complete run.

  /// Runs the configured workload and faults, then waits for convergence and checks the result.
  public SimStats runWorkload() {
    run(START_SPREAD);
    FaultInjector faultInjector = faultInjector(config.workloadDuration());
    for (Fault fault : config.faults()) {
      faultInjector.begin(fault, world.seededRandom.of("faults"));
    }
    if (config.usesClientDdl()) {
      schedulePartitions();
    } else {
      scheduleWrites();
    }
    runWhileVerifying(config.workloadDuration());
    awaitConvergence();
    if (config.faults().contains(Fault.ALTERED_ROWS)) {
      guarded(this::alterRowsAndAwaitRepair);
    } else {
      guarded(verification::checkNoFalseAlarm);
    }
    return stats();
  }

  private void alterRowsAndAwaitRepair() {
    verification.damageAndRepair(host -> write(host.index, workload.transaction()));
    convergence.awaitVersions();
    verification.repairRemainder();
    convergence.await();
  }

  private void scheduleWrites() {
    RandomGenerator times = world.seededRandom.stream("writes");
    int large = config.largeRows() == 0 ? -1 : times.nextInt(config.writes());
    for (int i = 0; i < config.writes(); i++) {
      int host = times.nextInt(config.nodes());
      List<Workload.Sql> statements =
          i == large ? workload.bulkInsert(config.largeRows()) : workload.transaction();
      schedule.after(
          SeededRandom.between(Duration.ZERO, config.workloadDuration(), times),
          () -> write(host, statements));
    }
  }

  /// Schedules repeated episodes in which all nodes are isolated, write and reconnect.
  private void schedulePartitions() {
    RandomGenerator times = world.seededRandom.stream("writes");
    Integer[] all = IntStream.range(0, config.nodes()).boxed().toArray(Integer[]::new);
    for (int written = 0; written < config.writes(); written += config.nodes()) {
      Duration at =
          SeededRandom.between(
              Duration.ZERO, config.workloadDuration().minus(PARTITION_DURATION), times);
      schedule.after(
          at,
          () -> {
            List.of(all).forEach(this::isolate);
            List<List<Workload.Sql>> transactions = workload.duringPartition(config.nodes());
            for (int i = 0; i < transactions.size(); i++) {
              write(i % config.nodes(), transactions.get(i));
            }
            writeAcrossRenames();
          });
      schedule.after(
          at.plus(PARTITION_DURATION),
          () -> {
            List.of(all).forEach(this::heal);
            write(1, workload.afterPartition());
            writeAcrossRenames();
          });
    }
  }

  /// Runs one transaction of [RenameWorkload] on each node, in every second run.
  private void writeAcrossRenames() {
    for (SimHost host : world.hosts) {
      if (seed % 2 == 0 && host.process() != null) {
        write(host.index, renames.transaction(host.store::query));
      }
    }
  }

  public SimStats stats() {
    EventCounters counters = world.counters;
    return new SimStats(
        world.events,
        world.network.packets(),
        schedule.elapsed().toMillis(),
        checks.ledger.commits(),
        counters.batches,
        checks.suspicions,
        checks.syncs,
        counters.crashes,
        checks.trace.hash());
  }

  World world() {
    return world;
  }

  // Operations for tests.

  /// Advances virtual time.
  public void run(Duration duration) {
    guarded(() -> world.run(duration));
  }

  /// Like [#run], while some nodes compare their rows.
  ///
  /// @throws SimulationFailure if they report a difference
  public void runWhileVerifying(Duration duration) {
    guarded(() -> verification.runWithoutFalseAlarms(duration));
  }

  /// Runs one pass of the background verification, which repairs what it finds.
  public void verifyAndRepair() {
    guarded(verification::repairAll);
  }

  /// Advances virtual time until every running node has all changes and membership is stable, then
  /// checks the rows on all nodes.
  ///
  /// @throws SimulationFailure if that takes longer than [SimConfig#convergenceTimeout] or the rows
  ///     are wrong
  public void awaitConvergence() {
    guarded(convergence::await);
  }

  /// Submits a single-statement transaction to a node. It is lost if the node is down or crashes
  /// before the commit.
  public void write(int host, String sql, Object... values) {
    write(host, List.of(Workload.Sql.of(sql, values)));
  }

  /// Submits a transaction that inserts `rows` rows that no other transaction touches.
  public void writeLargeTransaction(int host, int rows) {
    write(host, workload.bulkInsert(rows));
  }

  /// Makes a running node load schema files that define these tables in addition to the workload's.
  void loadSchemaFiles(int host, String... tables) {
    Objects.requireNonNull(world.hosts.get(host).process())
        .transact(0, () -> FaultyStore.of(world.hosts.get(host)).loadSchemaFiles(List.of(tables)));
  }

  /// Runs `verdigris db apply-actions` on a running node.
  void applyPendingActions(int host) {
    Objects.requireNonNull(world.hosts.get(host).process())
        .repair(FaultyStore.of(world.hosts.get(host))::applyPendingActions);
  }

  /// Restarts a node with a database that `sql` has changed without the replication engine. Its rows
  /// may be wrong until [#verifyAndRepair] is called.
  void alterDisk(int host, String sql) {
    guarded(() -> verification.alter(world.hosts.get(host), sql));
  }

  void write(int host, List<Workload.Sql> statements) {
    SimProcess process = world.hosts.get(host).process();
    if (process != null) {
      process.transact(statements);
    }
  }

  /// Runs a query on one node and returns each value as a string.
  public List<List<@Nullable String>> query(int host, String sql) {
    return world.hosts.get(host).store.query(sql);
  }

  /// Partitions these hosts from all others, leaving them connected to each other.
  public void isolate(Integer... group) {
    forEachLinkOut(List.of(group), world.network::cut);
  }

  /// Undoes [#isolate] for the same hosts.
  public void heal(Integer... group) {
    forEachLinkOut(List.of(group), world.network::restore);
  }

  private interface LinkAction {
    void on(int from, int to);
  }

  private void forEachLinkOut(List<Integer> group, LinkAction action) {
    for (int inside : group) {
      for (int outside = 0; outside < config.nodes(); outside++) {
        if (!group.contains(outside)) {
          action.on(inside, outside);
          action.on(outside, inside);
        }
      }
    }
  }

  /// Crashes a node or cancels its initial start. Committed data is kept.
  public void crash(int host) {
    starts.get(host).cancel();
    world.crash(world.hosts.get(host));
  }

  /// Makes a node announce that it is leaving. Its process runs until [#crash] is called.
  public void leave(int host) {
    SimProcess process = world.hosts.get(host).process();
    if (process != null) {
      guarded(() -> process.handle(new Input.Leave()));
    }
  }

  /// Returns the state of `other` in the member table of `host`, or null if it is unknown there.
  ///
  /// @throws IllegalStateException if the node is down
  public @Nullable Liveness memberState(int host, int other) {
    SimProcess process = world.hosts.get(host).process();
    if (process == null) {
      throw new IllegalStateException("node " + host + " is down");
    }
    return ConvergenceCheck.memberStates(process).get(world.hosts.get(other).actor);
  }

  /// Makes a running node record that an operator has removed `member`.
  public void removeMember(int host, int member) {
    SimProcess process = Objects.requireNonNull(world.hosts.get(host).process());
    guarded(() -> process.handle(new Input.RemoveMember(world.hosts.get(member).actor)));
  }

  boolean isRemoved(int host, int member) {
    SimProcess process = Objects.requireNonNull(world.hosts.get(host).process());
    return process.node().isRemoved(world.hosts.get(member).actor);
  }

  public void restart(int host) {
    guarded(() -> start(world.hosts.get(host)));
  }

  /// Shifts a host's wall clock.
  public void shiftClock(int host, Duration by) {
    world.hosts.get(host).shiftClock(by);
  }

  /// Returns an injector for individual faults, all of which end after `duration`.
  public FaultInjector faultInjector(Duration duration) {
    return new StoreFaultInjector(schedule, world.network, hostFaults(), duration);
  }

  /// Returns the controls for faults on individual hosts.
  public FaultyStores hostFaults() {
    return faults;
  }

  private void start(SimHost host) {
    if (!host.isUp()) {
      world.start(host);
    }
  }

  // Failure reporting.

  private void guarded(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error failure) {
      throw failure instanceof SimulationFailure known
          ? known
          : new SimulationFailure(config, seed, stats(), failure);
    }
  }

  @Override
  public void close() {
    world.hosts.forEach(SimHost::close);
  }
}
