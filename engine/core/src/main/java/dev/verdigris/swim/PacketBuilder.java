package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.LocalityUpdate;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.SwimBody;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Builds packets and fills their free space with pending updates.
///
/// A packet to a member that is suspected or down starts with that state, so a wrongly suspected
/// member learns of it from the first node that contacts it.
final class PacketBuilder {
  private final SwimConfig config;
  private final LocalMember self;
  private final Members members;
  private final Dissemination dissemination;
  private final LocalityUpdateQueue localityUpdates;
  private final RandomGenerator random;

  PacketBuilder(
      SwimConfig config,
      LocalMember self,
      Members members,
      Dissemination dissemination,
      LocalityUpdateQueue localityUpdates,
      RandomGenerator random) {
    this.config = config;
    this.self = self;
    this.members = members;
    this.dissemination = dissemination;
    this.localityUpdates = localityUpdates;
    this.random = random;
  }

  SwimPacket build(ActorId actor, NodeAddress address, SwimBody body) {
    int remainingBytes =
        config.limits().packetBytesMax() - PacketSize.header(self.identity(), address, body);
    var updates = new ArrayList<MemberUpdate>();
    Member recipient = members.find(actor);
    if (recipient != null
        && (body instanceof SwimBody.YouAreDown || mustNotifyRecipient(recipient.liveness()))) {
      updates.add(recipient.state());
      remainingBytes -= PacketSize.of(recipient.state());
    }
    List<LocalityUpdate> zoneAssignments = List.of();
    switch (body) {
      case SwimBody.Announce _,
          SwimBody.CompareMembers _,
          SwimBody.MemberRange _,
          SwimBody.YouAreDown _,
          SwimBody.TooFarAhead _ -> {}
      case SwimBody.Feed _ -> addRandomMembers(actor, remainingBytes, updates);
      case SwimBody.Ping _,
          SwimBody.Ack _,
          SwimBody.PingRequest _,
          SwimBody.Pinging _,
          SwimBody.IndirectPing _,
          SwimBody.IndirectAck _,
          SwimBody.ForwardedAck _,
          SwimBody.Gossip _ -> {
        for (MemberUpdate update :
            dissemination.take(
                remainingBytes, config.gossiping().transmissions(members.activeCount() + 1))) {
          updates.add(update);
          remainingBytes -= PacketSize.of(update);
        }
        zoneAssignments = localityUpdates.take(remainingBytes);
      }
    }
    return buildExactly(actor, address, body, updates, zoneAssignments);
  }

  /// Builds a packet with the given content only.
  SwimPacket buildExactly(
      ActorId actor,
      NodeAddress address,
      SwimBody body,
      List<MemberUpdate> updates,
      List<LocalityUpdate> zoneAssignments) {
    return new SwimPacket(
        self.identity(),
        self.incarnation(),
        actor,
        address,
        body,
        updates,
        zoneAssignments,
        ProtocolVersion.CURRENT);
  }

  private boolean mustNotifyRecipient(Liveness liveness) {
    return switch (liveness) {
      case ALIVE -> false;
      case SUSPECT -> config.suspecting().notifySuspect();
      case DOWN -> true;
    };
  }

  /// Builds a packet that carries only this node's leave notification.
  SwimPacket buildLeave(ActorId actor, NodeAddress address) {
    return buildExactly(
        actor, address, new SwimBody.Gossip(), List.of(self.toUpdate(Liveness.DOWN)), List.of());
  }

  /// Adds randomly chosen active members until the packet is full.
  private void addRandomMembers(ActorId to, int bytes, List<MemberUpdate> updates) {
    int remainingBytes = bytes;
    int countMax = bytes / PacketSize.UPDATE_MIN + 1;
    for (Member member : members.sampleActive(countMax, to, random)) {
      remainingBytes -= PacketSize.of(member.state());
      if (remainingBytes < 0) {
        return;
      }
      updates.add(member.state());
    }
  }
}
