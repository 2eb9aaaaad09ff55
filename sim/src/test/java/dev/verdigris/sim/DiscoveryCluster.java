package dev.verdigris.sim;

import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.InstanceDirectory;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.DiscoveryHost.Exit;
import dev.verdigris.sim.network.UniformLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.WireFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Hosts with applications, whose nodes run the production code of discovery, replication and
/// membership. It holds the truth, and has the operations from which faults are built.
final class DiscoveryCluster implements SimObserver, BugInjection, AutoCloseable {
  /// The longest time for which the transport waits for a response over UDP on a local network.
  private static final Duration TCP_FALLBACK_TIME = Duration.ofMillis(400);

  /// How long a stopping agent waits for its last rows.
  private static final Duration STOP_WAIT = Duration.ofSeconds(2);

  /// In a larger cluster, the history leaves out the membership's events to save memory.
  private static final int HISTORY_HOSTS_MAX = 20;

  /// Held here because the logging framework would forget its level. The history replaces the log.
  private static final Logger PRODUCT_LOG = Logger.getLogger("dev.verdigris.agent");

  static {
    PRODUCT_LOG.setLevel(Level.OFF);
  }

  /// Something that happened.
  ///
  /// @param subject the instance that it concerns, if only one
  /// @param observer the host whose view has changed; null if the truth has
  record Note(
      long nanos,
      @Nullable DiscoveryInstance subject,
      @Nullable DiscoveryHost observer,
      String text) {}

  final World world;
  final DiscoveryThresholds thresholds;
  final Trace trace = new Trace();
  final List<DiscoveryHost> hosts = new ArrayList<>();

  /// Every instance that has ever existed.
  final List<DiscoveryInstance> instances = new ArrayList<>();

  final List<Note> history = new ArrayList<>();
  final List<AssertionError> bugs = new ArrayList<>();

  /// The number of faults so far that the membership protocol can notice.
  int membershipFaults;

  /// The value of [#membershipFaults] after a first fault that has hit a whole group; otherwise -1.
  int faultsAfterWideFault = -1;

  /// The number of times that a cut has begun or ended.
  int cutChanges;

  long datagrams;

  /// The nodes that report nothing on hosts, like one that never saw the host alive.
  final Set<ActorId> silentProbers = new HashSet<>();

  /// Null unless connections are modelled and traffic is counted.
  @Nullable DiscoveryTraffic traffic;

  /// If set, it carries the datagrams of the membership and health protocols.
  @Nullable FaultNetwork faultNetwork;

  /// The longest time that an application takes to answer a check.
  Duration checkDurationMax = Duration.ofMillis(5);

  private final Function<SimHost, DiscoveryAgent.Database> databases;
  private final RandomGenerator random;
  private final Map<String, DiscoveryInstance> listeners = new HashMap<>();

  /// The number of cuts that make TCP fail, for each pair of hosts.
  private final int[][] tcpCuts;

  /// Creates a cluster in which each host has a production database. No agent runs yet.
  DiscoveryCluster(int size, long seed) {
    this(size, seed, DiscoveryThresholds.production());
  }

  DiscoveryCluster(int size, long seed, DiscoveryThresholds thresholds) {
    this(
        size,
        seed,
        thresholds,
        (_, actor) -> new DiscoveryStore(actor),
        machine -> (DiscoveryStore) machine.store);
  }

  DiscoveryCluster(
      int size,
      long seed,
      WorldConfig.StoreFactory stores,
      Function<SimHost, DiscoveryAgent.Database> databases) {
    this(size, seed, DiscoveryThresholds.production(), stores, databases);
  }

