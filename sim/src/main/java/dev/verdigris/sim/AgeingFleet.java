package dev.verdigris.sim;

import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sim.network.UniformLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.wire.SyncCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a fleet of three signers and nine workers with real databases for months, skipping idle time.
///
/// In each step, a new host replaces the oldest worker, which does not leave. Workers give their instances
/// new IDs, and a signer deletes those of hosts that have been gone for three days. From day 30 on,
/// [faults][#scheduleFaults] repeat every two months. At the end of each day without a partition, every host
/// must show exactly the rows that were inserted and not deleted.
public final class AgeingFleet {
  public static final int DAYS_MIN = 37;
  public static final int DAYS_MAX = 3_650;

  private static final int SIGNERS = 3;
  private static final int WORKERS = 9;
  private static final int INSTANCES = 3;
  private static final int RENEWALS_PER_DAY = 4;

  /// The first workers each write a row that stays.
  private static final int LASTING_ROWS = 60;

  /// The other hosts start from a copy of a signer's database, as from a snapshot.
  private static final int HOSTS_PER_ROW_JOIN = 10;

  private static final int EARLY_DAY = 30;
  private static final int MEASURED_DAYS = 7;
  private static final int FAULT_CYCLE_DAYS = 62;
  private static final int CALM_DAYS_AT_END = 12;
  private static final int REMOVAL_DAYS = 3;
  private static final Duration RETENTION = Duration.ofDays(7);

  /// The simulated part of a step, in which failures are detected and nodes sync.
  private static final Duration ACTIVE_TIME = Duration.ofSeconds(25);

  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(5);

  private final World world;
  private final int stepsPerDay;
  private final AgeingReport.Meter meter;
  private final List<SimHost> signers;

  /// The workers that are running, oldest first.
  private final List<SimHost> workers = new ArrayList<>();

  /// The hosts behind the partition; empty if there is none.
  private final Set<SimHost> partitioned = new LinkedHashSet<>();

  private final List<int[]> cuts = new ArrayList<>();
  private final TreeMap<Integer, List<Runnable>> agenda = new TreeMap<>();
  private final TreeSet<Long> expected = new TreeSet<>();
  private final Map<Integer, List<Long>> instances = new TreeMap<>();
  private final ArrayDeque<Long> lasting = new ArrayDeque<>();

  /// The rows of hosts that are gone, by the step from which a signer deletes them.
  private final TreeMap<Integer, List<Long>> abandoned = new TreeMap<>();

  private @Nullable SimHost firstGone;
  private int workersWanted = WORKERS;
  private boolean isReplacing = true;
  private int step;
  private int pastHosts;
  private long lastId;
  private long syncBytes;
  private long writes;
  private Totals totals = new Totals();

  private static final class Totals {
    long joins;
    long joinBytes;
    long writes;
    long syncBytes;
    long cpuNanos;
  }

  private AgeingFleet(int days, int stepsPerDay, long seed, AgeingReport.Meter meter) {
    this.stepsPerDay = stepsPerDay;
    this.meter = meter;
    var config =
        new WorldConfig(
            UniformLatency.lan(days * (stepsPerDay + 1) + SIGNERS + WORKERS),
            ProtocolConfig.DEFAULT.withRetention(RETENTION),
            ServiceTimes.MEASURED,
            (_, actor) -> new SqliteStore(actor, ClientDdl.NONE).forLongRuns(),
            new SyncCounter(),
            BugInjection.NONE);
    world = new World(config, new SeededRandom(seed), SIGNERS);
    signers = List.copyOf(world.hosts);
  }

  /// Runs the fleet with ten replacements a day. Call this on a platform thread.
  ///
  /// @param days from [#DAYS_MIN] to [#DAYS_MAX]
  /// @throws InvariantViolationError if a row is lost or returns
  public static AgeingReport run(int days, long seed, AgeingReport.Meter meter) {
    if (days < DAYS_MIN || days > DAYS_MAX) {
      throw new IllegalArgumentException(
          "days must be between " + DAYS_MIN + " and " + DAYS_MAX + ", but is " + days);
    }
    return run(days, 10, seed, meter);
  }

