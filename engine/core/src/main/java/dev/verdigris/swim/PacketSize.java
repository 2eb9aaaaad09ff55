package dev.verdigris.swim;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.SwimBody;

/// Upper bounds on the encoded size of a SWIM packet, in bytes.
///
/// This package fills packets without depending on the codec, which must never exceed these bounds.
public final class PacketSize {
  private static final int ACTOR = 16;
  private static final int VARINT_MAX = 10;

  /// An incarnation is below 2³².
  private static final int INCARNATION_MAX = 5;

  private static final int SHORT_MAX = 3;

  /// The packed cluster ID and member ID.
  private static final int CLUSTER_MAX = 5;

  /// A zone number and the empty accuser list in front of it.
  private static final int ZONE_MAX = 5;

  /// The message kind, version and length prefixes, the body kind and the element counts.
  private static final int ENVELOPE = 17;

  /// An actor ID and a 28-bit zone number.
  static final int LOCALITY_UPDATE = ACTOR + 4;

  /// The size of an update with an IPv4 address.
  static final int UPDATE_MIN =
      ACTOR + 1 + 4 + SHORT_MAX + VARINT_MAX + CLUSTER_MAX + INCARNATION_MAX + 1;

  private PacketSize() {}

  public static int upperBound(SwimPacket packet) {
    int size = header(packet.sender(), packet.toAddress(), packet.body());
    for (MemberUpdate update : packet.updates()) {
      size += of(update);
    }
    return size + LOCALITY_UPDATE * packet.localityUpdates().size();
  }

  static int header(Identity sender, NodeAddress to, SwimBody body) {
    return ENVELOPE + of(sender) + INCARNATION_MAX + ACTOR + of(to) + of(body);
  }

  static int of(MemberUpdate update) {
    int accusers =
        (update.liveness() == Liveness.SUSPECT ? 1 : 0) + ACTOR * update.accusers().size();
    return of(update.member()) + INCARNATION_MAX + 1 + accusers + ZONE_MAX;
  }

  private static int of(Identity identity) {
    return ACTOR + of(identity.address()) + VARINT_MAX + CLUSTER_MAX;
  }

  private static int of(NodeAddress address) {
    return 1 + (address.isIpv4() ? 4 : 16) + SHORT_MAX;
  }

  private static int of(SwimBody body) {
    return switch (body) {
      case SwimBody.Ping _, SwimBody.Ack _, SwimBody.TooFarAhead _ -> VARINT_MAX;
      case SwimBody.PingRequest(var target, _) -> of(target) + VARINT_MAX;
      case SwimBody.Pinging(var target, _) -> of(target) + VARINT_MAX;
      case SwimBody.IndirectPing(var origin, _) -> of(origin) + VARINT_MAX;
      case SwimBody.IndirectAck(var origin, _) -> of(origin) + VARINT_MAX;
      case SwimBody.ForwardedAck(var target, _) -> of(target) + VARINT_MAX;
      case SwimBody.CompareMembers(var digest) -> SHORT_MAX + Integer.BYTES * digest.size();
      case SwimBody.MemberRange _ -> 2 * Long.BYTES;
      case SwimBody.Announce _, SwimBody.Feed _, SwimBody.Gossip _, SwimBody.YouAreDown _ -> 0;
    };
  }
}