  private DiscoveryCluster(
      int size,
      long seed,
      DiscoveryThresholds thresholds,
      WorldConfig.StoreFactory stores,
      Function<SimHost, DiscoveryAgent.Database> databases) {
    this.thresholds = thresholds;
    this.databases = databases;
    tcpCuts = new int[size][size];
    world =
        new World(
            new WorldConfig(
                UniformLatency.lan(size),
                thresholds.protocol,
                ServiceTimes.MEASURED,
                stores,
                this,
                this),
            new SeededRandom(seed));
    random = world.seededRandom.stream("discovery network");
    world.hosts.forEach(machine -> hosts.add(new DiscoveryHost(machine)));
  }

  long now() {
    return world.schedule.elapsedNanos();
  }

  void after(Duration delay, Runnable action) {
    world.schedule.after(delay, action);
  }

  void note(@Nullable DiscoveryInstance subject, String text) {
    history.add(new Note(now(), subject, null, text));
  }

  // Applications.

  /// Starts an application. It takes the port from any earlier one.
  DiscoveryInstance add(DiscoveryInstance instance) {
    instances.add(instance);
    listeners.put(instance.endpoint(), instance);
    return instance;
  }

  @Nullable DiscoveryInstance listenerAt(String address, int port) {
    return listeners.get(address + ":" + port);
  }

  void setState(DiscoveryInstance instance, DiscoveryInstance.State state) {
    instance.state = state;
    instance.hasEndedWithItsHost = false;
    note(instance, instance + " is " + state);
  }

  Duration checkDuration() {
    return SeededRandom.between(Duration.ofMillis(1), checkDurationMax, random);
  }

  // Agents and hosts.

  void start(DiscoveryHost host) {
    note(null, host + " starts its agent");
    host.state = DiscoveryHost.State.RUNNING;
    world.start(host.machine);
    var agent = new DiscoveryAgent(this, host, databases.apply(host.machine));
    host.agent = agent;
    agent.start(
        new Definitions(
            instances.stream()
                .filter(each -> each.host == host && each.isInFile)
                .flatMap(each -> each.definitions().stream())
                .toList(),
            List.of()));
  }

  /// Shuts an agent down as the server does, and then runs `next`.
  void stop(DiscoveryHost host, boolean leaves, Runnable next) {
    DiscoveryAgent agent = Objects.requireNonNull(host.agent);
    beginOutage(host, leaves ? Exit.LEFT : Exit.STOPPED, leaves ? "leaves" : "stops its agent");
    host.isStopping = true;
    if (leaves) {
      agent.registry.health().announcePresence(true);
    }
    Runnable exit =
        () -> {
          if (host.agent == agent) {
            agent.process.handle(new Input.Leave());
            kill(host);
            next.run();
          }
        };
    if (host.hasDiscovery) {
      var _ = agent.registry.stop().whenComplete((_, _) -> after(Duration.ofMillis(5), exit));
    }
    after(host.hasDiscovery ? STOP_WAIT : Duration.ZERO, exit);
  }

  void crash(DiscoveryHost host) {
    beginOutage(host, Exit.UNANNOUNCED, "loses its agent in a crash");
    kill(host);
  }

  void powerOff(DiscoveryHost host) {
    beginOutage(host, Exit.UNANNOUNCED, "loses power");
    kill(host);
    host.state = DiscoveryHost.State.OFF;
    host.boots++;
  }

  /// Lets the kernel of a host respond again before its agent starts.
  void powerOn(DiscoveryHost host) {
    note(null, host + " boots");
    host.state = DiscoveryHost.State.RUNNING;
  }

  /// Lets a stopped agent start as a new actor, as it does if its last commits may be lost.
  void endActor(DiscoveryHost host) {
    note(null, host + " will be a new actor");
    host.machine.actorEndsAfter = Long.MAX_VALUE;
    host.identityChanges++;
  }

  /// Gives a stopped agent another node name.
  void rename(DiscoveryHost host) {
    host.formerNames.add(host.name);
    host.name += "x";
    host.identityChanges++;
    note(null, host + " is renamed to " + host.name);
  }

