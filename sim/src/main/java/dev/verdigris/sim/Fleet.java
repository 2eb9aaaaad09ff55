package dev.verdigris.sim;

import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sim.baseline.PlainGossip;
import dev.verdigris.sim.baseline.PlainPlumtree;
import dev.verdigris.sim.baseline.VerdigrisBroadcast;
import dev.verdigris.sim.fault.FaultInjector;
import dev.verdigris.sim.network.Connections;
import dev.verdigris.sim.network.LatencyModel;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.sim.stats.Deliveries;
import dev.verdigris.sim.stats.Distribution;
import dev.verdigris.sim.stats.MembershipStats;
import dev.verdigris.sim.stats.QueueLengths;
import dev.verdigris.sim.stats.Traffic;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.swim.SwimConfig;
import dev.verdigris.time.HybridClock;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Measures a large cluster of production nodes without databases. Version vectors follow the
/// production rules, but row contents are not stored.
///
/// The cluster starts fully formed: every node already knows the other members, their round-trip times
/// and their latency zones. Not thread-safe.
public final class Fleet {
  private static final Duration POLL = Duration.ofMillis(100);

  /// Hosts with a shorter round-trip time are in one latency zone.
  private static final long NEAR_NANOS = Duration.ofMillis(6).toNanos();

  /// A real node imports about 10 MB per second.
  private static final Duration IMPORT_INTERVAL = Duration.ofMillis(100);

  private static final Duration LOOP_INTERVAL = Duration.ofMillis(20);

  private static final Duration REJOIN_AFTER = Duration.ofSeconds(5);
  private static final Duration FLAP_MIN = Duration.ofSeconds(1);
  private static final Duration FLAP_MAX = Duration.ofSeconds(4);

  /// The pause and run durations of a CPU-starved node, as in the interval experiments of the
  /// Lifeguard paper.
  private static final double PAUSE_MIN_MILLIS = 128;

  private static final double PAUSE_DOUBLINGS = 6;
  private static final Duration RUN_MIN = Duration.ofMillis(1);
  private static final Duration RUN_MAX = Duration.ofMillis(1_024);

  /// In larger clusters, each node knows only a random subset of about this many members, because
  /// full member tables would not fit in memory.
  static final int MEMBERS_KNOWN_MAX = 2_000;

  private final FleetConfig config;
  private final long seed;
  private final SeededRandom seededRandom;
  private final World world;
  private final LatencyModel latencyModel;
  private final Connections connections;
  private final Deliveries deliveries;
  private final Traffic traffic = new Traffic();
  private final MembershipStats membership = new MembershipStats();
  private final FleetObserver observer;
  private QueueLengths queues = QueueLengths.EMPTY;
  private @Nullable Duration recovery;

  /// Whether the flapping nodes are still crashing and restarting.
  private boolean flapping = true;

  private final List<Workload.Sql> rows;

  /// The nodes that have crashed at least once, which are excluded from the delivery statistics.
  private final BitSet everCrashed = new BitSet();

  /// Runs a complete simulation with the configured protocol.
  public static FleetReport run(FleetConfig config, long seed) {
    return switch (config.protocol()) {
      case OURS -> new Fleet(config, seed).run();
      case OUR_BROADCAST -> new BaselineFleet(config, seed, VerdigrisBroadcast::new).run();
      case PLAIN_GOSSIP -> new BaselineFleet(config, seed, PlainGossip::new).run();
      case PLAIN_PLUMTREE -> new BaselineFleet(config, seed, PlainPlumtree::new).run();
    };
  }

  private Fleet(FleetConfig config, long seed) {
    this.config = config;
    this.seed = seed;
    seededRandom = new SeededRandom(seed);
    latencyModel = config.map().latencyModel(config.nodes(), seededRandom);
    deliveries = new Deliveries(config.load().messages(), config.nodes());
    observer = new FleetObserver(latencyModel, deliveries, traffic, membership);
    var archive = new TransactionArchive();
    var worldConfig =
        new WorldConfig(
            latencyModel,
            withMemberLimit(config),
            ServiceTimes.MEASURED,
            (_, actor) -> new ModelStore(actor, archive, List.of()),
            observer,
            BugInjection.NONE);
    world = new World(worldConfig, seededRandom);
    observer.attach(world);
    connections = world.network.modelConnections();
    world.network.setConditions(world.network.conditions().withLoss(config.faultConfig().loss()));
    world.network.setBandwidth(config.bulk().bandwidth());
    rows = Collections.nCopies(config.load().rows(), Workload.Sql.of("INSERT"));
  }

