package dev.verdigris.sim;

import dev.verdigris.health.HealthEntry.CheckResult;
import dev.verdigris.health.HealthEntry.CheckStatus;
import dev.verdigris.health.HealthPacket;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sim.network.UniformLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.WireFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Hosts with service instances, whose nodes run the production membership and health protocols.
/// The catalog's rows are a model, which spreads by anti-entropy between stores that are not stalled.
final class HealthCluster implements SimObserver, BugInjection {
  /// The ID of the instances that set `probe_remotely`.
  static final String PUBLIC = "public";

  private static final Duration ROW_INTERVAL = Duration.ofMillis(500);
  private static final CheckResult INITIAL_ROW = new CheckResult("", CheckStatus.PASSING, 1, "");

  /// The true state of an instance.
  static final class Instance {
    final SimHost host;
    final String id;
    boolean isOpen = true;

    /// Whether it fails its check although its port is open.
    boolean isBroken;

    /// Whether packets from other hosts to its port are dropped.
    boolean isFirewalled;

    Duration firstCheckTakes = Duration.ofMillis(5);

    Instance(SimHost host, String id) {
      this.host = host;
      this.id = id;
    }

    boolean passesCheck() {
      return isOpen && !isBroken;
    }

    @Override
    public String toString() {
      return id + " of " + host;
    }
  }

  final World world;
  final List<Instance> instances = new ArrayList<>();
  final BitSet poweredOff = new BitSet();
  final BitSet stalledStores = new BitSet();

  /// The hosts on one side of the partition.
  final BitSet farSide = new BitSet();

  /// The share of the packets from and to each host that are lost.
  final double[] loss;

  long datagrams;

  private final Map<ActorId, Map<String, Instance>> byOwner = new HashMap<>();
  private final List<Map<Instance, CheckResult>> rows = new ArrayList<>();
  private final @Nullable HealthAgent[] agents;
  private final RandomGenerator random;
  private final List<Event> startEvents = new ArrayList<>();

  /// @param ids the instances on each host
  HealthCluster(int nodes, List<String> ids, long seed) {
    var archive = new TransactionArchive();
    world =
        new World(
            new WorldConfig(
                UniformLatency.lan(nodes),
                ProtocolConfig.DEFAULT,
                ServiceTimes.MEASURED,
                (_, actor) -> new ModelStore(actor, archive, List.of()),
                false,
                false,
                this,
                this),
            new SeededRandom(seed));
    random = world.seededRandom.stream("health network");
    agents = new HealthAgent[nodes];
    loss = new double[nodes];
    var generation = new HybridClock(world::trueUnixNanos).now();
    var members = new ArrayList<PersistedMember>();
    for (SimHost host : world.hosts) {
      var identity = new Identity(host.actor, host.address, generation, ClusterId.DEFAULT);
      members.add(new PersistedMember(new MemberUpdate(identity, 0, Liveness.ALIVE), null));
      var own = new TreeMap<String, Instance>();
      ids.forEach(id -> own.put(id, new Instance(host, id)));
      byOwner.put(host.actor, own);
      instances.addAll(own.values());
      rows.add(new HashMap<>());
    }
    world.hosts.forEach(host -> host.store.saveMembers(members));
    world.hosts.forEach(this::start);
    world.schedule.after(ROW_INTERVAL, this::replicateRows);
  }

  void start(SimHost host) {
    poweredOff.clear(host.index);
    agents[host.index] = null;
    world.start(host);
    var agent = new HealthAgent(this, host);
    agents[host.index] = agent;
    startEvents.forEach(event -> agent.protocol.onMembership(event, world.schedule.now()));
    startEvents.clear();
    agent.start();
  }

  /// Stops a node gracefully.
  void stop(SimHost host) {
    Objects.requireNonNull(host.process()).handle(new Input.Leave());
    world.crash(host);
  }

  void powerOff(SimHost host) {
    world.crash(host);
    poweredOff.set(host.index);
  }

