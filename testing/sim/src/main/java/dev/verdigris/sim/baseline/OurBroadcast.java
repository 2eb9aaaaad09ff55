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

/// The broadcast of the production node, without the node: for clusters whose tables of members
/// would not fit in memory. All nodes know all others and where they live, from the start.
public final class OurBroadcast implements BaselineProtocol {
  /// Within so much, nodes are next to each other.
  private static final double NEAR_RTT_MILLIS = 6;

  /// A name that is told or asked for.
  private static final int NAME_BYTES = 26;

  private final BaselineHarness stage;
  private final Node[] nodes;
  private final Map<RumorId, Integer> messages = new HashMap<>();

  public OurBroadcast(BaselineHarness stage) {
    this.stage = stage;
    nodes = new Node[stage.nodes()];
    var firstOf = new ArrayList<Integer>();
    for (int i = 0; i < nodes.length; i++) {
      nodes[i] = new Node(i, neighbourhood(i, firstOf));
    }
    for (int i = 0; i < firstOf.size(); i++) {
      shareMap(i + 1, firstOf.get(i));
    }
  }

  /// @param firstOf the first node of each neighbourhood known so far
  private int neighbourhood(int node, List<Integer> firstOf) {
    for (int i = 0; i < firstOf.size(); i++) {
      if (stage.rttMillis(node, firstOf.get(i)) < NEAR_RTT_MILLIS) {
        return i + 1;
      }
    }
    firstOf.add(node);
    return firstOf.size();
  }

  /// @param first whose distances all in the neighbourhood take for theirs
  private void shareMap(int neighbourhood, int first) {
    var peers = new ArrayList<Peer>();
    for (Node node : nodes) {
      var rtt = Duration.ofNanos((long) (stage.rttMillis(first, node.index) * 1e6));
      peers.add(new Peer(node.actor, node.address, rtt, null, node.neighbourhood, false));
    }
    var map = new ClusterMap(peers);
    for (Node node : nodes) {
      if (node.neighbourhood == neighbourhood) {
        node.broadcast.map(map, neighbourhood);
      }
    }
  }

  @Override
  public void originate(int node, int message) {
    stage.originate(node, message);
    nodes[node].originate(message);
  }

  @Override
  public void crash(int node) {
    stage.crashed().set(node);
  }

  private Moment now() {
    return new Moment(stage.schedule().elapsedNanos());
  }

  private final class Node {
    private final int index;
    private final int neighbourhood;
    private final ActorId actor = new ActorId(stage.random().nextLong(), stage.random().nextLong());
    private final NodeAddress address;
    private final Broadcast broadcast;
    private long version;

    /// Counts timers; only the last one that was started goes off.
    private long timer;

    Node(int index, int neighbourhood) {
      this.index = index;
      this.neighbourhood = neighbourhood;
      address = new NodeAddress(0, index, 1);
      broadcast =
          new Broadcast(
              BroadcastConfig.DEFAULT,
              actor,
              ClusterId.DEFAULT,
              new Broadcast.Roster(List::of, () -> neighbourhood),
              stage.random());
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
      broadcast.settle(now(), this::perform);
    }

    private void perform(Effect effect) {
      if (effect instanceof Effect.Send(var to, Message.Push push)) {
        send((int) to.low(), push);
      } else if (effect instanceof Effect.StartTimer(TimerKey.PushDue _, var after)) {
        long started = ++timer;
        stage
            .schedule()
            .after(
                after,
                () -> {
                  if (timer == started && !stage.crashed().get(index)) {
                    broadcast.timerFired();
                    settle();
                  }
                });
      }
    }

    private void send(int to, Message.Push push) {
      push.rumors().forEach(rumor -> stage.countPayload(index, to, numberOf(rumor)));
      int names = push.held().size() + push.wanted().size();
      if (names > 0) {
        stage.sendControl(index, to, names * NAME_BYTES, () -> nodes[to].receive(push));
      } else {
        stage.send(index, to, () -> nodes[to].receive(push));
      }
    }

    private int numberOf(Message.Rumor rumor) {
      return messages.getOrDefault(RumorId.of(rumor.changeset()), -1);
    }

    private void receive(Message.Push push) {
      for (Message.Rumor rumor : push.rumors()) {
        if (stage.arrived(index, numberOf(rumor))) {
          broadcast.relay(rumor, push.sender(), now());
        } else {
          broadcast.duplicate(rumor.changeset());
        }
      }
      for (RumorId id : push.held()) {
        if (!stage.hasSeen(index, messages.getOrDefault(id, -1))) {
          broadcast.heard(id, push.sender(), now());
        }
      }
      push.wanted().forEach(id -> broadcast.wanted(id, push.sender(), now()));
      settle();
    }
  }
}
