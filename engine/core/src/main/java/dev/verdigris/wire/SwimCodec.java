package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.LocalityUpdate;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.SwimBody;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes SWIM packets and their fields.
final class SwimCodec {
  private static final int PING = 1;
  private static final int ACK = 2;
  private static final int PING_REQUEST = 3;
  private static final int INDIRECT_PING = 4;
  private static final int INDIRECT_ACK = 5;
  private static final int FORWARDED_ACK = 6;
  private static final int ANNOUNCE = 7;
  private static final int FEED = 8;
  private static final int GOSSIP = 9;
  private static final int YOU_ARE_DOWN = 10;
  private static final int PINGING = 11;
  private static final int TOO_FAR_AHEAD = 12;

  private static final int ALIVE = 1;
  private static final int SUSPECT = 2;
  private static final int DOWN = 3;

  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  private SwimCodec() {}

  static void writePacket(WireWriter out, SwimPacket packet) {
    writeIdentity(out, packet.sender());
    out.counter(packet.incarnation(), "incarnation");
    writeActor(out, packet.to());
    writeAddress(out, packet.toAddress());
    writeBody(out, packet.body());
    out.count(packet.updates().size(), WireFormat.UPDATES_PER_PACKET_MAX, "updates");
    for (MemberUpdate update : packet.updates()) {
      writeUpdate(out, update);
    }
    out.count(
        packet.localityUpdates().size(),
        WireFormat.LOCALITY_UPDATES_PER_PACKET_MAX,
        "locality updates");
    for (LocalityUpdate localityUpdate : packet.localityUpdates()) {
      writeActor(out, localityUpdate.member());
      out.varint(localityUpdate.zone());
    }
    if (packet.protocolVersion() != ProtocolVersion.UNSTATED) {
      out.u8(packet.protocolVersion());
    }
  }

  static SwimPacket readPacket(WireReader in) throws MalformedMessageException {
    Identity sender = readIdentity(in);
    long incarnation = in.counter("incarnation");
    ActorId to = readActor(in);
    NodeAddress toAddress = readAddress(in);
    SwimBody body = readBody(in);
    int count = in.count(WireFormat.UPDATES_PER_PACKET_MAX, 1, "updates");
    var updates = new ArrayList<MemberUpdate>(count);
    for (int i = 0; i < count; i++) {
      MemberUpdate update = readUpdate(in);
      if (update == null) {
        in.countSkipped();
      } else {
        updates.add(update);
      }
    }
    List<LocalityUpdate> localityUpdates = readLocalityUpdates(in);
    int version = in.remaining() > 0 ? in.u8("protocol version") : ProtocolVersion.UNSTATED;
    return new SwimPacket(
        sender, incarnation, to, toAddress, body, updates, localityUpdates, version);
  }

  private static List<LocalityUpdate> readLocalityUpdates(WireReader in)
      throws MalformedMessageException {
    int count =
        in.count(WireFormat.LOCALITY_UPDATES_PER_PACKET_MAX, ActorId.BYTES + 1, "locality updates");
    var localityUpdates = new ArrayList<LocalityUpdate>(count);
    for (int i = 0; i < count; i++) {
      ActorId member = readActor(in);
      int zone = readZone(in);
      if (zone == 0) {
        throw new MalformedMessageException("latency zone", zone);
      }
      localityUpdates.add(new LocalityUpdate(member, zone));
    }
    return localityUpdates;
  }

