package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.LocalityUpdate;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.time.Moment;
import java.util.List;
import java.util.function.Consumer;

/// Handles incoming SWIM packets: it validates them, applies their updates, and passes their
/// bodies to the [PacketResponder].
final class PacketHandler {
  private final LocalMember self;
  private final Members members;
  private final MembershipUpdater updater;
  private final LatencyZones zones;
  private final Refuter refuter;
  private final FailureDetector detector;
  private final PacketResponder responder;
  private final PacketSender sender;
  private final SkewedPeers skewedPeers;
  private final SwimCounters counters;

  PacketHandler(
      LocalMember self,
      Members members,
      MembershipUpdater updater,
      LatencyZones zones,
      Refuter refuter,
      FailureDetector detector,
      PacketResponder responder,
      PacketSender sender,
      SkewedPeers skewedPeers,
      SwimCounters counters) {
    this.self = self;
    this.members = members;
    this.updater = updater;
    this.zones = zones;
    this.refuter = refuter;
    this.detector = detector;
    this.responder = responder;
    this.sender = sender;
    this.skewedPeers = skewedPeers;
    this.counters = counters;
  }

  void handle(SwimPacket packet, Moment now, Consumer<? super Effect> out) {
    var senderState = new MemberUpdate(packet.sender(), packet.incarnation(), Liveness.ALIVE);
    if (!isAddressedToSelf(packet) || !checkCluster(packet.sender())) {
      return;
    }
    if (!checkPlausible(senderState)) {
      skewedPeers.reject(packet, self.hasLeft(), now, out);
      return;
    }
    if (packet.body() instanceof SwimBody.TooFarAhead) {
      return; // The sender ignores this node, so it cannot be a member.
    }
    if (self.hasLeft()) {
      responder.respondAfterLeaving(packet, out);
    } else if (self.hasActorId(packet.sender().actor())) {
      refuter.onUpdateAboutSelf(senderState, now, out);
    } else if (isLeave(packet)) {
      applyLeave(packet, now, out);
    } else {
      handleFromPeer(senderState, packet, now, out);
    }
    sender.gossipIfDue(out);
  }

  /// Returns whether this node is the packet's recipient. An announcement without an actor ID is
  /// accepted at any address, because a joining node may know an address other than the advertised
  /// one, for example across NAT. The response carries the advertised address.
  boolean isAddressedToSelf(SwimPacket packet) {
    boolean byAddress = packet.to().isNil() && packet.body() instanceof SwimBody.Announce;
    return byAddress
        || self.hasActorId(packet.to()) && packet.toAddress().equals(self.identity().address());
  }

  private void handleFromPeer(
      MemberUpdate senderState, SwimPacket packet, Moment now, Consumer<? super Effect> out) {
    Identity before = self.identity();
    for (MemberUpdate update : packet.updates()) {
      if (self.hasActorId(update.member().actor())
          && checkPlausible(update)
          && checkCluster(update.member())) {
        refuter.onUpdateAboutSelf(update, now, out);
        if (update.member().equals(self.identity())) {
          zones.assign(update.member().actor(), update.zone());
        }
      }
    }
    updater.apply(senderState, true, DownReason.REPORTED, now, out);
    Member member = members.find(packet.sender().actor());
    // A sender that does not fit in the member list still gets a response.
    if (member == null || member.isActive() && member.identity().equals(packet.sender())) {
      if (member != null) {
        members.markContactedDirectly(member);
        member.runsOutdatedRelease = packet.protocolVersion() < ProtocolVersion.OLDEST_SUPPORTED;
      }
      boolean changed = applyUpdatesAboutOthers(packet.updates(), now, out);
      for (LocalityUpdate update : packet.localityUpdates()) {
        zones.assign(update.member(), update.zone());
      }
      responder.respond(packet, changed, now, out);
    } else if (!(packet.body() instanceof SwimBody.YouAreDown) || !self.identity().equals(before)) {
      // Two nodes that consider each other down would exchange YouAreDown forever, so a node
      // responds to one only if it has just taken a new identity.
      sender.send(packet.sender(), new SwimBody.YouAreDown(), out);
    }
  }

  /// @return whether any update changed the state of a member that is not flapping
  private boolean applyUpdatesAboutOthers(
      List<MemberUpdate> updates, Moment now, Consumer<? super Effect> out) {
    boolean changed = false;
    for (MemberUpdate update : updates) {
      if (!self.hasActorId(update.member().actor())
          && checkPlausible(update)
          && checkCluster(update.member())) {
        changed |= detector.applyReported(update, now, out) && !isDamped(update);
      }
    }
    return changed;
  }

  private boolean isDamped(MemberUpdate update) {
    Member member = members.find(update.member().actor());
    return member != null && member.isDamped;
  }

  private static boolean isLeave(SwimPacket packet) {
    return packet.updates().stream()
        .anyMatch(
            update -> update.member().equals(packet.sender()) && !update.liveness().isActive());
  }

  private void applyLeave(SwimPacket packet, Moment now, Consumer<? super Effect> out) {
    for (MemberUpdate update : packet.updates()) {
      if (update.member().equals(packet.sender()) && checkPlausible(update)) {
        updater.apply(update, true, DownReason.LEFT, now, out);
      }
    }
  }

  /// Returns whether the update is plausible, and counts it if not.
  private boolean checkPlausible(MemberUpdate update) {
    boolean plausible =
        Members.isPlausible(update) && self.isPlausibleGeneration(update.member().generation());
    counters.implausible += plausible ? 0 : 1;
    return plausible;
  }

  /// Returns whether the member belongs to this node's cluster, and counts it if not.
  private boolean checkCluster(Identity member) {
    boolean sameCluster = self.isSameCluster(member);
    counters.otherCluster += sameCluster ? 0 : 1;
    return sameCluster;
  }
}
