package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sim.check.InvariantChecker;
import dev.verdigris.sim.network.SimNetwork;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The environment shared by all simulated processes: virtual time, the network, the hosts, and the
/// simulator's counters.
final class World {
  /// The size of a message without its changesets.
  private static final long MESSAGE_BYTES = 100;

  /// The Unix time at which virtual time starts.
  private static final long EPOCH_SECONDS = 1_800_000_000L;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// Every node uses this many of the oldest hosts as bootstrap peers, as if they shared a DNS name.
  private static final int BOOTSTRAP_HOSTS = 3;

  private static final Duration RESTART_TIME = Duration.ofSeconds(2);

  final WorldConfig worldConfig;
  final SeededRandom seededRandom;
  final Schedule schedule = new Schedule();
  final SimNetwork network;
  final EventCounters counters = new EventCounters();
  final List<SimHost> hosts = new ArrayList<>();

  SnapshotTransport snapshots = SnapshotTransport.NONE;

  /// The number of inputs, starts and crashes so far.
  long events;

  /// Decides whether an apply fails on a faulty host.
  final RandomGenerator failures;

  /// Generates the IDs of nodes that restart as a new actor.
  private final RandomGenerator newActorIds;

  private final RandomGenerator actors;

  World(WorldConfig worldConfig, SeededRandom seededRandom) {
    this(worldConfig, seededRandom, worldConfig.latencyModel().hosts());
  }

  /// @param initialHosts the others that the latency model has space for can be [added][#addHost]
  World(WorldConfig worldConfig, SeededRandom seededRandom, int initialHosts) {
    this.worldConfig = worldConfig;
    this.seededRandom = seededRandom;
    network = new SimNetwork(worldConfig.latencyModel(), schedule, seededRandom.of("network"));
    failures = seededRandom.stream("failures");
    newActorIds = seededRandom.stream("new actors");
    actors = seededRandom.stream("actors");
    for (int i = 0; i < initialHosts; i++) {
      addHost();
    }
  }

  /// Adds a host with an empty disk and a new address, without starting it.
  SimHost addHost() {
    int index = hosts.size();
    var actor = new ActorId(actors.nextLong(), actors.nextLong());
    hosts.add(
        new SimHost(
            index,
            actor,
            worldConfig.stores().of(index, actor),
            new InvariantChecker("node " + index),
            this::trueUnixNanos));
    return hosts.getLast();
  }

  long trueUnixNanos() {
    return EPOCH_SECONDS * NANOS_PER_SECOND + schedule.elapsedNanos();
  }

  void recordInput(SimHost host, Input input) {
    events++;
    host.checker.input(input);
    worldConfig.observer().onInput(host, input);
  }

  void onEvent(SimHost host, Event event) {
    worldConfig.observer().onEvent(host, event);
    if (event instanceof Event.HistoryLost) {
      endActor(host, host.initialHead);
    } else if (event instanceof Event.ActorForked(_, var isSelf) && isSelf
        || event instanceof Event.DuplicateActorId) {
      endActor(host, Long.MAX_VALUE);
    }
  }

  /// Restarts a forked node as a new actor, as the agent does. It keeps writing until then.
  private void endActor(SimHost host, long lastVersion) {
    host.actorEndsAfter = lastVersion;
    @Nullable SimProcess ending = host.process();
    schedule.after(
        RESTART_TIME,
        () -> {
          if (host.process() == ending) {
            crash(host);
            counters.actorResets++;
            start(host);
          }
        });
  }

  List<NodeAddress> bootstrapOf(SimHost host) {
    boolean isLast = hosts.stream().allMatch(other -> other == host || other.isDestroyed);
    return hosts.stream()
        .filter(other -> isLast || !other.isDestroyed)
        .limit(BOOTSTRAP_HOSTS)
        .filter(other -> other != host)
        .map(other -> other.address)
        .toList();
  }

  /// Advances virtual time.
  void run(Duration duration) {
    long end = schedule.elapsedNanos() + duration.toNanos();
    boolean ran;
    do {
      ran = schedule.step(end);
    } while (ran);
  }

  void start(SimHost host) {
    events++;
    var clock = new HybridClock(host::unixNanos);
    host.renewActorIfEnded(this::newActor);
    host.open(clock);
    host.initialHead =
        host.versionVector().getOrDefault(host.actor, ActorVersions.EMPTY).head().value();
    TombstoneGcState gcState = host.store.loadGcState();
    host.checker.restarted(host.versionVector(), gcState.horizon());
    var self = new Identity(host.actor, host.address, clock.now(), ClusterId.DEFAULT);
    RandomGenerator random =
        seededRandom.stream("node " + host.index + " life " + host.processCount++);
    var node =
        new NodeStateMachine(
            worldConfig.nodes(),
            self,
            host.versionVector(),
            host.store.loadMembers(),
            gcState,
            host.store.loadEpochs(),
            clock,
            random);
    node.loadProvisionalVersions(host.store.loadProvisionalVersions());
    node.useLinks(peer -> network.queueDelay(host.index, SimHost.indexOf(peer)));
    var process = new SimProcess(this, host, node);
    host.setProcess(process);
    process.start();
    worldConfig.observer().started(process, clock);
  }

  ActorId newActor() {
    return new ActorId(newActorIds.nextLong(), newActorIds.nextLong());
  }

  void crash(SimHost host) {
    if (host.isUp()) {
      worldConfig.observer().ending(host);
      events++;
      counters.crashes++;
      host.crash();
      network.hostDown(host.index);
    }
  }

  /// Returns the process that listens on an address, or null if there is none.
  @Nullable SimProcess processAt(NodeAddress address) {
    int index = SimHost.indexOf(address);
    return index >= 0 && index < hosts.size() ? hosts.get(index).process() : null;
  }

  /// Estimates the size of a message on the wire.
  static long bytesOf(Message message) {
    long bytes = MESSAGE_BYTES;
    if (message instanceof Message.Push push) {
      for (Message.Rumor rumor : push.rumors()) {
        bytes += rumor.changeset().estimatedBytes();
      }
    }
    return bytes;
  }

  /// Sends a message.
  ///
  /// @param afterNanos the delay before it leaves the sender
  void send(SimHost from, NodeAddress to, Message message, boolean isBulk, long afterNanos) {
    worldConfig.observer().sent(from, SimHost.indexOf(to), message);
    SimProcess receiver = processAt(to);
    if (receiver == null) {
      return;
    }
    Runnable deliver = () -> receiver.receive(message);
    int receiving = receiver.host().index;
    switch (message) {
      case Message.SwimPacket packet ->
          network.datagram(from.index, receiving, packet.body().isResponse(), afterNanos, deliver);
      case Message.Push _, Message.Progress _ ->
          network.oneWay(from.index, receiving, afterNanos, bytesOf(message), isBulk, deliver);
    }
  }
}