  private static void writeBody(WireWriter out, SwimBody body) {
    switch (body) {
      case SwimBody.Ping(var probe) -> writeBody(out, PING, null, probe);
      case SwimBody.Ack(var probe) -> writeBody(out, ACK, null, probe);
      case SwimBody.PingRequest(var target, var probe) ->
          writeBody(out, PING_REQUEST, target, probe);
      case SwimBody.Pinging(var target, var probe) -> writeBody(out, PINGING, target, probe);
      case SwimBody.IndirectPing(var origin, var probe) ->
          writeBody(out, INDIRECT_PING, origin, probe);
      case SwimBody.IndirectAck(var origin, var probe) ->
          writeBody(out, INDIRECT_ACK, origin, probe);
      case SwimBody.ForwardedAck(var target, var probe) ->
          writeBody(out, FORWARDED_ACK, target, probe);
      case SwimBody.Announce() -> writeEmptyBody(out, ANNOUNCE);
      case SwimBody.Feed() -> writeEmptyBody(out, FEED);
      case SwimBody.CompareMembers(var digest) -> {
        out.u8(ANNOUNCE);
        int section = out.beginSection();
        out.varint(digest.size());
        for (int hash : digest) {
          out.u16(hash >>> Short.SIZE);
          out.u16(hash & 0xffff);
        }
        out.endSection(section);
      }
      case SwimBody.MemberRange(var first, var last) -> {
        out.u8(FEED);
        int section = out.beginSection();
        out.fixed64(first);
        out.fixed64(last);
        out.endSection(section);
      }
      case SwimBody.Gossip() -> writeEmptyBody(out, GOSSIP);
      case SwimBody.YouAreDown() -> writeEmptyBody(out, YOU_ARE_DOWN);
      case SwimBody.TooFarAhead(var clock) -> {
        out.u8(TOO_FAR_AHEAD);
        int section = out.beginSection();
        out.fixed64(clock.ntp64());
        out.endSection(section);
      }
    }
  }

  private static void writeBody(WireWriter out, int kind, @Nullable Identity other, long probe) {
    out.u8(kind);
    int section = out.beginSection();
    out.varint(probe);
    if (other != null) {
      writeIdentity(out, other);
    }
    out.endSection(section);
  }

  private static void writeEmptyBody(WireWriter out, int kind) {
    out.u8(kind);
    out.endSection(out.beginSection());
  }

  /// Decodes a body of unknown kind as [SwimBody.Gossip], so that the packet's updates are still
  /// applied.
  private static SwimBody readBody(WireReader in) throws MalformedMessageException {
    int kind = in.u8("body kind");
    int outer = in.enterSection("body");
    SwimBody body =
        switch (kind) {
          case PING -> new SwimBody.Ping(in.varint("probe"));
          case ACK -> new SwimBody.Ack(in.varint("probe"));
          case PING_REQUEST, PINGING, INDIRECT_PING, INDIRECT_ACK, FORWARDED_ACK -> {
            long probe = in.varint("probe");
            yield readRelayed(kind, readIdentity(in), probe);
          }
          case ANNOUNCE -> in.remaining() == 0 ? new SwimBody.Announce() : readDigest(in);
          case FEED ->
              in.remaining() == 0
                  ? new SwimBody.Feed()
                  : new SwimBody.MemberRange(in.fixed64("position"), in.fixed64("position"));
          case GOSSIP -> new SwimBody.Gossip();
          case YOU_ARE_DOWN -> new SwimBody.YouAreDown();
          case TOO_FAR_AHEAD -> new SwimBody.TooFarAhead(new Timestamp(in.fixed64("clock")));
          default -> {
            in.countSkipped();
            yield new SwimBody.Gossip();
          }
        };
    in.leaveSection(outer);
    return body;
  }

  private static SwimBody readDigest(WireReader in) throws MalformedMessageException {
    int buckets = in.count(SwimBody.CompareMembers.BUCKETS_MAX, Integer.BYTES, "buckets");
    if (Integer.bitCount(buckets) != 1) {
      throw new MalformedMessageException("number of buckets", buckets);
    }
    var digest = new ArrayList<Integer>(buckets);
    for (int i = 0; i < buckets; i++) {
      digest.add((in.u16("hash") << Short.SIZE) | in.u16("hash"));
    }
    return new SwimBody.CompareMembers(digest);
  }

