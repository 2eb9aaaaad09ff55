package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Change;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.SqlValue;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.swim.PacketSize;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundTripTest {
  private static final int SEEDS = 3_000;

  @Test
  void messagesRoundTrip() throws MalformedMessageException {
    for (long seed = 0; seed < SEEDS; seed++) {
      Message message = new RandomMessages(seed).message();
      byte[] bytes = MessageCodec.encode(message);
      assertThat(MessageCodec.decode(bytes))
          .as("seed %d", seed)
          .isEqualTo(new Decoded.Known<>(message, 0));
    }
  }

  @Test
  void syncMessagesRoundTrip() throws MalformedMessageException {
    for (long seed = 0; seed < SEEDS; seed++) {
      SyncMessage message = new RandomMessages(seed).syncMessage();
      byte[] bytes = SyncCodec.encode(message);
      assertThat(SyncCodec.decode(bytes))
          .as("seed %d", seed)
          .isEqualTo(new Decoded.Known<>(message, 0));
    }
  }

  @Test
  void storedChangesRoundTrip() throws MalformedMessageException {
    for (long seed = 0; seed < SEEDS; seed++) {
      List<Change> changes = new RandomMessages(seed).changes(3, 30);
      assertThat(ChangesetCodec.decode(ChangesetCodec.encode(changes)))
          .as("seed %d", seed)
          .isEqualTo(changes);
    }
  }

  @Test
  void computedPacketSizeMatchesEncoding() {
    for (long seed = 0; seed < SEEDS; seed++) {
      var packet = new RandomMessages(seed).swimPacket();
      var bare =
          new Message.SwimPacket(
              packet.sender(),
              packet.incarnation(),
              packet.to(),
              packet.toAddress(),
              packet.body(),
              List.of(),
              packet.localityUpdates(),
              packet.protocolVersion());
      int updates = packet.updates().stream().mapToInt(MessageCodec::sizeOf).sum();
      assertThat(MessageCodec.encode(packet))
          .as("seed %d", seed)
          .hasSize(MessageCodec.sizeOf(packet))
          .hasSize(MessageCodec.sizeOf(bare) + updates);
    }
  }

  /// SWIM fills packets using its own size bound, independently of the codec.
  @Test
  void encodedPacketIsWithinSwimSizeBound() {
    for (long seed = 0; seed < SEEDS; seed++) {
      var packet = new RandomMessages(seed).swimPacket();
      var updates =
          packet.updates().stream().filter(update -> update.incarnation() < 1L << 32).toList();
      var sent =
          new Message.SwimPacket(
              packet.sender(),
              (1L << 32) - 1,
              packet.to(),
              packet.toAddress(),
              packet.body(),
              updates,
              packet.localityUpdates());
      assertThat(MessageCodec.sizeOf(sent))
          .as("seed %d", seed)
          .isLessThanOrEqualTo(PacketSize.upperBound(sent));
    }
  }

  @Test
  void encodedChangesAreWithinSizeBound() {
    for (long seed = 0; seed < SEEDS; seed++) {
      List<Change> changes =
          new RandomMessages(seed)
              .changes(0, 30).stream().sorted(Comparator.comparing(Change::seq)).toList();
      var names = new NameTable();
      var rows = new WireWriter(64, WireFormat.CHANGES_BYTES_MAX);
      RowCodec.write(rows, names, changes, 0);
      int bound = 1 + changes.stream().mapToInt(ChangesetCodec::sizeOf).sum();
      assertThat(rows.size()).as("seed %d", seed).isLessThanOrEqualTo(bound);
    }
  }

  @Test
  void integersRoundTripInShortestForm() throws MalformedMessageException {
    for (int bit = 0; bit < Long.SIZE; bit++) {
      for (long delta = -2; delta <= 2; delta++) {
        for (long number : new long[] {(1L << bit) + delta, -(1L << bit) + delta}) {
          SqlValue value = SqlValue.of(number);
          var out = new WireWriter(16, 16);
          ValueCodec.write(out, value);
          assertThat(out.size()).isEqualTo(ValueCodec.sizeOf(value));
          assertThat(ValueCodec.read(new WireReader(out.toBytes()))).isEqualTo(value);
        }
      }
    }
  }

  @Test
  void varintsRoundTripWithComputedSize() throws MalformedMessageException {
    for (int bit = 0; bit < Long.SIZE; bit++) {
      for (long number : new long[] {(1L << bit) - 1, 1L << bit, -(1L << bit)}) {
        var out = new WireWriter(16, 16);
        out.varint(number);
        assertThat(out.size()).isEqualTo(WireWriter.sizeOf(number));
        assertThat(new WireReader(out.toBytes()).varint("n")).isEqualTo(number);
        var signed = new WireWriter(16, 16);
        signed.signed(number);
        assertThat(new WireReader(signed.toBytes()).signed("n")).isEqualTo(number);
      }
    }
  }
}