  /// Keeps the nodes of a very large cluster from learning all members from each other.
  private static ProtocolConfig withMemberLimit(FleetConfig config) {
    if (config.nodes() <= MEMBERS_KNOWN_MAX) {
      return config.node();
    }
    SwimConfig swim = config.node().swim();
    var limits =
        new SwimConfig.Limits(
            MEMBERS_KNOWN_MAX, swim.limits().backlogMax(), swim.limits().packetBytesMax());
    return config.node().with(swim.with(limits));
  }

  private FleetReport run() {
    long startNanos = cpuNanos();
    formCluster();
    scheduleNodeFaults();
    FleetConfig.Load load = config.load();
    write(load.warmUp(), load.warmUpMessages(), false);
    advance(load.warmUp());
    connections.chargeHandshakes();
    Map<Traffic.Kind, Traffic.Amount> before = traffic.amounts();
    Duration workloadDuration =
        load.workloadDuration().compareTo(load.minDuration()) < 0
            ? load.minDuration()
            : load.workloadDuration();
    injectFaults(workloadDuration);
    writeBulkData(workloadDuration);
    long start = world.schedule.elapsedNanos();
    write(load.workloadDuration(), load.messages(), true);
    advance(workloadDuration);
    endFaults();
    drain();
    return report(
        before,
        Duration.ofNanos(world.schedule.elapsedNanos() - start),
        Duration.ofNanos(cpuNanos() - startNanos));
  }

  /// Advances virtual time and samples the queue lengths periodically.
  private void advance(Duration duration) {
    long end = world.schedule.elapsedNanos() + duration.toNanos();
    while (world.schedule.elapsedNanos() < end) {
      long left = end - world.schedule.elapsedNanos();
      world.run(Duration.ofNanos(Math.min(left, POLL.toNanos())));
      for (SimHost host : world.hosts) {
        SimProcess process = host.process();
        if (process != null) {
          queues = queues.max(process.queues());
        }
      }
    }
  }

  static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  private FleetReport report(
      Map<Traffic.Kind, Traffic.Amount> before, Duration measured, Duration cpuTime) {
    int[] counts = connections.countOpen(world.schedule.elapsedNanos());
    double[] open =
        world.hosts.stream()
            .filter(SimHost::isUp)
            .mapToDouble(host -> counts[host.index])
            .toArray();
    traffic.addConnectionCosts(
        connections.handshakes(), connections.keepAlives(world.schedule.elapsedNanos()));
    return new FleetReport(
        config,
        seed,
        deliveries.perNode(this::isLive),
        deliveries.allNodes(this::isLive),
        deliveries.share(this::isLive),
        deliveries.extraCopies(),
        deliveries.sendsPerDelivery(),
        deliveries.longHaulShare(),
        Traffic.since(before, traffic.amounts()),
        measured,
        membership.report(),
        queues,
        recovery,
        world.schedule.elapsed(),
        cpuTime,
        world.events,
        Distribution.of(open));
  }

  /// Returns whether a node is expected to receive every transaction.
  private boolean isLive(int node) {
    return !everCrashed.get(node);
  }

  // Cluster formation.

  private void formCluster() {
    var generation = new HybridClock(world::trueUnixNanos).now();
    var updates = new ArrayList<MemberUpdate>();
    for (SimHost host : world.hosts) {
      updates.add(
          new MemberUpdate(
              new Identity(host.actor, host.address, generation, ClusterId.DEFAULT),
              0,
              Liveness.ALIVE,
              List.of(),
              zoneOf(host)));
    }
    RandomGenerator random = seededRandom.stream("views");
    var shared = new HashMap<Long, List<PersistedMember>>();
    for (SimHost host : world.hosts) {
      host.store.saveMembers(view(host, updates, shared, random));
    }
    world.hosts.forEach(world::start);
  }