  /// Puts a machine with an empty disk in the place of one that is off, under the same name and address.
  void replace(DiscoveryHost host) {
    note(null, host + " is replaced");
    host.machine.actor = new ActorId(random.nextLong(), random.nextLong());
    host.machine.checker.onDataLoss();
    ((DiscoveryStore) host.machine.store).erase(host.machine.actor);
    host.registrationFile = new byte[0];
    host.identityChanges++;
    host.replacements++;
  }

  /// Takes the CPU from an agent, and puts its host into `state` meanwhile.
  void pause(DiscoveryHost host, DiscoveryHost.State state, Duration duration) {
    beginOutage(host, Exit.UNANNOUNCED, "pauses its agent for " + duration + ", and is " + state);
    host.machine.pausedUntilNanos = now() + duration.toNanos();
    host.state = state;
    after(
        duration,
        () -> {
          host.state = DiscoveryHost.State.RUNNING;
          note(null, host + " resumes");
        });
  }

  private void beginOutage(DiscoveryHost host, Exit exit, String text) {
    membershipFaults++;
    host.exit = exit;
    host.cutChangesBeforeOutage = cutChanges;
    note(null, host + " " + text);
  }

  private void kill(DiscoveryHost host) {
    Objects.requireNonNull(host.agent).kill();
    host.agent = null;
    host.isStopping = false;
    host.storeStalledUntilNanos = 0;
    world.crash(host.machine);
  }

  /// Returns the agent of a host if it runs checks and serves requests now.
  @Nullable DiscoveryAgent runningAgent(DiscoveryHost host) {
    return host.isStopping || host.machine.pausedUntilNanos > now() ? null : host.agent;
  }

  // Stores.

  /// @param includesDisk whether the file of registrations is stalled too
  void stallStore(DiscoveryHost host, Duration duration, boolean includesDisk) {
    DiscoveryAgent agent = Objects.requireNonNull(host.agent);
    note(null, host + " stalls its " + (includesDisk ? "disk" : "database") + " for " + duration);
    host.storeStalledUntilNanos = now() + duration.toNanos();
    agent.diskStalledUntilNanos = includesDisk ? host.storeStalledUntilNanos : 0;
    ((DiscoveryStore) host.machine.store).stall(agent.process, duration);
  }

  /// @param includesFile whether the running agent cannot write its file of registrations either
  void setDiskFull(DiscoveryHost host, boolean isFull, boolean includesFile) {
    note(null, host + (isFull ? " has a full disk" : " has disk space"));
    host.machine.applyFailureRate = isFull ? 1 : 0;
    if (host.agent != null) {
      host.agent.setRegistrationsWritable(!(isFull && includesFile));
    }
  }

  boolean isStoreWorking(DiscoveryHost host) {
    return host.storeStalledUntilNanos <= now() && host.machine.applyFailureRate == 0;
  }

  // The network.

  /// Drops the packets from each host of one group to each of the other.
  ///
  /// @param includesTcp false to block only the gossip port, which carries all traffic between nodes
  /// @return an action that ends the cut
  Runnable cut(
      List<DiscoveryHost> from, List<DiscoveryHost> to, boolean isTwoWay, boolean includesTcp) {
    membershipFaults++;
    String name =
        "the cut of %s from %s %s %s"
            .formatted(
                includesTcp ? "all traffic" : "gossip", from, isTwoWay ? "to and from" : "to", to);
    note(null, name + " begins");
    cutChanges++;
    var undo = new ArrayList<Runnable>();
    for (DiscoveryHost one : from) {
      for (DiscoveryHost other : to) {
        world.network.cut(one.index, other.index);
        undo.add(() -> world.network.restore(one.index, other.index));
        if (isTwoWay) {
          world.network.cut(other.index, one.index);
          undo.add(() -> world.network.restore(other.index, one.index));
        }
        if (includesTcp) {
          tcpCuts[one.index][other.index]++;
          undo.add(() -> tcpCuts[one.index][other.index]--);
        }
      }
    }
    return () -> {
      note(null, name + " ends");
      cutChanges++;
      undo.forEach(Runnable::run);
    };
  }

