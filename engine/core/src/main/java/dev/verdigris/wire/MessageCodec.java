package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.SeqRange;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Message.Push;
import dev.verdigris.protocol.Message.Rumor;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes [Message]s: SWIM packets for datagrams, and pushes for unidirectional
/// streams.
public final class MessageCodec {
  private static final int CAPACITY_BYTES = 256;

  private static final int ACTORS_PER_PUSH_MAX =
      WireFormat.RUMORS_PER_PUSH_MAX + 2 * WireFormat.RUMOR_IDS_PER_PUSH_MAX;

  private static final int RUMOR_ID_BYTES_MIN = 4;

  private static final int RUMOR_WITH_HOPS = 1;
  private static final int RUMOR_WITH_SLICE = 2;
  private static final int RUMOR_WITH_SHARE = 3;
  private static final int FLAG_BATCH = 1;

  private MessageCodec() {}

  /// @throws IllegalArgumentException if the message exceeds a limit of [WireFormat]
  public static byte[] encode(Message message) {
    return switch (message) {
      case SwimPacket packet -> encodePacket(packet);
      case Push push -> encodePush(push);
      case Message.Progress progress -> ProgressCodec.encode(progress);
    };
  }

  /// @param frame one datagram, or one stream frame without the transport's prefix
  /// @throws MalformedMessageException if the frame is not valid in any version of the format
  public static Decoded<Message> decode(byte[] frame) throws MalformedMessageException {
    var in = new WireReader(frame);
    int kind = in.u8("kind");
    return switch (kind) {
      case WireFormat.SWIM_PACKET -> {
        checkFrameSize(frame, WireFormat.DATAGRAM_BYTES_MAX);
        var packet = SwimCodec.readPacket(in);
        yield new Decoded.Known<>(packet, in.skipped());
      }
      case WireFormat.PUSH -> {
        checkFrameSize(frame, WireFormat.PUSH_BYTES_MAX);
        var push = readPush(in);
        yield new Decoded.Known<>(push, in.skipped());
      }
      case WireFormat.ACK_REQUEST,
          WireFormat.ACK,
          WireFormat.INDIRECT_ACK_REQUEST,
          WireFormat.FORWARDED_ACKS,
          WireFormat.RECOVERY_REQUEST,
          WireFormat.RECOVERY_REPORT -> {
        checkFrameSize(frame, WireFormat.PUSH_BYTES_MAX);
        yield new Decoded.Known<>(ProgressCodec.read(kind, in), 0);
      }
      default -> new Decoded.Unknown<>(kind);
    };
  }

  /// Returns the exact number of bytes that an update adds to a packet.
  public static int sizeOf(MemberUpdate update) {
    return SwimCodec.sizeOf(update);
  }

  /// Returns the exact encoded size of a packet.
  public static int sizeOf(SwimPacket packet) {
    return SwimCodec.sizeOf(packet);
  }

  static void checkFrameSize(byte[] frame, int bytesMax) throws MalformedMessageException {
    if (frame.length > bytesMax) {
      throw new MalformedMessageException("frame size", frame.length);
    }
  }

  private static byte[] encodePacket(SwimPacket packet) {
    var out = new WireWriter(WireFormat.DATAGRAM_BYTES_MAX, WireFormat.DATAGRAM_BYTES_MAX);
    out.u8(WireFormat.SWIM_PACKET);
    SwimCodec.writePacket(out, packet);
    return out.toBytes();
  }

