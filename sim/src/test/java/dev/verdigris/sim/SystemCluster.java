package dev.verdigris.sim;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.position.Handover;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sim.network.RegionLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The cluster of the whole-system simulation, as an operator sees it: hosts that can be added, stopped and
/// destroyed. Clients use an [Endpoint]. The checks of the nodes' internal invariants run after every event.
public final class SystemCluster implements AutoCloseable {
  public static final Duration RETENTION = Duration.ofDays(7);

  /// The most hosts that join during a run.
  static final int JOINS_MAX = 8;

  private static final Duration READ_BACK_DELAY_MAX = Duration.ofMillis(300);
  private static final Duration CHUNK_INTERVAL_MAX = Duration.ofMillis(400);

  /// How long a node that has left keeps running, so that its last messages are sent.
  private static final Duration LEAVE_TIME = Duration.ofMillis(100);

  final World world;
  final SystemObserver observer;
  private final Settings settings;
  private final ClusterFaults faults;
  private final ClusterDisks disks;
  private final ClusterHealth health;

  /// @param tables the definitions that all schema files have besides `service`, `tag` and `piece`
  public record Settings(
      long seed,
      int hosts,
      List<String> tables,
      boolean hasSmallLimits,
      boolean collectsTombstones,
      boolean offersSnapshots) {}

  /// Follows the processes and disks of a cluster.
  public interface Listener {
    /// Called soon after a process has started.
    void onStart(Endpoint node);

    /// Called while a process that is about to end can still be queried.
    void beforeEnd(Endpoint node);
  }

  public SystemCluster(Settings settings, Listener listener) {
    this(settings, listener, BugInjection.NONE);
  }

  SystemCluster(Settings settings, Listener listener, BugInjection bug) {
    this.settings = settings;
    var seeded = new SeededRandom(settings.seed());
    var latencies = new RegionLatency(settings.hosts() + JOINS_MAX, seeded.stream("places"));
    var interruptions = new InterruptedSyncs(bug);
    observer =
        new SystemObserver(
            listener,
            each ->
                new WorldConfig(
                    latencies,
                    protocols(settings, seeded),
                    ServiceTimes.MEASURED,
                    (_, actor) -> new FaultyStore(actor, ClientDdl.NO_INITIAL_TABLES),
                    each,
                    interruptions,
                    SmallLimits.keyComparison(settings.hasSmallLimits(), seeded)),
            seeded);
    world = observer.world;
    if (settings.offersSnapshots()) {
      world.snapshots = new SimSnapshots(world, _ -> reach(RareState.SNAPSHOT_INSTALLED));
    }
    faults = new ClusterFaults(this, interruptions);
    disks = new ClusterDisks(this);
    health = new ClusterHealth(this);
    for (int i = 0; i < settings.hosts(); i++) {
      addHost();
    }
  }

  private static ProtocolConfig protocols(Settings settings, SeededRandom seeded) {
    ProtocolConfig limits =
        settings.hasSmallLimits() ? SmallLimits.protocols(seeded) : ProtocolConfig.DEFAULT;
    return settings.collectsTombstones() ? limits.withRetention(RETENTION) : limits;
  }

  public boolean collectsTombstones() {
    return settings.collectsTombstones();
  }

  public ClusterFaults faults() {
    return faults;
  }

  public ClusterDisks disks() {
    return disks;
  }

  public ClusterHealth health() {
    return health;
  }

  // Time.

  public void run(Duration duration) {
    world.run(duration);
  }

  /// Advances the clocks as if all processes were suspended.
  public void skip(Duration duration) {
    world.schedule.skip(duration);
  }

  public void after(Duration delay, Runnable action) {
    world.schedule.after(delay, action);
  }

  public Duration elapsed() {
    return world.schedule.elapsed();
  }

  // Hosts.

  /// Returns the hosts that have not been destroyed.
  public List<Integer> hosts() {
    return livingHosts().stream().map(host -> host.index).toList();
  }

  List<SimHost> livingHosts() {
    return world.hosts.stream().filter(host -> !host.isDestroyed).toList();
  }

  /// Returns the node of a host, unless it is down or stopping.
  public Optional<Endpoint> connect(int host) {
    return Optional.ofNullable(observer.endpointOf(world.hosts.get(host))).filter(Endpoint::isOpen);
  }

  /// Returns the nodes that accept requests.
  public List<Endpoint> nodes() {
    return hosts().stream().flatMap(host -> connect(host).stream()).toList();
  }