  static AgeingReport run(int days, int stepsPerDay, long seed, AgeingReport.Meter meter) {
    var fleet = new AgeingFleet(days, stepsPerDay, seed, meter);
    try {
      return fleet.runDays(days);
    } finally {
      fleet.world.hosts.forEach(SimHost::close);
    }
  }

  private AgeingReport runDays(int days) {
    signers.forEach(world::start);
    for (int day = EARLY_DAY;
        day + FAULT_CYCLE_DAYS + CALM_DAYS_AT_END <= days;
        day += FAULT_CYCLE_DAYS) {
      scheduleFaults(day);
    }
    var costs = new ArrayList<AgeingReport.Costs>();
    for (int day = 1; day <= days; day++) {
      if (day + MEASURED_DAYS - 1 == (day <= EARLY_DAY ? EARLY_DAY : days)) {
        totals = new Totals();
      }
      while (step < day * stepsPerDay) {
        runStep();
      }
      if (partitioned.isEmpty()) {
        checkRows(day);
      }
      if (day == EARLY_DAY || day == days) {
        costs.add(costs(day));
      }
    }
    return new AgeingReport(world.counters.missedDeletions, costs.getFirst(), costs.getLast());
  }

  private void scheduleFaults(int start) {
    // A host writes while it is isolated, and returns stale after a month.
    at(
        start,
        () ->
            suspend(
                30,
                host -> {
                  long id = ++lastId;
                  write(
                      host,
                      insert(id),
                      Workload.Sql.of(
                          "UPDATE service SET note = 'late' WHERE id = ?",
                          instancesOf(host).getFirst()));
                  return () -> expected.add(id);
                }));
    // Both sides of a partition keep replacing their hosts.
    at(
        start + 2,
        () -> {
          moveBehindPartition(signers.getLast());
          workers.subList(0, 3).forEach(this::moveBehindPartition);
        });
    at(start + 6, this::heal);
    // A partition takes all workers but one, and outlasts the retention. Two die behind it.
    at(start + 10, () -> isReplacing = false);
    for (int moved = 0; moved < WORKERS - 1; moved++) {
      int index = moved;
      at(start + 10.5 + 0.5 * moved, () -> moveBehindPartition(workers.get(index)));
    }
    at(start + 16, () -> scaleIn(2, false));
    at(
        start + 24,
        () -> {
          heal();
          isReplacing = true;
          workersWanted = WORKERS;
        });
    // A deletion arrives almost a retention period late, while another host is offline.
    at(
        start + 33,
        () ->
            suspend(
                6,
                host -> {
                  long id = lasting.remove();
                  write(host, delete(id));
                  return () -> expected.remove(id);
                }));
    at(start + 38, () -> suspend(6, _ -> () -> {}));
    // Scale-ins: a minority without leaving, a majority that leaves, and a majority that does not.
    at(start + 45, () -> scaleIn(4, false));
    at(start + 46, () -> workersWanted = WORKERS);
    at(start + 48, () -> scaleIn(8, true));
    at(start + 51, () -> workersWanted = WORKERS);
    at(start + 53, () -> scaleIn(8, false));
    at(start + 56, () -> workersWanted = WORKERS);
  }

  private void at(double day, Runnable action) {
    agenda.computeIfAbsent((int) (day * stepsPerDay), _ -> new ArrayList<>()).add(action);
  }

  private void runStep() {
    world.schedule.skip(Duration.ofDays(1).dividedBy(stepsPerDay).minus(ACTIVE_TIME));
    // Runs the timers that are late, before the hosts change.
    long cpuBefore = meter.cpuNanos();
    long bytesBefore = syncBytes;
    world.run(Duration.ofSeconds(1));
    totals.cpuNanos += meter.cpuNanos() - cpuBefore;
    totals.syncBytes += syncBytes - bytesBefore;

    Objects.requireNonNullElse(agenda.remove(step), List.<Runnable>of()).forEach(Runnable::run);
    if (isReplacing && !workers.isEmpty()) {
      SimHost oldest = workers.getFirst();
      boolean isPartitioned = partitioned.contains(oldest);
      terminate(oldest);
      addWorker(isPartitioned);
    }
    while (workers.size() < workersWanted) {
      addWorker(false);
    }

    cpuBefore = meter.cpuNanos();
    bytesBefore = syncBytes;
    long writesBefore = writes;
    writeInstances();
    world.run(ACTIVE_TIME.minusSeconds(1));
    totals.cpuNanos += meter.cpuNanos() - cpuBefore;
    totals.syncBytes += syncBytes - bytesBefore;
    totals.writes += writes - writesBefore;
    step++;
  }

