package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.Send;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Sends this node's SWIM packets: direct messages, gossip rounds and leave notifications.
final class PacketSender {
  /// A round has one more [SwimConfig.Gossiping#fanout] of packets for each this many urgent updates.
  private static final int UPDATES_PER_FANOUT = 32;

  private static final int FANOUTS_MAX = 6;

  private final SwimConfig config;
  private final LocalMember self;
  private final Members members;
  private final Dissemination dissemination;
  private final PacketBuilder packets;
  private final RandomGenerator random;

  /// Whether [TimerKey.GossipNext] is running, which defers the next gossip round.
  private boolean gossipScheduled;

  PacketSender(
      SwimConfig config,
      LocalMember self,
      Members members,
      Dissemination dissemination,
      PacketBuilder packets,
      RandomGenerator random) {
    this.config = config;
    this.self = self;
    this.members = members;
    this.dissemination = dissemination;
    this.packets = packets;
    this.random = random;
  }

  void send(Member to, SwimBody body, Consumer<? super Effect> out) {
    send(to.identity(), body, out);
  }

  void send(Identity to, SwimBody body, Consumer<? super Effect> out) {
    send(to.actor(), to.address(), body, out);
  }

  void send(ActorId to, NodeAddress address, SwimBody body, Consumer<? super Effect> out) {
    out.accept(new Send(address, packets.build(to, address, body)));
  }

  /// Sends a packet that carries the given updates instead of pending ones.
  void sendExactly(
      Identity to, SwimBody body, List<MemberUpdate> updates, Consumer<? super Effect> out) {
    out.accept(
        new Send(
            to.address(),
            packets.buildExactly(to.actor(), to.address(), body, updates, List.of())));
  }

  /// Gossips urgent updates immediately, unless a round was already sent in the current period.
  void gossipIfDue(Consumer<? super Effect> out) {
    if (gossipScheduled
        || self.hasLeft()
        || !dissemination.hasUrgent()
        || members.activeCount() == 0) {
      return;
    }
    gossipScheduled = true;
    out.accept(new StartTimer(new TimerKey.GossipNext(), config.gossiping().period()));
    int fanout = config.gossiping().fanout();
    int fanouts =
        Math.min(Math.ceilDiv(dissemination.urgentCount(), UPDATES_PER_FANOUT), FANOUTS_MAX);
    int sent = 0;
    for (Member member : members.neighbors().sample(fanout * fanouts, random)) {
      if (!dissemination.isEmpty() && (sent++ < fanout || !member.isUnreachable())) {
        send(member, new SwimBody.Gossip(), out);
      }
    }
  }

  /// Handles [TimerKey.GossipNext] by allowing the next round.
  void onGossipPeriodEnded() {
    gossipScheduled = false;
  }

  /// Notifies some random neighbors that this node is leaving.
  void sendLeaveToSample(Consumer<? super Effect> out) {
    for (Member member : members.neighbors().sample(config.joining().leaveFanout(), random)) {
      sendLeave(member.identity(), out);
    }
  }

  void sendLeave(Identity to, Consumer<? super Effect> out) {
    if (!self.hasActorId(to.actor())) {
      out.accept(new Send(to.address(), packets.buildLeave(to.actor(), to.address())));
    }
  }
}
