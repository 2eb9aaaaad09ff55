package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.EpochDigest;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncMessage;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Tests forward compatibility by writing the extensions that a later release may add without
/// changing the format version.
class NewerSenderTest {
  private static final int FUTURE_KIND = 99;
  private static final byte[] FUTURE_FIELDS = {1, 2, 3, -1, -1};

  private static byte[] frame(Consumer<WireWriter> fields) {
    var out = new WireWriter(64, WireFormat.SYNC_BYTES_MAX);
    fields.accept(out);
    return out.toBytes();
  }

  /// Writes a section with unknown fields after the known ones.
  private static void section(WireWriter out, Consumer<WireWriter> fields) {
    int section = out.beginSection();
    fields.accept(out);
    out.raw(FUTURE_FIELDS);
    out.endSection(section);
  }

  @Test
  void trailingFieldsAreSkipped() throws MalformedMessageException {
    for (long seed = 0; seed < 500; seed++) {
      var random = new RandomMessages(seed);
      Message message = withAllFields(random.message());
      assertThat(MessageCodec.decode(withFutureFields(MessageCodec.encode(message))))
          .as("seed %d", seed)
          .isEqualTo(new Decoded.Known<>(message, 0));
      SyncMessage sync = withAllFields(random.syncMessage());
      assertThat(SyncCodec.decode(withFutureFields(SyncCodec.encode(sync))))
          .as("seed %d", seed)
          .isEqualTo(new Decoded.Known<>(sync, 0));
    }
  }

  /// A later release writes all optional fields before it appends its own.
  private static Message withAllFields(Message message) {
    return switch (message) {
      case Message.Push push ->
          new Message.Push(
              push.sender(),
              push.cluster(),
              push.rumors(),
              push.advertised(),
              push.requested(),
              List.of(new Epoch(push.sender(), 1, 2, 3)),
              true);
      case Message.SwimPacket packet ->
          new Message.SwimPacket(
              packet.sender(),
              packet.incarnation(),
              packet.to(),
              packet.toAddress(),
              packet.body(),
              packet.updates(),
              packet.localityUpdates(),
              1);
      case Message.Progress _ -> message;
    };
  }

  private static SyncMessage withAllFields(SyncMessage message) {
    return message instanceof SyncMessage.Start start
        ? start.withEpochDigest(new EpochDigest(1, 2))
        : message;
  }

  private static byte[] withFutureFields(byte[] bytes) {
    byte[] longer = Arrays.copyOf(bytes, bytes.length + FUTURE_FIELDS.length);
    System.arraycopy(FUTURE_FIELDS, 0, longer, bytes.length, FUTURE_FIELDS.length);
    return longer;
  }

  @Test
  void unknownMessageKindIsNotMalformed() throws MalformedMessageException {
    byte[] later = {FUTURE_KIND, -1, -1, -1};
    assertThat(MessageCodec.decode(later)).isEqualTo(new Decoded.Unknown<>(FUTURE_KIND));
    assertThat(SyncCodec.decode(later)).isEqualTo(new Decoded.Unknown<>(FUTURE_KIND));
  }

  @Test
  void messageOnWrongChannelDecodesAsUnknown() throws MalformedMessageException {
    byte[] push = MessageCodec.encode(GoldenMessages.message("push/one-cell"));
    assertThat(SyncCodec.decode(push)).isEqualTo(new Decoded.Unknown<>(WireFormat.PUSH));
    byte[] done = SyncCodec.encode(new SyncMessage.RequestDone());
    assertThat(MessageCodec.decode(done))
        .isEqualTo(new Decoded.Unknown<>(WireFormat.SYNC_REQUEST_DONE));
  }

  @Test
  void skipsNewUpdateFieldsAndUnknownLiveness() throws MalformedMessageException {
    var known = new MemberUpdate(GoldenMessages.NODE_B, 4, Liveness.SUSPECT);
    byte[] frame =
        frame(out -> {
          writePacketThroughBody(
              out,
              body -> {
                body.u8(9);
                section(body, _ -> {});
              });
          out.varint(2);
          // An update with an unknown liveness value, then one that only has extra fields.
          section(
              out,
              update -> {
                update.raw(identityBytes());
                update.varint(3);
                update.u8(FUTURE_KIND);
              });
          section(
              out,
              update -> {
                update.raw(identityBytes());
                update.varint(4);
                update.u8(2);
                update.varint(0); // accusers
                update.varint(0); // zone
              });
          out.varint(0); // locality updates
        });
    var packet = known(frame);
    assertThat(packet.skipped()).isEqualTo(1);
    assertThat(((Message.SwimPacket) packet.message()).updates()).containsExactly(known);
  }