  /// Returns the nodes that run, including those that are stopping.
  public List<Endpoint> runningNodes() {
    return hosts().stream()
        .flatMap(host -> Optional.ofNullable(observer.endpointOf(world.hosts.get(host))).stream())
        .toList();
  }

  public boolean canAddHost() {
    return world.hosts.size() < settings.hosts() + JOINS_MAX;
  }

  /// Returns whether a host can be destroyed so that another remains, and the cluster can still have two.
  public boolean canLoseHost() {
    return hosts().size() > 2 || (hosts().size() == 2 && canAddHost());
  }

  /// Adds a host with an empty disk, without starting its node.
  public int addHost() {
    SimHost host = world.addHost();
    RandomGenerator random = world.seededRandom.stream("host " + host.index);
    FaultyStore.of(host).defineTables(settings.tables());
    FaultyStore.of(host).allowMovedRows();
    if (settings.hasSmallLimits()) {
      FaultyStore.of(host).collectInSteps(observer.thresholds.newCollection(random));
    }
    if (random.nextBoolean()) {
      host.readBackDelay = SeededRandom.between(Duration.ZERO, READ_BACK_DELAY_MAX, random);
    }
    host.chunkInterval = SeededRandom.between(Duration.ZERO, CHUNK_INTERVAL_MAX, random);
    return host.index;
  }

  /// Starts a node, unless it runs or its host is gone.
  public void start(int index) {
    SimHost host = world.hosts.get(index);
    if (!host.isUp() && !host.isDestroyed) {
      world.start(host);
    }
  }

  public void crash(int host) {
    world.crash(world.hosts.get(host));
  }

  /// Runs `verdigris shutdown`.
  ///
  /// @param onDecision receives whether the exit code is 0, as soon as the node has decided that. A standalone
  ///     node, which expects no peer, counts as exiting with 1
  /// @param onExit runs when the process has ended
  public void shutDown(Endpoint node, Consumer<Boolean> onDecision, Runnable onExit) {
    SimHost host = world.hosts.get(node.host());
    SimProcess process = Objects.requireNonNull(host.process());
    node.rejectRequests();
    process.await(
        new WaitGoal.HandedOver(),
        Handover.STOP_TIME_MAX,
        ended -> {
          if (host.process() != process) {
            reach(RareState.ENDED_DURING_HANDOVER);
            return;
          }
          if (!ended.isSatisfied()) {
            reach(RareState.HANDOVER_FAILED);
          }
          boolean isStandalone = process.node().peers().isEmpty() && !process.node().isIsolated();
          onDecision.accept(ended.isSatisfied() && !isStandalone);
          process.handle(new Input.Leave());
          process.later(
              LEAVE_TIME,
              () -> {
                world.crash(host);
                onExit.run();
              });
        });
  }

  /// Destroys a host and its disk for good.
  public void destroy(int index) {
    SimHost host = world.hosts.get(index);
    world.crash(host);
    host.isDestroyed = true;
    for (SimHost peer : world.hosts) {
      if (peer.isUp()
          && !peer.versionVector()
              .getOrDefault(host.actor, ActorVersions.EMPTY)
              .partials()
              .isEmpty()) {
        reach(RareState.DESTROYED_DURING_TRANSACTION);
      }
    }
  }

  /// Runs `verdigris cluster remove` for the destroyed hosts that the node allows it for.
  public void removeDestroyedHosts(Endpoint node) {
    SimProcess process = Objects.requireNonNull(world.hosts.get(node.host()).process());
    for (SimHost host : world.hosts) {
      if (host.isDestroyed && process.node().objectionToRemoving(host.actor).isEmpty()) {
        process.handle(new Input.RemoveMember(host.actor));
      }
    }
  }

  /// Adds a column and a table to the schema files of a host, and reloads them.
  public void changeSchemaFiles(int host) {
    FaultyStore.of(world.hosts.get(host)).changeSchema();
  }

  // Coverage.

  public void reach(RareState state) {
    observer.rareStates.add(state);
  }

  public Set<RareState> rareStates() {
    return observer.rareStates;
  }

  public Set<Threshold> crossedThresholds() {
    return observer.thresholds.in(world);
  }

  /// Returns a hash of all inputs so far, which is equal in two runs only if they were the same.
  public long traceHash() {
    return observer.trace.hash();
  }

  @Override
  public void close() {
    world.hosts.forEach(SimHost::close);
  }
}