  /// Cuts or restores the gossip between a group of hosts and all others.
  void setGossipCut(BitSet group, boolean isCut) {
    for (int inside : group.stream().toArray()) {
      for (int outside = 0; outside < agents.length; outside++) {
        if (!group.get(outside) && isCut) {
          world.network.cut(inside, outside);
          world.network.cut(outside, inside);
        } else if (!group.get(outside)) {
          world.network.restore(inside, outside);
          world.network.restore(outside, inside);
        }
      }
    }
  }

  /// Returns the agent of a host, or null if it is not running.
  @Nullable HealthAgent agent(SimHost host) {
    return host.isUp() ? agents[host.index] : null;
  }

  Map<String, Instance> instancesOf(ActorId owner) {
    return Objects.requireNonNull(byOwner.get(owner));
  }

  CheckResult rowAt(SimHost host, Instance instance) {
    return rows.get(host.index).getOrDefault(instance, INITIAL_ROW);
  }

  private void replicateRows() {
    for (SimHost host : world.hosts) {
      HealthAgent agent = agent(host);
      SimHost peer = world.hosts.get(random.nextInt(agents.length));
      if (agent == null || stalledStores.get(host.index)) {
        continue;
      }
      instancesOf(host.actor).values().forEach(own -> store(host, own, agent.reported(own)));
      if (peer != host && peer.isUp() && !world.network.isCutEitherWay(host.index, peer.index)) {
        rows.get(peer.index).forEach((instance, row) -> store(host, instance, row));
      }
    }
    world.schedule.after(ROW_INTERVAL, this::replicateRows);
  }

  private void store(SimHost host, Instance instance, CheckResult row) {
    if (row.changedAtMillis() > rowAt(host, instance).changedAtMillis()) {
      rows.get(host.index).put(instance, row);
    }
  }

  private boolean isLost(int from, int to) {
    return loss[from] + loss[to] > 0 && random.nextDouble() >= (1 - loss[from]) * (1 - loss[to]);
  }

  void send(SimHost from, NodeAddress address, HealthPacket packet) {
    datagrams++;
    byte[] encoded = HealthCodec.encode(packet);
    if (encoded.length > WireFormat.DATAGRAM_BYTES_SAFE) {
      throw new AssertionError("a datagram has " + encoded.length + " bytes");
    }
    SimHost to = world.hosts.get(SimHost.indexOf(address));
    HealthAgent agent = agent(to);
    if (agent != null && !isLost(from.index, to.index)) {
      world.network.datagram(
          from.index,
          to.index,
          0,
          () -> agent.submit(() -> agent.protocol.onPacket(decode(encoded), world.schedule.now())));
    }
  }

  private static HealthPacket decode(byte[] encoded) {
    try {
      return Objects.requireNonNull(HealthCodec.decode(encoded));
    } catch (MalformedMessageException malformed) {
      throw new AssertionError(malformed);
    }
  }

  /// Returns whether packets can travel between a host and an instance's port.
  boolean canReach(SimHost from, Instance instance) {
    int to = instance.host.index;
    return !poweredOff.get(to)
        && !instance.isFirewalled
        && farSide.get(from.index) == farSide.get(to);
  }

  /// Returns the time after which a SYN is answered, or null if it is not.
  @Nullable Duration connect(SimHost from, Instance instance) {
    int to = instance.host.index;
    return canReach(from, instance) && !isLost(from.index, to) && !isLost(to, from.index)
        ? Duration.ofMillis(1)
        : null;
  }

  @Override
  public List<Effect> filterEffect(int host, Effect effect) {
    return effect instanceof Effect.Send(var to, _) && isLost(host, SimHost.indexOf(to))
        ? List.of()
        : List.of(effect);
  }

  @Override
  public void onEvent(SimHost host, Event event) {
    HealthAgent agent = agents[host.index];
    if (agent == null) {
      startEvents.add(event);
    } else {
      agent.submit(() -> agent.protocol.onMembership(event, world.schedule.now()));
    }
  }
}