  /// Numbers a zone by its first host. The numbers are lower than nearly all that nodes would choose.
  private int zoneOf(SimHost host) {
    for (SimHost other : world.hosts) {
      if (other != host && 2 * latencyModel.oneWayNanos(host.index, other.index) < NEAR_NANOS) {
        return 1 + Math.min(host.index, other.index);
      }
    }
    return 0;
  }

  private List<PersistedMember> view(
      SimHost host,
      List<MemberUpdate> updates,
      Map<Long, List<PersistedMember>> shared,
      RandomGenerator random) {
    var members = new ArrayList<PersistedMember>();
    for (SimHost other : world.hosts) {
      if (other != host
          && (config.nodes() <= MEMBERS_KNOWN_MAX
              || random.nextInt(config.nodes()) < MEMBERS_KNOWN_MAX)) {
        long rttNanos = 2 * latencyModel.oneWayNanos(host.index, other.index);
        List<PersistedMember> byHost =
            shared.computeIfAbsent(
                rttNanos, _ -> new ArrayList<>(Collections.nCopies(config.nodes(), null)));
        members.add(cachedMember(byHost, updates.get(other.index), other.index, rttNanos));
      }
    }
    return members;
  }

  private static PersistedMember cachedMember(
      List<PersistedMember> byHost, MemberUpdate update, int host, long rttNanos) {
    PersistedMember known = byHost.get(host);
    if (known == null) {
      known = new PersistedMember(update, Duration.ofNanos(rttNanos));
      byHost.set(host, known);
    }
    return known;
  }

  // Workload.

  /// Schedules transactions evenly over the next `time`, on the nodes in round-robin order.
  private void write(Duration time, int count, boolean measured) {
    var writerOrder = new ArrayList<>(world.hosts);
    Collections.shuffle(writerOrder, Random.from(seededRandom.stream("turns " + measured)));
    for (int i = 0; i < count; i++) {
      int message = measured ? i : config.load().messages() + i;
      SimHost host = writerOrder.get(i % writerOrder.size());
      schedule(time.toNanos() * i / Math.max(1, count), () -> write(host, message, rows));
    }
  }

  private void writeBulkData(Duration time) {
    FleetConfig.Bulk bulk = config.bulk();
    List<SimHost> writers = shuffled(seededRandom.stream("bulk writers"));
    for (int i = 0; i < bulk.importedMegabytes(); i++) {
      writeUnmeasured(
          IMPORT_INTERVAL.toNanos() * i, writers.getFirst(), TransactionArchive.ROWS_PER_MEGABYTE);
    }
    for (long at = 0; bulk.loopRows() > 0 && at < time.toNanos(); at += LOOP_INTERVAL.toNanos()) {
      writeUnmeasured(at, writers.getLast(), bulk.loopRows());
    }
  }

  private void writeUnmeasured(long afterNanos, SimHost host, int rowCount) {
    schedule(afterNanos, () -> write(host, -1, Collections.nCopies(rowCount, rows.getFirst())));
  }

  private void schedule(long afterNanos, Runnable action) {
    world.schedule.after(Duration.ofNanos(afterNanos), action);
  }

  private void write(SimHost host, int message, List<Workload.Sql> statements) {
    SimProcess process = host.process();
    if (process != null) {
      observer.submitted(host, message);
      process.transact(statements);
    }
  }

  /// Advances virtual time until every measured transaction is delivered and the cluster has
  /// recovered from any temporary faults.
  private void drain() {
    long start = world.schedule.elapsedNanos();
    long end = start + config.load().drainTimeout().toNanos();
    int message = 0;
    boolean recovered = !hasTemporaryFaults();
    while ((message < deliveries.messages() || !recovered) && world.schedule.elapsedNanos() < end) {
      if (message < deliveries.messages() && deliveries.missing(message, this::isLive) == 0) {
        message++;
      } else if (!recovered && isRecovered()) {
        recovered = true;
        recovery = Duration.ofNanos(world.schedule.elapsedNanos() - start);
      } else {
        advance(POLL);
      }
    }
  }

