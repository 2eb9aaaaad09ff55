package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.ProgressBody;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes and decodes [Message.Progress]. Each body has a message kind of its own.
final class ProgressCodec {
  private static final int CAPACITY_BYTES = 128;
  private static final int POSITION_BYTES_MIN = ActorId.BYTES + 2;

  private ProgressCodec() {}

  static byte[] encode(Message.Progress message) {
    var out = new WireWriter(CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    out.u8(
        switch (message.body()) {
          case ProgressBody.AckRequest _ -> WireFormat.ACK_REQUEST;
          case ProgressBody.Ack _ -> WireFormat.ACK;
          case ProgressBody.IndirectAckRequest _ -> WireFormat.INDIRECT_ACK_REQUEST;
          case ProgressBody.ForwardedAcks _ -> WireFormat.FORWARDED_ACKS;
          case ProgressBody.RecoveryRequest _ -> WireFormat.RECOVERY_REQUEST;
          case ProgressBody.RecoveryReport _ -> WireFormat.RECOVERY_REPORT;
        });
    SwimCodec.writeIdentity(out, message.sender());
    switch (message.body()) {
      case ProgressBody.AckRequest(var positions) -> writePositions(out, positions);
      case ProgressBody.Ack(var positions) -> writePositions(out, positions);
      case ProgressBody.IndirectAckRequest(var position, var members) -> {
        writePosition(out, position);
        writeMembers(out, members);
      }
      case ProgressBody.ForwardedAcks(var position, var members) -> {
        writePosition(out, position);
        writeMembers(out, members);
      }
      case ProgressBody.RecoveryRequest(var forked, var contested, var epochs) -> {
        SwimCodec.writeActor(out, forked);
        out.counter(contested, "contested versions");
        EpochCodec.writeWithActors(out, epochs);
      }
      case ProgressBody.RecoveryReport(var forked, var contested, var stored) -> {
        SwimCodec.writeActor(out, forked);
        out.counter(contested, "contested versions");
        out.count(stored.size(), WireFormat.ACTORS_PER_STATE_MAX, "actors");
        stored.forEach((actor, version) -> {
          SwimCodec.writeActor(out, actor);
          out.counter(version, "version");
        });
      }
    }
    return out.toBytes();
  }

  private static void writePositions(WireWriter out, List<Position> positions) {
    out.count(positions.size(), ProgressBody.POSITIONS_MAX, "positions");
    positions.forEach(position -> writePosition(out, position));
  }

  private static void writePosition(WireWriter out, Position position) {
    SwimCodec.writeActor(out, position.actor());
    out.counter(position.epoch(), "epoch ID");
    out.counter(position.version(), "version");
  }

  private static void writeMembers(WireWriter out, List<ActorId> members) {
    out.count(members.size(), ProgressBody.MEMBERS_MAX, "members");
    members.forEach(member -> SwimCodec.writeActor(out, member));
  }

  static Message.Progress read(int kind, WireReader in) throws MalformedMessageException {
    Identity sender = SwimCodec.readIdentity(in);
    return new Message.Progress(
        sender,
        switch (kind) {
          case WireFormat.ACK_REQUEST -> new ProgressBody.AckRequest(readPositions(in));
          case WireFormat.ACK -> new ProgressBody.Ack(readPositions(in));
          case WireFormat.INDIRECT_ACK_REQUEST ->
              new ProgressBody.IndirectAckRequest(readPosition(in), readMembers(in));
          case WireFormat.FORWARDED_ACKS ->
              new ProgressBody.ForwardedAcks(readPosition(in), readMembers(in));
          case WireFormat.RECOVERY_REQUEST ->
              new ProgressBody.RecoveryRequest(
                  SwimCodec.readActor(in),
                  in.counter("contested versions"),
                  EpochCodec.readWithActors(in));
          default ->
              new ProgressBody.RecoveryReport(
                  SwimCodec.readActor(in), in.counter("contested versions"), readVersions(in));
        });
  }

  private static List<Position> readPositions(WireReader in) throws MalformedMessageException {
    int count = in.count(ProgressBody.POSITIONS_MAX, POSITION_BYTES_MIN, "positions");
    var positions = new ArrayList<Position>(count);
    for (int i = 0; i < count; i++) {
      positions.add(readPosition(in));
    }
    return positions;
  }

  private static Position readPosition(WireReader in) throws MalformedMessageException {
    ActorId actor = SwimCodec.readActor(in);
    long epoch = in.counter("epoch ID");
    long version = in.counter("version");
    if (version == 0) {
      throw new MalformedMessageException("position with version", version);
    }
    return new Position(actor, epoch, version);
  }

  private static List<ActorId> readMembers(WireReader in) throws MalformedMessageException {
    int count = in.count(ProgressBody.MEMBERS_MAX, ActorId.BYTES, "members");
    var members = new ArrayList<ActorId>(count);
    for (int i = 0; i < count; i++) {
      members.add(SwimCodec.readActor(in));
    }
    return members;
  }

  private static SortedMap<ActorId, Long> readVersions(WireReader in)
      throws MalformedMessageException {
    int count = in.count(WireFormat.ACTORS_PER_STATE_MAX, ActorId.BYTES + 1, "actors");
    var versions = new TreeMap<ActorId, Long>();
    for (int i = 0; i < count; i++) {
      versions.put(SwimCodec.readActor(in), in.counter("version"));
    }
    return versions;
  }
}