  private static SwimBody readRelayed(int kind, Identity other, long probe) {
    return switch (kind) {
      case PING_REQUEST -> new SwimBody.PingRequest(other, probe);
      case PINGING -> new SwimBody.Pinging(other, probe);
      case INDIRECT_PING -> new SwimBody.IndirectPing(other, probe);
      case INDIRECT_ACK -> new SwimBody.IndirectAck(other, probe);
      default -> new SwimBody.ForwardedAck(other, probe);
    };
  }

  static void writeUpdate(WireWriter out, MemberUpdate update) {
    int section = out.beginSection();
    writeIdentity(out, update.member());
    out.counter(update.incarnation(), "incarnation");
    out.u8(
        switch (update.liveness()) {
          case ALIVE -> ALIVE;
          case SUSPECT -> SUSPECT;
          case DOWN -> DOWN;
        });
    if (update.liveness() == Liveness.SUSPECT) {
      out.count(update.accusers().size(), MemberUpdate.ACCUSERS_MAX, "accusers");
      update.accusers().forEach(accuser -> writeActor(out, accuser));
    }
    out.varint(update.zone());
    if (update.isVerdict()) {
      writeActor(out, update.accusers().getFirst());
    }
    out.endSection(section);
  }

  /// @return null if the liveness value is unknown, in which case the update is skipped
  private static @Nullable MemberUpdate readUpdate(WireReader in) throws MalformedMessageException {
    int outer = in.enterSection("update");
    Identity member = readIdentity(in);
    long incarnation = in.counter("incarnation");
    Liveness liveness =
        switch (in.u8("liveness")) {
          case ALIVE -> Liveness.ALIVE;
          case SUSPECT -> Liveness.SUSPECT;
          case DOWN -> Liveness.DOWN;
          default -> null;
        };
    List<ActorId> accusers = liveness == Liveness.SUSPECT ? readAccusers(in) : List.of();
    int zone = liveness == null ? 0 : readZone(in);
    if (liveness == Liveness.DOWN && in.remaining() >= ActorId.BYTES) {
      accusers = List.of(readActor(in));
    }
    in.leaveSection(outer);
    return liveness == null
        ? null
        : new MemberUpdate(member, incarnation, liveness, accusers, zone);
  }

  private static int readZone(WireReader in) throws MalformedMessageException {
    long number = in.varint("latency zone");
    if (number < 0 || number > MemberUpdate.ZONE_MAX) {
      throw new MalformedMessageException("latency zone", number);
    }
    return (int) number;
  }

  private static List<ActorId> readAccusers(WireReader in) throws MalformedMessageException {
    int count = in.count(MemberUpdate.ACCUSERS_MAX, ActorId.BYTES, "accusers");
    var accusers = new ArrayList<ActorId>(count);
    for (int i = 0; i < count; i++) {
      ActorId accuser = readActor(in);
      if (accusers.contains(accuser)) {
        throw new MalformedMessageException("duplicate accuser in a membership update");
      }
      accusers.add(accuser);
    }
    return accusers;
  }

  /// Returns the number of bytes that [#writeUpdate] writes.
  static int sizeOf(MemberUpdate update) {
    int accusers =
        (update.liveness() == Liveness.SUSPECT ? 1 : 0) + ActorId.BYTES * update.accusers().size();
    int section =
        sizeOf(update.member())
            + WireWriter.sizeOf(update.incarnation())
            + 1
            + accusers
            + WireWriter.sizeOf(update.zone());
    return WireWriter.sizeOf(section) + section;
  }

  /// Returns the encoded size of the packet, including its kind byte.
  static int sizeOf(SwimPacket packet) {
    int size =
        1
            + sizeOf(packet.sender())
            + WireWriter.sizeOf(packet.incarnation())
            + ActorId.BYTES
            + sizeOf(packet.toAddress())
            + sizeOf(packet.body())
            + WireWriter.sizeOf(packet.updates().size())
            + WireWriter.sizeOf(packet.localityUpdates().size())
            + (packet.protocolVersion() == ProtocolVersion.UNSTATED ? 0 : 1);
    for (MemberUpdate update : packet.updates()) {
      size += sizeOf(update);
    }
    for (LocalityUpdate localityUpdate : packet.localityUpdates()) {
      size += ActorId.BYTES + WireWriter.sizeOf(localityUpdate.zone());
    }
    return size;
  }