  /// Blocks UDP between two groups. The transport then continues over TCP, and repeats the packets
  /// that were lost, so the protocols see only a delay. The return to UDP costs nothing.
  void blockUdp(List<DiscoveryHost> one, List<DiscoveryHost> other) {
    note(null, "UDP is blocked between " + one + " and " + other);
    for (DiscoveryHost from : one) {
      for (DiscoveryHost to : other) {
        world.network.clog(from.index, to.index);
        world.network.clog(to.index, from.index);
        after(
            TCP_FALLBACK_TIME,
            () -> {
              world.network.unclog(from.index, to.index);
              world.network.unclog(to.index, from.index);
            });
      }
    }
  }

  boolean isTcpCut(DiscoveryHost one, DiscoveryHost other) {
    return tcpCuts[one.index][other.index] + tcpCuts[other.index][one.index] > 0;
  }

  boolean hasTcpCut(DiscoveryHost host) {
    return hosts.stream().anyMatch(other -> isTcpCut(host, other));
  }

  /// Returns whether packets can travel between a host and an instance's port.
  boolean canConnect(DiscoveryHost from, DiscoveryInstance to) {
    if (to.kind == DiscoveryInstance.Kind.HOST) {
      return from == to.host || reachesGossipPort(from, to.host);
    }
    return from == to.host
        || (to.host.state != DiscoveryHost.State.OFF
            && !to.isFirewalled
            && !isTcpCut(from, to.host));
  }

  /// Returns whether a host's kernel would answer a connection to its gossip port.
  boolean reachesGossipPort(DiscoveryHost from, DiscoveryHost to) {
    return to.state != DiscoveryHost.State.OFF
        && !isTcpCut(from, to)
        && !world.network.isCutEitherWay(from.index, to.index);
  }

  /// Decides at random whether one packet is lost.
  boolean isLost(DiscoveryHost from, DiscoveryHost to) {
    return from != to
        && from.loss + to.loss > 0
        && random.nextDouble() >= (1 - from.loss) * (1 - to.loss);
  }

  void sendHealth(DiscoveryHost from, NodeAddress address, HealthPacket original) {
    HealthPacket packet = withoutFindingsOfSilentProbers(original);
    if (faultNetwork != null) {
      DiscoveryHost to = hostAt(address);
      faultNetwork.send(
          from.index,
          to.index,
          packet.body().isResponse(),
          () -> {
            if (to.agent != null) {
              to.agent.onPacket(packet);
            }
          });
    } else if (traffic == null) {
      transmit(from, address, packet);
    } else {
      traffic.whenConnected(from, hostAt(address), () -> transmit(from, address, packet));
    }
  }

  /// A log may have gaps, so leaving out entries looks like a prober that has never made them.
  private HealthPacket withoutFindingsOfSilentProbers(HealthPacket packet) {
    if (silentProbers.isEmpty()
        || !(packet.body() instanceof HealthPacket.Updates(var deltas, var until))) {
      return packet;
    }
    var kept = new ArrayList<HealthPacket.Delta>();
    for (HealthPacket.Delta delta : deltas) {
      var entries = new ArrayList<>(delta.entries());
      entries.removeIf(each ->
          silentProbers.contains(delta.head().source())
              && each.entry() instanceof HealthEntry.Observation seen
              && seen.instance().equals(InstanceDirectory.HOST));
      kept.add(new HealthPacket.Delta(delta.head(), delta.after(), delta.through(), entries));
    }
    return new HealthPacket(packet.sender(), packet.to(), new HealthPacket.Updates(kept, until));
  }

  DiscoveryHost hostAt(NodeAddress address) {
    return hosts.get(SimHost.indexOf(address));
  }