  private void addWorker(boolean isPartitioned) {
    SimHost host = world.addHost();
    if (isPartitioned) {
      partitioned.add(host);
    }
    hosts().stream()
        .filter(other -> partitioned.contains(other) != isPartitioned)
        .forEach(other -> cut(host, other));
    workers.add(host);
    boolean joinsRowByRow = host.index % HOSTS_PER_ROW_JOIN == 0 || step == 0;
    if (!joinsRowByRow) {
      host.store.replaceDisk(
          (isPartitioned ? signers.getLast() : signers.getFirst()).store.copyDisk());
      host.store.assignNewActor(host.actor, Long.MAX_VALUE);
    }
    long bytesBefore = syncBytes;
    world.start(host);
    awaitCatchUp(host);
    if (joinsRowByRow) {
      totals.joins++;
      totals.joinBytes += syncBytes - bytesBefore;
    }
    if (host.index < SIGNERS + LASTING_ROWS) {
      lasting.add(++lastId);
      expected.add(lastId);
      write(host, insert(lastId));
    }
  }

  private void awaitCatchUp(SimHost host) {
    Duration deadline = world.schedule.elapsed().plus(JOIN_TIMEOUT);
    while (!host.isUp() || !process(host).isCaughtUp()) {
      LazyAssert.check(
          world.schedule.elapsed().compareTo(deadline) < 0,
          () -> host + " has not caught up on day " + step / stepsPerDay);
      world.run(Duration.ofMillis(100));
    }
  }

  private void writeInstances() {
    for (SimHost host : workers) {
      List<Long> ids = instancesOf(host);
      if (ids.isEmpty()
          || (step + host.index) * RENEWALS_PER_DAY % stepsPerDay < RENEWALS_PER_DAY) {
        var statements = new ArrayList<>(ids.stream().map(AgeingFleet::delete).toList());
        ids.forEach(expected::remove);
        ids.clear();
        while (ids.size() < INSTANCES) {
          ids.add(++lastId);
          expected.add(lastId);
          statements.add(insert(lastId));
        }
        write(host, statements.toArray(Workload.Sql[]::new));
      }
    }
    while (partitioned.isEmpty() && !abandoned.isEmpty() && abandoned.firstKey() <= step) {
      List<Long> ids = abandoned.pollFirstEntry().getValue();
      ids.forEach(expected::remove);
      write(signers.getFirst(), ids.stream().map(AgeingFleet::delete).toArray(Workload.Sql[]::new));
    }
  }

  private List<Long> instancesOf(SimHost host) {
    return instances.computeIfAbsent(host.index, _ -> new ArrayList<>());
  }

  private static Workload.Sql insert(long id) {
    return Workload.Sql.of("INSERT INTO service VALUES (?, 'web', 80, '')", id);
  }

  private static Workload.Sql delete(long id) {
    return Workload.Sql.of("DELETE FROM service WHERE id = ?", id);
  }

  private void write(SimHost host, Workload.Sql... statements) {
    writes++;
    process(host).transact(List.of(statements));
  }

  private void stop(SimHost host) {
    world.crash(host);
    workers.remove(host);
    partitioned.remove(host);
    abandoned
        .computeIfAbsent(step + REMOVAL_DAYS * stepsPerDay, _ -> new ArrayList<>())
        .addAll(instancesOf(host));
    instances.remove(host.index);
  }

  private void terminate(SimHost host) {
    stop(host);
    pastHosts++;
    host.store.replaceDisk(new HostStore.Image(new ReplicaConfig.Location.Memory(), false));
    firstGone = Objects.requireNonNullElse(firstGone, host);
    world.hosts.set(host.index, firstGone); // any host that is down will do
  }

