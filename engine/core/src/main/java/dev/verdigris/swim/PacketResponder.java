package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.function.Consumer;

/// Acts on the body of a validated packet: it responds to requests, forwards indirect probes and
/// records acks.
final class PacketResponder {
  private final LocalMember self;
  private final Members members;
  private final Probe probe;
  private final FailureDetector detector;
  private final MemberDiscovery discovery;
  private final MemberComparison comparison;
  private final StrangerProbes strangers;
  private final StoredMembers stored;
  private final PacketSender sender;

  PacketResponder(
      LocalMember self,
      Members members,
      Probe probe,
      FailureDetector detector,
      MemberDiscovery discovery,
      MemberComparison comparison,
      StrangerProbes strangers,
      StoredMembers stored,
      PacketSender sender) {
    this.stored = stored;
    this.self = self;
    this.members = members;
    this.probe = probe;
    this.detector = detector;
    this.discovery = discovery;
    this.comparison = comparison;
    this.strangers = strangers;
    this.sender = sender;
  }

  /// @param membersChanged whether the packet's updates changed the member list
  void respond(
      SwimPacket packet, boolean membersChanged, Moment now, Consumer<? super Effect> out) {
    Identity peer = packet.sender();
    switch (packet.body()) {
      case SwimBody.Ping(long number) -> {
        sender.send(peer, new SwimBody.Ack(number), out);
        stored.onPing(peer, out);
      }
      case SwimBody.Ack(long number) -> {
        Duration roundTrip = probe.onAck(peer.actor(), number, now);
        Member member = members.find(peer.actor());
        if (member != null) {
          strangers.onAck(member);
          detector.onAck(member);
          stored.onAck(member, out);
        }
        if (roundTrip != null && member != null) {
          detector.onProbeAnswered(member, roundTrip, now, out);
        }
      }
      case SwimBody.PingRequest(Identity target, long number) -> {
        if (forward(target, new SwimBody.IndirectPing(peer, number), out)) {
          sender.send(peer, new SwimBody.Pinging(target, number), out);
        }
      }
      case SwimBody.Pinging(Identity target, long number) ->
          probe.onHelperAck(peer.actor(), target.actor(), number);
      case SwimBody.IndirectPing(Identity origin, long number) ->
          sender.send(peer, new SwimBody.IndirectAck(origin, number), out);
      case SwimBody.IndirectAck(Identity origin, long number) ->
          forward(origin, new SwimBody.ForwardedAck(peer, number), out);
      case SwimBody.ForwardedAck(Identity target, long number) -> {
        if (probe.onForwardedAck(peer.actor(), target.actor(), number)) {
          detector.onAnsweredIndirectly(target.actor(), peer.actor(), out);
        }
      }
      case SwimBody.Announce _ -> sender.send(peer, new SwimBody.Feed(), out);
      case SwimBody.Feed _ -> {
        if (membersChanged) {
          discovery.announceAgainSoon(out);
        }
      }
      case SwimBody.CompareMembers(var digest) -> comparison.respond(peer, digest, out);
      case SwimBody.MemberRange range -> {
        boolean isListOutdated = false;
        for (Member omitted : comparison.omittedFrom(range, packet.updates())) {
          strangers.doubt(omitted);
          isListOutdated |= stored.doubt(omitted, now, out);
        }
        if (membersChanged || isListOutdated) {
          discovery.announceAgainSoon(out);
        }
      }
      case SwimBody.YouAreDown _ -> {
        if (packet.updates().stream()
            .anyMatch(known -> self.identity().supersedes(known.member()))) {
          sender.send(peer, new SwimBody.Gossip(), out); // Its header carries the new generation.
        }
      }
      case SwimBody.Gossip _, SwimBody.TooFarAhead _ -> {}
    }
  }

  /// Responds to any request with a leave notification, which the peer has evidently missed.
  void respondAfterLeaving(SwimPacket packet, Consumer<? super Effect> out) {
    switch (packet.body()) {
      case SwimBody.Ping _,
          SwimBody.IndirectPing _,
          SwimBody.PingRequest _,
          SwimBody.Announce _,
          SwimBody.CompareMembers _ ->
          sender.sendLeave(packet.sender(), out);
      case SwimBody.Ack _,
          SwimBody.Pinging _,
          SwimBody.IndirectAck _,
          SwimBody.ForwardedAck _,
          SwimBody.Feed _,
          SwimBody.MemberRange _,
          SwimBody.Gossip _,
          SwimBody.YouAreDown _,
          SwimBody.TooFarAhead _ -> {}
    }
  }

  /// Sends a packet to a third node that the peer specified.
  ///
  /// @return false if that node is not a valid recipient, in which case nothing is sent
  private boolean forward(Identity to, SwimBody body, Consumer<? super Effect> out) {
    if (self.hasActorId(to.actor()) || to.actor().isNil() || !self.isSameCluster(to)) {
      return false;
    }
    sender.send(to, body, out);
    return true;
  }
}