  private void transmit(DiscoveryHost from, NodeAddress address, HealthPacket packet) {
    datagrams++;
    thresholds.onSent(from, packet, now());
    byte[] encoded = HealthCodec.encode(packet);
    if (encoded.length > WireFormat.DATAGRAM_BYTES_SAFE) {
      bugs.add(new AssertionError("a datagram has " + encoded.length + " bytes"));
    }
    trace.add(now(), from.index, Arrays.hashCode(encoded));
    DiscoveryHost to = hostAt(address);
    if (traffic != null) {
      traffic.onMessage(from, to, encoded.length);
    }
    DiscoveryAgent agent = to.agent;
    if (agent != null && !isLost(from, to)) {
      world.network.datagram(
          from.index,
          to.index,
          packet.body().isResponse(),
          0,
          () -> agent.onPacket(decode(encoded)));
    }
  }

  private static HealthPacket decode(byte[] encoded) {
    try {
      return Objects.requireNonNull(HealthCodec.decode(encoded));
    } catch (MalformedMessageException malformed) {
      throw new AssertionError(malformed);
    }
  }

  @Override
  public void sent(SimHost from, int to, Message message) {
    thresholds.onSent(message);
    if (traffic != null) {
      traffic.onMessage(hosts.get(from.index), hosts.get(to), MessageCodec.encode(message).length);
    }
  }

  @Override
  public void sent(SimHost from, SyncMessage message) {
    if (traffic != null) {
      traffic.onStreamMessage(hosts.get(from.index), SyncCodec.encode(message).length);
    }
  }

  /// Applies the hosts' packet loss to the datagrams of the membership protocol, or else the model of
  /// connections to all messages.
  @Override
  public List<Effect> filterEffect(int host, Effect effect) {
    DiscoveryHost from = hosts.get(host);
    if (faultNetwork != null
        && effect instanceof Effect.Send(var address, Message.SwimPacket packet, _)) {
      DiscoveryHost to = hostAt(address);
      faultNetwork.send(
          host,
          to.index,
          packet.body().isResponse(),
          () -> {
            if (to.agent != null) {
              to.agent.process.receive(packet);
            }
          });
      return List.of();
    }
    if (traffic != null && effect instanceof Effect.OpenSync sync) {
      traffic.whenConnected(from, hostAt(sync.to()), () -> {});
    } else if (traffic != null && effect instanceof Effect.Send(var to, var message, _)) {
      traffic.whenConnected(
          from, hostAt(to), () -> world.send(from.machine, to, message, false, 0));
      return List.of();
    }
    return effect instanceof Effect.Send(var to, Message.SwimPacket _, _)
            && isLost(from, hostAt(to))
        ? List.of()
        : List.of(effect);
  }

  @Override
  public void onInput(SimHost machine, Input input) {
    trace.add(now(), machine, input);
  }

  @Override
  public void onEvent(SimHost machine, Event event) {
    DiscoveryHost host = hosts.get(machine.index);
    String view =
        switch (event) {
          case Event.MemberUp up -> nameOf(up.member()) + " up";
          case Event.MemberCleared cleared -> nameOf(cleared.member()) + " cleared";
          case Event.MemberSuspected suspected -> nameOf(suspected.member()) + " suspected";
          case Event.MemberDown down -> nameOf(down.member()) + " down (" + down.reason() + ")";
          case Event.Rejoined _ -> "itself rejoined";
          default -> null;
        };
    if (view != null && hosts.size() <= HISTORY_HOSTS_MAX) {
      history.add(new Note(now(), null, host, host + " sees " + view));
    }
    if (host.agent != null) {
      host.agent.onEvent(event);
    }
  }

  private String nameOf(Identity member) {
    return hostAt(member.address()).toString();
  }

  @Override
  public void close() {
    hosts.stream().map(host -> host.agent).filter(Objects::nonNull).forEach(DiscoveryAgent::kill);
    world.hosts.forEach(SimHost::close);
  }
}