  private boolean hasTemporaryFaults() {
    return config.faultConfig().flapping() > 0
        || config.faultConfig().rejoining() > 0
        || !config.faultConfig().faults().isEmpty();
  }

  /// Returns whether all running nodes have the same versions and know each other.
  private boolean isRecovered() {
    List<SimHost> up = world.hosts.stream().filter(SimHost::isUp).toList();
    long digest = up.getFirst().store.digest().rows();
    return up.stream()
        .allMatch(host -> host.store.digest().rows() == digest && knows(host, up.size() - 1));
  }

  private static boolean knows(SimHost host, int others) {
    SimProcess process = host.process();
    return process != null && process.stats().peers() == others;
  }

  // Faults.

  private void scheduleNodeFaults() {
    RandomGenerator random = seededRandom.stream("trouble");
    List<SimHost> shuffled = shuffled(random);
    List<SimHost> starved =
        shuffled.subList(0, (int) Math.round(config.faultConfig().starved() * config.nodes()));
    starved.forEach(host -> {
      host.isStarved = true;
      starve(host, random);
    });
    List<SimHost> flapping =
        shuffled.subList(config.nodes() - config.faultConfig().flapping(), config.nodes());
    flapping.forEach(host -> {
      everCrashed.set(host.index);
      flap(host, random);
    });
  }

  private List<SimHost> shuffled(RandomGenerator random) {
    var shuffled = new ArrayList<>(world.hosts);
    Collections.shuffle(shuffled, Random.from(random));
    return shuffled;
  }

  private void starve(SimHost host, RandomGenerator random) {
    schedule(
        SeededRandom.between(RUN_MIN, RUN_MAX, random).toNanos(),
        () -> {
          double millis =
              PAUSE_MIN_MILLIS * StrictMath.pow(2, random.nextDouble() * PAUSE_DOUBLINGS);
          long nanos = Duration.ofMillis((long) millis).toNanos();
          host.pausedUntilNanos = world.schedule.elapsedNanos() + nanos;
          schedule(nanos, () -> starve(host, random));
        });
  }

  private void flap(SimHost host, RandomGenerator random) {
    schedule(
        SeededRandom.between(FLAP_MIN, FLAP_MAX, random).toNanos(),
        () -> {
          if (!flapping) {
            return;
          }
          if (host.isUp()) {
            crash(host);
          } else {
            restart(host);
          }
          flap(host, random);
        });
  }

  private void endFaults() {
    flapping = false;
    if (config.faultConfig().flapping() > 0) {
      world.hosts.stream().filter(host -> everCrashed.get(host.index)).forEach(this::restart);
    }
  }

  private void injectFaults(Duration workloadDuration) {
    var hosts = new HostFaults(world, this::crash, this::restart);
    var faultInjector = new FaultInjector(world.schedule, world.network, hosts, workloadDuration);
    config
        .faultConfig()
        .faults()
        .forEach(fault -> faultInjector.begin(fault, seededRandom.of("faults")));
    scheduleCrashes(workloadDuration);
  }

  private void scheduleCrashes(Duration workloadDuration) {
    if (config.faultConfig().crashed() == 0) {
      return;
    }
    schedule(
        workloadDuration.toNanos() / 3,
        () -> {
          List<SimHost> crashed =
              shuffled(seededRandom.stream("crashes"))
                  .subList(0, (int) Math.round(config.faultConfig().crashed() * config.nodes()));
          crashed.forEach(this::crash);
          int rejoining = (int) Math.round(config.faultConfig().rejoining() * crashed.size());
          schedule(
              REJOIN_AFTER.toNanos(), () -> crashed.subList(0, rejoining).forEach(this::restart));
        });
  }

  private void crash(SimHost host) {
    if (host.isUp()) {
      everCrashed.set(host.index);
      observer.crashed(host);
      membership.crashed(host.index, world.schedule.elapsedNanos());
      world.crash(host);
    }
  }

  private void restart(SimHost host) {
    if (!host.isUp()) {
      membership.restarted(host.index);
      world.start(host);
    }
  }
}