  private static byte[] encodePush(Push push) {
    // Most rumors come from the sender, so it is the implicit entry 0 of the actor table.
    var actors = new ActorTable(push.sender());
    var names = new NameTable();
    var rumors = new WireWriter(CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    rumors.count(push.rumors().size(), WireFormat.RUMORS_PER_PUSH_MAX, "rumors");
    long changes = 0;
    for (Rumor rumor : push.rumors()) {
      changes += rumor.changeset().changes().size();
      writeRumor(rumors, actors, names, rumor);
    }
    if (changes > WireFormat.CHANGES_PER_PUSH_MAX) {
      throw new IllegalArgumentException(
          "changes in one push exceed the limit of "
              + WireFormat.CHANGES_PER_PUSH_MAX
              + ": "
              + changes);
    }
    writeIds(rumors, actors, push.advertised());
    writeIds(rumors, actors, push.requested());
    if (push.isBatch() || !push.epochs().isEmpty()) {
      rumors.counter(0, "unused field");
      EpochCodec.write(rumors, actors, push.epochs());
    }
    if (push.isBatch()) {
      rumors.u8(FLAG_BATCH);
    }
    var out = new WireWriter(rumors.bufferedBytes() + CAPACITY_BYTES, WireFormat.PUSH_BYTES_MAX);
    out.u8(WireFormat.PUSH);
    SwimCodec.writeActor(out, push.sender());
    out.varint(push.cluster().packed());
    actors.write(out);
    names.write(out);
    out.append(rumors);
    return out.toBytes();
  }

  private static void writeRumor(WireWriter out, ActorTable actors, NameTable names, Rumor rumor) {
    out.u8(
        switch (rumor.instruction()) {
          case RelayInstruction.Hops _ -> RUMOR_WITH_HOPS;
          case RelayInstruction.Slice _ -> RUMOR_WITH_SLICE;
          case RelayInstruction.Share _ -> RUMOR_WITH_SHARE;
        });
    int section = out.beginSection();
    switch (rumor.instruction()) {
      case RelayInstruction.Hops(int hopsRemaining) -> out.counter(hopsRemaining, "remaining hops");
      case RelayInstruction.Slice(long first, long last, int siblings) -> {
        out.counter(first, "slice start");
        out.counter(last - first, "slice length");
        out.varint(siblings);
      }
      case RelayInstruction.Share(int part, int parts) -> {
        out.u8(part);
        out.u8(parts);
      }
    }
    out.varint(actors.numberOf(rumor.changeset().actor()));
    ChangesetCodec.writeFull(out, names, rumor.changeset());
    out.endSection(section);
  }

  private static void writeIds(WireWriter out, ActorTable actors, List<RumorId> ids) {
    out.count(ids.size(), WireFormat.RUMOR_IDS_PER_PUSH_MAX, "rumor IDs");
    for (RumorId id : ids) {
      long first = id.seqs().first().value();
      out.varint(actors.numberOf(id.actor()));
      out.counter(id.version().value(), "version");
      out.counter(first, "first sequence number");
      out.counter(id.seqs().last().value() - first, "sequence numbers");
    }
  }

  private static Push readPush(WireReader in) throws MalformedMessageException {
    ActorId sender = SwimCodec.readActor(in);
    ClusterId cluster = SwimCodec.readCluster(in);
    ActorId[] actors = ActorTable.read(in, ACTORS_PER_PUSH_MAX, sender);
    String[] names = NameTable.read(in);
    int count = in.count(WireFormat.RUMORS_PER_PUSH_MAX, 2, "rumors");
    var rumors = new ArrayList<Rumor>(count);
    long changes = 0;
    for (int i = 0; i < count; i++) {
      Rumor rumor = readRumor(in, actors, names);
      if (rumor == null) {
        in.countSkipped();
        continue;
      }
      changes += rumor.changeset().changes().size();
      rumors.add(rumor);
      if (changes > WireFormat.CHANGES_PER_PUSH_MAX) {
        throw new MalformedMessageException("number of changes in one push", changes);
      }
    }
    List<RumorId> advertised = readIds(in, actors);
    List<RumorId> requested = readIds(in, actors);
    if (in.remaining() > 0) {
      var _ = in.counter("unused field");
    }
    List<Epoch> epochs = in.remaining() > 0 ? EpochCodec.read(in, actors) : List.of();
    boolean isBatch = in.remaining() > 0 && (in.u8("flags") & FLAG_BATCH) != 0;
    return new Push(sender, cluster, rumors, advertised, requested, epochs, isBatch);
  }

  /// @return null if the rumor kind is unknown
  private static @Nullable Rumor readRumor(WireReader in, ActorId[] actors, String[] names)
      throws MalformedMessageException {
    int kind = in.u8("rumor kind");
    int outer = in.enterSection("rumor");
    RelayInstruction instruction =
        switch (kind) {
          case RUMOR_WITH_HOPS -> readHops(in);
          case RUMOR_WITH_SLICE -> readSlice(in);
          case RUMOR_WITH_SHARE -> readShare(in);
          default -> null;
        };
    Rumor rumor = null;
    if (instruction != null) {
      ActorId actor = ActorTable.readReference(in, actors);
      rumor = new Rumor(ChangesetCodec.readFull(in, names, actor), instruction);
    }
    in.leaveSection(outer);
    return rumor;
  }

  private static RelayInstruction readHops(WireReader in) throws MalformedMessageException {
    long hopsRemaining = in.counter("remaining hops");
    if (hopsRemaining > Integer.MAX_VALUE) {
      throw new MalformedMessageException("remaining hops", hopsRemaining);
    }
    return new RelayInstruction.Hops((int) hopsRemaining);
  }

  private static RelayInstruction readSlice(WireReader in) throws MalformedMessageException {
    long first = in.counter("slice start");
    long last = first + in.counter("slice length");
    long siblings = in.varint("siblings");
    if (last > RelayInstruction.Slice.POSITION_MAX
        || siblings < 0
        || siblings > RelayInstruction.Slice.SIBLINGS_MAX) {
      throw new MalformedMessageException(
          "invalid relay slice: last=" + last + " siblings=" + siblings);
    }
    return new RelayInstruction.Slice(first, last, (int) siblings);
  }

  private static RelayInstruction readShare(WireReader in) throws MalformedMessageException {
    int part = in.u8("part");
    int parts = in.u8("parts");
    if (part >= parts || parts > RelayInstruction.Slice.SIBLINGS_MAX) {
      throw new MalformedMessageException("invalid relay share: " + part + " of " + parts);
    }
    return new RelayInstruction.Share(part, parts);
  }

  private static List<RumorId> readIds(WireReader in, ActorId[] actors)
      throws MalformedMessageException {
    int count = in.count(WireFormat.RUMOR_IDS_PER_PUSH_MAX, RUMOR_ID_BYTES_MIN, "rumor IDs");
    var ids = new ArrayList<RumorId>(count);
    for (int i = 0; i < count; i++) {
      ActorId actor = ActorTable.readReference(in, actors);
      long version = in.counter("version");
      long first = in.counter("first sequence number");
      long last = first + in.counter("sequence numbers");
      if (version == 0 || last > WireFormat.COUNTER_MAX) {
        throw new MalformedMessageException("rumor ID with version", version);
      }
      ids.add(new RumorId(actor, new DbVersion(version), SeqRange.of(first, last)));
    }
    return ids;
  }
}
