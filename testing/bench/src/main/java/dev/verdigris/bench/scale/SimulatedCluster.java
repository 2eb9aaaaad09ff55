package dev.verdigris.bench.scale;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.protocol.Message;
import dev.verdigris.sim.ScriptedFleet;
import dev.verdigris.sim.network.UniformLatency;
import dev.verdigris.sim.stats.Traffic;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.wire.MessageCodec;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;

/// The simulator's prediction for an [EmbeddedCluster].
final class SimulatedCluster implements Cluster {
  private final int nodes;
  private final ScriptedFleet fleet;
  private final DownLog downs = new DownLog();
  private Set<Integer> separated = Set.of();
  private long membershipMessages;
  private long broadcastBytes;

  SimulatedCluster(ScaleSettings settings, long seed) {
    nodes = settings.nodes();
    fleet =
        new ScriptedFleet(
            UniformLatency.lan(nodes),
            EmbeddedCluster.protocolConfig(),
            GossipSettings.Link.DEFAULT.idleTimeout(),
            seed,
            new Listener());
  }

  @Override
  public void start(int node) {
    fleet.start(node);
  }

  @Override
  public void crash(int node) {
    fleet.crash(node);
  }

  @Override
  public void write(int node) {
    fleet.write(node);
  }

  @Override
  public void partition(Set<Integer> group) {
    separated = group;
    forEachSeparatedPair(fleet::disconnect);
  }

  @Override
  public void heal() {
    forEachSeparatedPair(fleet::reconnect);
    separated = Set.of();
  }

  private void forEachSeparatedPair(BiConsumer<Integer, Integer> action) {
    for (int inside = 0; inside < nodes; inside++) {
      for (int outside = 0; outside < nodes; outside++) {
        if (separated.contains(inside) && !separated.contains(outside)) {
          action.accept(inside, outside);
        }
      }
    }
  }

  @Override
  public Duration now() {
    return fleet.elapsed();
  }

  @Override
  public void runUntil(Duration time) {
    if (time.compareTo(now()) > 0) {
      fleet.run(time.minus(now()));
    }
  }

  @Override
  public ProtocolStats stats(int node) {
    return fleet.stats(node);
  }

  @Override
  public SortedMap<ActorId, ActorVersions> versionVector(int node) {
    return fleet.versionVector(node);
  }

  @Override
  public Sent sent() {
    return new Sent(
        membershipMessages,
        broadcastBytes,
        fleet.traffic().values().stream().mapToLong(Traffic.Amount::bytes).sum());
  }

  @Override
  public DownLog downs() {
    return downs;
  }

  /// Returns the version vector, because simulated nodes store no rows.
  @Override
  public Object digest(int node) {
    return versionVector(node);
  }

  private final class Listener implements ScriptedFleet.Listener {
    @Override
    public void onSent(Message message) {
      if (message instanceof Message.SwimPacket) {
        membershipMessages++;
      } else {
        broadcastBytes += Integer.BYTES + MessageCodec.encode(message).length;
      }
    }

    @Override
    public void onDown(int observer, int member) {
      downs.add(observer, member, now());
    }
  }
}
