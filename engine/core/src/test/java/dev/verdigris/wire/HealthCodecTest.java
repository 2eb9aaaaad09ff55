package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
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
            new Numbered(5, new HealthEntry.Observation(TWO, "w", Finding.LOST, 6)));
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
                "0516" + "0912" + TWO_HEX + "0177" + "06" + "0c")),
        Arguments.of(new HealthPacket.Digest(List.of(1, -1)), "02" + "02" + "01" + "ffffffff0f"),
        Arguments.of(
            new HealthPacket.Heads(ONE, TWO, List.of(new Head(TWO, 7, 9)), true),
            "03" + ONE_HEX + TWO_HEX + "01" + TWO_HEX + "0709" + "01"),
        Arguments.of(new HealthPacket.Ping(), "04"),
        Arguments.of(new HealthPacket.Pong(), "05"),
        Arguments.of(
            new HealthPacket.Revalidate(List.of(new HealthPacket.Listed("w", 3))),
            "06" + "01" + "0177" + "0000000000000003"));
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

  static Stream<Arguments> entries() {
    String ofTwo = "12" + TWO_HEX + "0177";
    return Stream.of(
        Arguments.of(
            new HealthEntry.Maintenance("", true, 5, "why"),
            "05" + "00" + "01" + "0a" + text("why")),
        Arguments.of(
            new HealthEntry.Maintenance("w", false, 5, ""), "05" + "0177" + "00" + "0a" + "00"),
        Arguments.of(
            new HealthEntry.Registration("w", false, 0), "06" + "0177" + "00" + "0000000000000000"),
        Arguments.of(
            new HealthEntry.Registration("w", true, Long.MIN_VALUE),
            "06" + "0177" + "01" + "8000000000000000"),
        Arguments.of(new HealthEntry.Restart("w", 30_000), "07" + "0177" + "e0d403"),
        Arguments.of(
            new HealthEntry.DeregistrationRequest(TWO, "w", -1, 5),
            "08" + ofTwo + "ffffffffffffffff" + "0a"),
        observation(Finding.WITHDRAWN, "00"),
        observation(Finding.OPEN, "01"),
        observation(Finding.PASSING, "02"),
        observation(Finding.FAILING, "03"),
        observation(Finding.EXPIRED, "04"),
        observation(Finding.UNREACHABLE, "05"),
        observation(Finding.LOST, "06"),
        Arguments.of(new HealthEntry.BrokenLink(), "0a00"),
        Arguments.of(new HealthEntry.HostInfo("w", true), "0b00017701"),
        Arguments.of(new HealthEntry.Unknown(200, "w\u00ff", "\0\u0080"), "c80277ff0080"));
  }

  private static Arguments observation(Finding finding, String number) {
    return Arguments.of(
        new HealthEntry.Observation(TWO, "w", finding, 6),
        "09" + "12" + TWO_HEX + "0177" + number + "0c");
  }

  private static String text(String ascii) {
    return HexFormat.of().toHexDigits((byte) ascii.length())
        + HexFormat.of().formatHex(ascii.getBytes(StandardCharsets.US_ASCII));
  }

  @ParameterizedTest
  @MethodSource("entries")
  void entryHasAKindOfItsOwn(HealthEntry entry, String hex) throws Exception {
    var out = new WireWriter(64, WireFormat.DATAGRAM_BYTES_MAX);
    HealthEntryCodec.write(out, entry);

    assertThat(HexFormat.of().formatHex(out.toBytes())).isEqualTo(hex);
    assertThat(HealthCodec.encode(packetOf(entry))).isEqualTo(datagramOf(hex));
    assertThat(HealthCodec.decode(datagramOf(hex))).isEqualTo(packetOf(entry));
  }

  static Stream<HealthEntry> largestEntries() {
    String id = "w".repeat(HealthEntry.ID_BYTES_MAX);
    String half = "w".repeat(HealthEntry.ID_BYTES_MAX / 2);
    return Stream.of(
        new HealthEntry.Maintenance(half, true, Long.MIN_VALUE, half),
        new HealthEntry.Registration(id, true, -1),
        new HealthEntry.Restart(id, Long.MIN_VALUE),
        new HealthEntry.DeregistrationRequest(TWO, id, -1, Long.MIN_VALUE),
        new HealthEntry.Observation(TWO, id, Finding.LOST, Long.MIN_VALUE));
  }

  @ParameterizedTest
  @MethodSource("largestEntries")
  void sizeOfAnEntryCoversItsEncodingWithTheLargestSequenceNumber(HealthEntry entry) {
    var out = new WireWriter(64, WireFormat.DATAGRAM_BYTES_MAX);
    out.counter(WireFormat.COUNTER_MAX, "sequence number");
    int section = out.beginSection();
    HealthEntryCodec.write(out, entry);
    out.endSection(section);

    assertThat(out.toBytes().length).isLessThanOrEqualTo(entry.sizeBytes());
  }

  @Test
  void unknownEntryWithoutASubjectOrAboveTheSizeLimitIsMalformed() {
    for (String hex :
        List.of("c8", "c80277", "c800" + "00".repeat(HealthEntry.Unknown.BYTES_MAX))) {
      assertThatThrownBy(() -> HealthCodec.decode(datagramOf(hex)))
          .isInstanceOf(MalformedMessageException.class);
    }
  }

  @Test
  void idThatIsNotUtf8IsMalformed() {
    byte[] encoded = HealthCodec.encode(packetOf(new HealthEntry.Unchecked("w", true)));
    encoded[encoded.length - 2] = (byte) 0xaf;

    assertThatThrownBy(() -> HealthCodec.decode(encoded))
        .isInstanceOf(MalformedMessageException.class)
        .hasMessageContaining("invalid UTF-8");
  }

  @Test
  void instanceIdAboveTheLimitIsMalformed() {
    var out = new WireWriter(64, WireFormat.DATAGRAM_BYTES_MAX);
    HealthEntryCodec.write(
        out, new HealthEntry.Restart("w".repeat(HealthEntry.ID_BYTES_MAX + 1), 0));

    assertThatThrownBy(
            () -> HealthCodec.decode(datagramOf(HexFormat.of().formatHex(out.toBytes()))))
        .isInstanceOf(MalformedMessageException.class);
  }

  /// Returns the encoding of [#packetOf] one entry.
  private static byte[] datagramOf(String entryHex) {
    var out = new WireWriter(64, WireFormat.DATAGRAM_BYTES_MAX);
    out.raw(HexFormat.of().parseHex(HEADER + "01" + "00".repeat(16) + "01"));
    out.raw(HexFormat.of().parseHex(ONE_HEX + "0701" + "0001" + "01" + "01"));
    out.lengthAndBytes(HexFormat.of().parseHex(entryHex), WireFormat.DATAGRAM_BYTES_MAX, "entry");
    return out.toBytes();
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