  private static int sizeOf(SwimBody body) {
    int section =
        switch (body) {
          case SwimBody.Ping(var probe) -> WireWriter.sizeOf(probe);
          case SwimBody.Ack(var probe) -> WireWriter.sizeOf(probe);
          case SwimBody.PingRequest(var target, var probe) ->
              WireWriter.sizeOf(probe) + sizeOf(target);
          case SwimBody.Pinging(var target, var probe) -> WireWriter.sizeOf(probe) + sizeOf(target);
          case SwimBody.IndirectPing(var origin, var probe) ->
              WireWriter.sizeOf(probe) + sizeOf(origin);
          case SwimBody.IndirectAck(var origin, var probe) ->
              WireWriter.sizeOf(probe) + sizeOf(origin);
          case SwimBody.ForwardedAck(var target, var probe) ->
              WireWriter.sizeOf(probe) + sizeOf(target);
          case SwimBody.TooFarAhead _ -> Long.BYTES;
          case SwimBody.CompareMembers(var digest) ->
              WireWriter.sizeOf(digest.size()) + Integer.BYTES * digest.size();
          case SwimBody.MemberRange _ -> 2 * Long.BYTES;
          case SwimBody.Announce _, SwimBody.Feed _, SwimBody.Gossip _, SwimBody.YouAreDown _ -> 0;
        };
    return 1 + WireWriter.sizeOf(section) + section;
  }

  private static int sizeOf(Identity identity) {
    return ActorId.BYTES
        + sizeOf(identity.address())
        + Long.BYTES
        + WireWriter.sizeOf(identity.cluster().packed());
  }

  private static int sizeOf(NodeAddress address) {
    return 1 + (address.isIpv4() ? IPV4_BYTES : IPV6_BYTES) + Short.BYTES;
  }

  static void writeIdentity(WireWriter out, Identity identity) {
    writeActor(out, identity.actor());
    writeAddress(out, identity.address());
    out.fixed64(identity.generation().ntp64());
    out.varint(identity.cluster().packed());
  }

  static Identity readIdentity(WireReader in) throws MalformedMessageException {
    ActorId actor = readActor(in);
    NodeAddress address = readAddress(in);
    var generation = new Timestamp(in.fixed64("generation"));
    return new Identity(actor, address, generation, readCluster(in));
  }

  private static void writeAddress(WireWriter out, NodeAddress address) {
    byte[] ip = address.ip();
    out.u8(ip.length);
    out.raw(ip);
    out.u16(address.port());
  }

  private static NodeAddress readAddress(WireReader in) throws MalformedMessageException {
    int length = in.u8("address length");
    if (length != IPV4_BYTES && length != IPV6_BYTES) {
      throw new MalformedMessageException("address length", length);
    }
    byte[] ip = in.raw(length, "address");
    var address = NodeAddress.of(ip, in.u16("port"));
    if (address.isIpv4() != (length == IPV4_BYTES)) {
      throw new MalformedMessageException(
          "an IPv4 address must be encoded in 4 bytes, not in mapped form");
    }
    return address;
  }

  static void writeActor(WireWriter out, ActorId actor) {
    out.fixed64(actor.high());
    out.fixed64(actor.low());
  }

  static ActorId readActor(WireReader in) throws MalformedMessageException {
    long high = in.fixed64("actor");
    return new ActorId(high, in.fixed64("actor"));
  }

  static ClusterId readCluster(WireReader in) throws MalformedMessageException {
    long cluster = in.varint("cluster");
    try {
      return ClusterId.ofPacked(cluster);
    } catch (IllegalArgumentException _) {
      throw new MalformedMessageException("cluster", cluster);
    }
  }
}