  @Test
  void packetWithUnknownBodyKeepsItsUpdates() throws MalformedMessageException {
    byte[] frame =
        frame(out -> {
          writePacketThroughBody(
              out,
              body -> {
                body.u8(FUTURE_KIND);
                section(body, _ -> {});
              });
          out.varint(1);
          SwimCodec.writeUpdate(out, new MemberUpdate(GoldenMessages.NODE_B, 1, Liveness.DOWN));
          out.varint(0); // locality updates
        });
    var packet = known(frame);
    assertThat(packet.skipped()).isEqualTo(1);
    assertThat((Message.SwimPacket) packet.message())
        .isEqualTo(
            new Message.SwimPacket(
                GoldenMessages.NODE_A,
                2,
                GoldenMessages.B,
                GoldenMessages.NODE_B.address(),
                new SwimBody.Gossip(),
                List.of(new MemberUpdate(GoldenMessages.NODE_B, 1, Liveness.DOWN))));
  }

  /// Writes the header of the golden packets, followed by the given body.
  private static void writePacketThroughBody(WireWriter out, Consumer<WireWriter> body) {
    byte[] ping = MessageCodec.encode(GoldenMessages.message("swim-packet/ping"));
    // Strips the ping's kind, length and probe number, and the two update counts.
    out.raw(Arrays.copyOf(ping, ping.length - 5));
    body.accept(out);
  }

  private static byte[] identityBytes() {
    var update = new WireWriter(64, 64);
    SwimCodec.writeUpdate(update, new MemberUpdate(GoldenMessages.NODE_B, 0, Liveness.ALIVE));
    // Strips the section length, incarnation, liveness and zone.
    return Arrays.copyOfRange(update.toBytes(), 1, update.size() - 3);
  }

  @Test
  void skipsNewRumorFieldsAndUnknownRumorKinds() throws MalformedMessageException {
    var push = (Message.Push) GoldenMessages.message("push/one-cell");
    var rumor = push.rumors().getFirst();

    var names = new NameTable();
    var rows = new WireWriter(64, 1_024);
    ChangesetCodec.writeFull(rows, names, rumor.changeset());
    byte[] frame =
        frame(out -> {
          out.u8(WireFormat.PUSH);
          SwimCodec.writeActor(out, push.sender());
          out.varint(0);
          out.varint(0);
          names.write(out);
          out.varint(2);
          out.u8(FUTURE_KIND);
          section(out, _ -> {});
          out.u8(1);
          section(
              out,
              fields -> {
                fields.varint(((RelayInstruction.Hops) rumor.instruction()).remaining());
                fields.varint(0);
                fields.append(rows);
                fields.u8(FUTURE_KIND); // a kind of context
              });
          out.varint(0); // advertised IDs
          out.varint(0); // requested IDs
        });
    assertThat(MessageCodec.decode(frame)).isEqualTo(new Decoded.Known<>(push, 1));
  }

  @Test
  void skipsNewNeedFieldsAndUnknownNeedKinds() throws MalformedMessageException {
    byte[] frame =
        frame(out -> {
          out.u8(WireFormat.SYNC_REQUEST);
          out.varint(1);
          SwimCodec.writeActor(out, GoldenMessages.A);
          out.varint(2);
          out.u8(FUTURE_KIND);
          section(out, _ -> {});
          out.u8(1);
          section(
              out,
              need -> {
                need.varint(0);
                need.varint(5);
                need.varint(1);
              });
        });
    assertThat(SyncCodec.decode(frame))
        .isEqualTo(
            new Decoded.Known<>(
                new SyncMessage.Request(
                    List.of(new Need.Whole(GoldenMessages.A, VersionRange.of(5, 6)))),
                1));
  }

  @Test
  void skipsNewActorVersionsFields() throws MalformedMessageException {
    byte[] frame =
        frame(out -> {
          out.u8(WireFormat.SYNC_STATE);
          out.fixed64(1);
          out.varint(1);
          SwimCodec.writeActor(out, GoldenMessages.A);
          section(out, actorVersions -> actorVersions.raw(new byte[] {0, 0, 0}));
        });
    var known = (Decoded.Known<SyncMessage>) SyncCodec.decode(frame);
    assertThat(((SyncMessage.State) known.message()).state().actors())
        .containsOnlyKeys(GoldenMessages.A)
        .containsValue(ActorVersions.EMPTY);
  }

  @Test
  void unknownChangesetKindMakesMessageUnknown() throws MalformedMessageException {
    byte[] frame =
        frame(out -> {
          out.u8(WireFormat.SYNC_CHANGES);
          SwimCodec.writeActor(out, GoldenMessages.A);
          out.varint(0);
          out.u8(FUTURE_KIND);
          section(out, _ -> {});
        });
    assertThat(SyncCodec.decode(frame)).isEqualTo(new Decoded.Unknown<>(WireFormat.SYNC_CHANGES));
  }

  @Test
  void unknownRejectionReasonDecodesAsBusy() throws MalformedMessageException {
    assertThat(SyncCodec.decode(new byte[] {WireFormat.SYNC_REJECTED, FUTURE_KIND}))
        .isEqualTo(new Decoded.Known<>(new SyncMessage.Rejected(SyncMessage.Reason.BUSY), 1));
  }

  private static Decoded.Known<Message> known(byte[] frame) throws MalformedMessageException {
    return (Decoded.Known<Message>) MessageCodec.decode(frame);
  }
}
