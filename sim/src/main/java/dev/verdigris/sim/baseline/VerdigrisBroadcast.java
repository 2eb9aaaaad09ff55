package dev.verdigris.sim.baseline;

import dev.verdigris.broadcast.Broadcast;
import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.broadcast.ClusterMap;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Runs the production broadcast layer without the rest of the node, for clusters whose member
/// tables would not fit in memory. Every node knows all members and their latency zones from the
/// start.
public final class VerdigrisBroadcast implements BaselineProtocol {
  /// Nodes with a lower round-trip time are in the same latency zone.
  private static final double NEAR_RTT_MILLIS = 6;

  /// The size of an advertised or requested message ID.
  private static final int ID_BYTES = 26;

  /// With more than this many other members, a node has only [#NEIGHBORS] neighbors.
  private static final int ALL_NEIGHBORS_MAX = 48;

  private static final int NEIGHBORS = 24;

  private final BaselineHarness harness;
  private final Node[] nodes;
  private final Map<RumorId, Integer> messages = new HashMap<>();

  public VerdigrisBroadcast(BaselineHarness harness) {
    this.harness = harness;
    nodes = new Node[harness.nodes()];
    var zoneLeaders = new ArrayList<Integer>();
    for (int i = 0; i < nodes.length; i++) {
      nodes[i] = new Node(i, zone(i, zoneLeaders));
    }
    for (int i = 0; i < zoneLeaders.size(); i++) {
      shareMap(i + 1, zoneLeaders.get(i));
    }
  }

  /// Returns a node's latency zone, creating one if necessary.
  ///
  /// @param zoneLeaders the first node of each zone found so far
  private int zone(int node, List<Integer> zoneLeaders) {
    for (int i = 0; i < zoneLeaders.size(); i++) {
      if (harness.rttMillis(node, zoneLeaders.get(i)) < NEAR_RTT_MILLIS) {
        return i + 1;
      }
    }
    zoneLeaders.add(node);
    return zoneLeaders.size();
  }

  /// Gives all nodes of a zone the same cluster map.
  ///
  /// @param first the node whose round-trip times the whole zone uses
  private void shareMap(int zone, int first) {
    var peers = new ArrayList<Peer>();
    for (Node node : nodes) {
      var rtt = Duration.ofNanos((long) (harness.rttMillis(first, node.index) * 1e6));
      peers.add(new Peer(node.actor, node.address, rtt, null, node.zone, false));
    }
    var map = new ClusterMap(peers);
    for (Node node : nodes) {
      if (node.zone == zone) {
        node.broadcast.useMap(map, neighborsOf(node, peers), zone);
      }
    }
  }

  /// Stands in for the neighbors that membership chooses. They need not be mutual, because
  /// connections are free here.
  private static List<Peer> neighborsOf(Node node, List<Peer> peers) {
    if (peers.size() - 1 <= ALL_NEIGHBORS_MAX) {
      return peers;
    }
    return new SplittableRandom(node.actor.low())
        .ints(NEIGHBORS, 0, peers.size())
        .mapToObj(peers::get)
        .toList();
  }

  @Override
  public void originate(int node, int message) {
    harness.originate(node, message);
    nodes[node].originate(message);
  }

  @Override
  public void crash(int node) {
    harness.crashed().set(node);
  }

  private Moment now() {
    return new Moment(harness.schedule().elapsedNanos());
  }

  private final class Node {
    private final int index;
    private final int zone;
    private final ActorId actor =
        new ActorId(harness.random().nextLong(), harness.random().nextLong());
    private final NodeAddress address;
    private final Broadcast broadcast;
    private long version;

    /// The sequence number of the latest timer, which is the only one that fires.
    private long timer;

    Node(int index, int zone) {
      this.index = index;
      this.zone = zone;
      address = new NodeAddress(0, index, 1);
      broadcast =
          new Broadcast(
              BroadcastConfig.DEFAULT,
              actor,
              ClusterId.DEFAULT,
              new Broadcast.Roster(List::of, () -> zone),
              harness.random());
    }

    void originate(int message) {
      var changeset =
          new Changeset.Full(
              actor,
              new DbVersion(++version),
              List.of(),
              SeqRange.upTo(Seq.ZERO),
              Seq.ZERO,
              Timestamp.ZERO);
      messages.put(RumorId.of(changeset), message);
      broadcast.originate(changeset, now());
      settle();
    }

    private void settle() {
      broadcast.flush(now(), this::perform);
    }

    private void perform(Effect effect) {
      if (effect instanceof Effect.Send(var to, Message.Push push, _)) {
        send((int) to.low(), push);
      } else if (effect instanceof Effect.StartTimer(TimerKey.PushDue _, var after)) {
        long started = ++timer;
        harness
            .schedule()
            .after(
                after,
                () -> {
                  if (timer == started && !harness.crashed().get(index)) {
                    broadcast.timerFired();
                    settle();
                  }
                });
      }
    }

    private void send(int to, Message.Push push) {
      push.rumors().forEach(rumor -> harness.countPayload(index, to, numberOf(rumor)));
      int idCount = push.advertised().size() + push.requested().size();
      if (idCount > 0) {
        harness.sendControl(index, to, idCount * ID_BYTES, () -> nodes[to].receive(push));
      } else {
        harness.send(index, to, () -> nodes[to].receive(push));
      }
    }

    private int numberOf(Message.Rumor rumor) {
      return messages.getOrDefault(RumorId.of(rumor.changeset()), -1);
    }

    private void receive(Message.Push push) {
      if (push.isBatch()) {
        broadcast.onBatchReceived(now());
      }
      for (Message.Rumor rumor : push.rumors()) {
        if (harness.arrived(index, numberOf(rumor))) {
          broadcast.relay(rumor, push.sender(), push.isBatch(), now());
        } else {
          broadcast.onDuplicate(rumor, push.sender(), push.isBatch(), now());
        }
      }
      for (RumorId id : push.advertised()) {
        if (!harness.hasSeen(index, messages.getOrDefault(id, -1))) {
          broadcast.onAdvertised(id, push.sender(), now());
        }
      }
      push.requested().forEach(id -> broadcast.onRequested(id, push.sender(), now()));
      settle();
    }
  }
}
