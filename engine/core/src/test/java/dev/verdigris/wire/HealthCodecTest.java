package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class HealthCodecTest {
  private static final ActorId ONE = new ActorId(0, 1);
  private static final ActorId TWO = new ActorId(0, 2);
  private static final Identity SENDER =
      new Identity(
          ONE, NodeAddress.of(new byte[] {10, 0, 0, 1}, 8787), new Timestamp(3), ClusterId.DEFAULT);

  private static final String ONE_HEX = "00000000000000000000000000000001";
  private static final String TWO_HEX = "00000000000000000000000000000002";
  private static final String HEADER =
      "04" + ONE_HEX + "040a0000012253" + "0000000000000003" + "00" + TWO_HEX;

  /// The bodies and their encodings, as `docs/internals/wire.md` specifies them.
  static Stream<Arguments> bodies() {
    var entries =
        List.of(
            new Numbered(1, new HealthEntry.Presence(new Timestamp(3), true)),
            new Numbered(
                2, new HealthEntry.CheckResult("c", HealthEntry.CheckStatus.CRITICAL, 5, "no")),
            new Numbered(4, new HealthEntry.Unchecked("w", true)),
            new Numbered(5, new HealthEntry.Observation(TWO, "w", HealthEntry.Finding.LOST, 6)));
    return Stream.of(
        Arguments.of(
            new HealthPacket.Updates(
                List.of(new HealthPacket.Delta(new Head(ONE, 7, 9), 0, 5, entries)), ONE),
            String.join(
                "",
                "01" + ONE_HEX + "01",
                ONE_HEX + "0709" + "0005" + "04",
                "010a" + "01" + "0000000000000003" + "01",
                "0208" + "02" + "0163" + "02" + "0a" + "026e6f",
                "0404" + "03" + "0177" + "01",
                "0515" + "04" + TWO_HEX + "0177" + "03" + "0c")),
        Arguments.of(new HealthPacket.Digest(List.of(1, -1)), "02" + "02" + "01" + "ffffffff0f"),
        Arguments.of(
            new HealthPacket.Heads(ONE, TWO, List.of(new Head(TWO, 7, 9)), true),
            "03" + ONE_HEX + TWO_HEX + "01" + TWO_HEX + "0709" + "01"),
        Arguments.of(new HealthPacket.Ping(), "04"),
        Arguments.of(new HealthPacket.Pong(), "05"));
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void packetHasTheSpecifiedEncoding(HealthPacket.Body body, String hex) throws Exception {
    var packet = new HealthPacket(SENDER, TWO, body);

    assertThat(HexFormat.of().formatHex(HealthCodec.encode(packet))).isEqualTo(HEADER + hex);
    assertThat(HealthCodec.decode(HexFormat.of().parseHex(HEADER + hex))).isEqualTo(packet);
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void damagedPacketIsRejectedOnlyAsMalformed(HealthPacket.Body body) {
    byte[] whole = HealthCodec.encode(new HealthPacket(SENDER, TWO, body));
    for (int i = 0; i < whole.length; i++) {
      byte[] truncated = Arrays.copyOf(whole, i);
      assertThatThrownBy(() -> HealthCodec.decode(truncated))
          .isInstanceOf(MalformedMessageException.class);
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] flipped = whole.clone();
        flipped[i] ^= (byte) (1 << bit);
        try {
          HealthCodec.decode(flipped);
        } catch (MalformedMessageException _) {
          // Any other exception fails the test.
        }
      }
    }
  }

  static Stream<Arguments> entriesThatOlderRelaysKeep() {
    return Stream.of(
        Arguments.of(new HealthEntry.Maintenance("", true, 5, "why"), "_node_maintenance"),
        Arguments.of(new HealthEntry.Maintenance("w", false, 5, ""), "_service_maintenance:w"),
        Arguments.of(new HealthEntry.Registration("w", false, 0), "_deregistration\nw"),
        Arguments.of(new HealthEntry.Registration("w", true, Long.MIN_VALUE), "_deregistration\nw"),
        Arguments.of(new HealthEntry.Restart("w", 30_000), "_restart\nw"),
        Arguments.of(
            new HealthEntry.DeregistrationRequest(TWO, "w", -1, Long.MAX_VALUE),
            "_request\n" + TWO.toUuidString() + "w"));
  }

  @ParameterizedTest
  @MethodSource("entriesThatOlderRelaysKeep")
  void entryTravelsAsACheckResultWithAReservedId(HealthEntry entry, String id) throws Exception {
    byte[] encoded = HealthCodec.encode(packetOf(entry));

    assertThat(new String(encoded, StandardCharsets.ISO_8859_1))
        .contains("\2" + (char) id.length() + id);
    assertThat(encoded.length - HealthCodec.encode(packetOf()).length)
        .isLessThanOrEqualTo(entry.sizeBytes());
    assertThat(HealthCodec.decode(encoded)).isEqualTo(packetOf(entry));
  }

  @Test
  void failingFindingIsAWithdrawnOneWithAnExtraByte() throws Exception {
    HealthPacket packet =
        packetOf(new HealthEntry.Observation(TWO, "w", HealthEntry.Finding.FAILING, 6));
    byte[] encoded = HealthCodec.encode(packet);

    assertThat(HexFormat.of().formatHex(encoded)).endsWith("0177" + "00" + "0c" + "01");
    assertThat(HealthCodec.decode(encoded)).isEqualTo(packet);
  }

  private static HealthPacket packetOf(HealthEntry... entries) {
    var numbered = Stream.of(entries).map(each -> new Numbered(1, each)).toList();
    var delta = new HealthPacket.Delta(new Head(ONE, 7, 1), 0, 1, numbered);
    return new HealthPacket(SENDER, TWO, new HealthPacket.Updates(List.of(delta), null));
  }

  @Test
  void unknownBodyIsSkippedAndEarlierReleasesSkipTheWholePacket() throws Exception {
    byte[] packet = HexFormat.of().parseHex(HEADER + "7f");

    assertThat(HealthCodec.decode(packet)).isNull();
    assertThat(MessageCodec.decode(packet)).isInstanceOf(Decoded.Unknown.class);
  }
}
