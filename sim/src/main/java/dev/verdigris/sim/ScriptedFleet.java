package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.network.LatencyModel;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.sim.stats.Traffic;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.statemachine.ProtocolStats;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/// The nodes and network of a [Fleet], under the control of the caller, which can thus apply the
/// same steps to simulated and to real nodes. Nodes are numbered from zero, and join through the
/// first three. Not thread-safe.
public final class ScriptedFleet {
  private static final List<Workload.Sql> ONE_ROW = List.of(Workload.Sql.of("INSERT"));

  private final Traffic traffic = new Traffic();
  private final Duration idleTimeout;
  private final World world;

  /// Observes the nodes.
  public interface Listener {
    /// Called for each message outside a sync session, whether or not it arrives.
    void onSent(Message message);

    /// Called when `observer` marks `member` as down, by its own verdict or through gossip.
    void onDown(int observer, int member);
  }

  /// Creates the hosts of `latencyModel`. None is running.
  ///
  /// @param idleTimeout that of the transport, which determines the keep-alive traffic
  public ScriptedFleet(
      LatencyModel latencyModel,
      ProtocolConfig config,
      Duration idleTimeout,
      long seed,
      Listener listener) {
    this.idleTimeout = idleTimeout;
    var archive = new TransactionArchive();
    world =
        new World(
            new WorldConfig(
                latencyModel,
                config,
                ServiceTimes.MEASURED,
                (_, actor) -> new ModelStore(actor, archive, List.of()),
                false,
                false,
                new Observer(traffic, listener),
                BugInjection.NONE),
            new SeededRandom(seed));
  }

  public void start(int node) {
    world.start(world.hosts.get(node));
  }

  public void crash(int node) {
    world.crash(world.hosts.get(node));
  }

  /// Submits a one-row transaction to a running node.
  public void write(int node) {
    process(node).transact(ONE_ROW);
  }

  /// Drops all traffic between two nodes until [#reconnect] is called.
  public void disconnect(int one, int other) {
    world.network.cut(one, other);
    world.network.cut(other, one);
  }

  public void reconnect(int one, int other) {
    world.network.restore(one, other);
    world.network.restore(other, one);
  }

  /// Advances virtual time.
  public void run(Duration duration) {
    traffic.addKeepAlives(world.hosts.size(), idleTimeout, duration);
    world.run(duration);
  }

  /// Returns the virtual time since this object was created.
  public Duration elapsed() {
    return world.schedule.elapsed();
  }

  /// Returns the statistics of a running node.
  public ProtocolStats stats(int node) {
    return process(node).stats();
  }

  public SortedMap<ActorId, ActorVersions> versionVector(int node) {
    return world.hosts.get(node).versionVector();
  }

  /// Returns what all nodes have sent so far.
  public Map<Traffic.Kind, Traffic.Amount> traffic() {
    return traffic.amounts();
  }

  private SimProcess process(int node) {
    return Objects.requireNonNull(world.hosts.get(node).process(), "the node is not running");
  }

  private record Observer(Traffic traffic, Listener listener) implements SimObserver {
    @Override
    public void sent(SimHost from, int to, Message message) {
      traffic.add(message);
      listener.onSent(message);
    }

    @Override
    public void sent(SimHost from, SyncMessage message) {
      traffic.add(message);
    }

    @Override
    public void onEvent(SimHost host, Event event) {
      if (event instanceof Event.MemberDown(var member, _)) {
        listener.onDown(host.index, SimHost.indexOf(member.address()));
      }
    }
  }
}