  private void scaleIn(int count, boolean leaves) {
    for (SimHost host : List.copyOf(workers.subList(0, count))) {
      if (leaves) {
        process(host).handle(new Input.Leave());
        world.run(Duration.ofSeconds(1));
      }
      terminate(host);
    }
    workersWanted = workers.size();
  }

  /// Isolates a worker, lets it write, and stops it for some days.
  ///
  /// @param offlineWrites returns the change of the expected rows once the host has returned
  private void suspend(int days, Function<SimHost, Runnable> offlineWrites) {
    SimHost host = workers.getFirst();
    moveBehindPartition(host);
    Runnable onReturn = offlineWrites.apply(host);
    world.run(Duration.ofSeconds(1));
    stop(host);
    heal();
    at(
        (step + 0.5) / stepsPerDay + days,
        () -> {
          world.start(host);
          workers.add(host);
          world.run(Duration.ofMinutes(1));
          awaitCatchUp(host);
          onReturn.run();
          terminate(workers.getFirst());
        });
  }

  private void moveBehindPartition(SimHost host) {
    restoreLinks();
    partitioned.add(host);
    for (SimHost other : hosts()) {
      if (!partitioned.contains(other)) {
        partitioned.forEach(inside -> cut(inside, other));
      }
    }
  }

  private void cut(SimHost one, SimHost other) {
    for (int[] link :
        List.of(new int[] {one.index, other.index}, new int[] {other.index, one.index})) {
      world.network.cut(link[0], link[1]);
      cuts.add(link);
    }
  }

  private void restoreLinks() {
    cuts.forEach(link -> world.network.restore(link[0], link[1]));
    cuts.clear();
  }

  private void heal() {
    restoreLinks();
    partitioned.clear();
    world.run(
        Duration.ofMinutes(
            7)); // the sides may have dropped each other, and meet through the signers
  }

  private List<SimHost> hosts() {
    return Stream.concat(signers.stream(), workers.stream()).toList();
  }

  private static SimProcess process(SimHost host) {
    return Objects.requireNonNull(host.process());
  }

  private void checkRows(int day) {
    for (SimHost host : hosts()) {
      Duration deadline = world.schedule.elapsed().plus(JOIN_TIMEOUT);
      while (!rowsOf(host).equals(expected) && world.schedule.elapsed().compareTo(deadline) < 0) {
        world.run(Duration.ofSeconds(5));
      }
      Set<Long> rows = rowsOf(host);
      LazyAssert.check(
          rows.equals(expected),
          () ->
              "on day %d, %s has lost the rows %s and shows the deleted rows %s"
                  .formatted(
                      day,
                      host,
                      expected.stream().filter(id -> !rows.contains(id)).toList(),
                      rows.stream().filter(id -> !expected.contains(id)).toList()));
    }
  }

  private static Set<Long> rowsOf(SimHost host) {
    return host.store.query("SELECT id FROM service").stream()
        .map(row -> Long.valueOf(String.valueOf(row.getFirst())))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private AgeingReport.Costs costs(int day) {
    var store = (SqliteStore) signers.getFirst().store;
    long clocks =
        Long.parseLong(
            String.valueOf(
                store.query("SELECT count(*) FROM service__vg_clock").getFirst().getFirst()));
    return new AgeingReport.Costs(
        day,
        pastHosts,
        clocks - expected.size(),
        store.usedBytes(),
        heapBytesWithoutChecks(),
        totals.joinBytes / totals.joins,
        totals.syncBytes / totals.writes,
        totals.cpuNanos / totals.writes / 1_000);
  }

  /// Measures the heap without the simulator's copies of the version vectors.
  private long heapBytesWithoutChecks() {
    hosts().forEach(host -> host.checker.onDataLoss());
    long bytes = meter.heapBytes();
    hosts().stream()
        .filter(SimHost::isUp)
        .forEach(host -> host.versionVector().forEach(host.checker::updated));
    return bytes;
  }

  private final class SyncCounter implements SimObserver {
    @Override
    public void sent(SimHost from, SyncMessage message) {
      syncBytes += SyncCodec.encode(message).length;
    }
  }
}
