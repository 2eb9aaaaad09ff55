package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.Outgoing;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An address of IP, and how many of its bits are the network's. SQLite holds it as text.
///
/// Sources: `network_send` in `src/backend/utils/adt/network.c` and `src/port/inet_net_ntop.c` of
/// PostgreSQL.
///
/// @param address 4 bytes or 16
record Network(byte[] address, int bits) {
  private static final int IPV4 = 2;
  private static final int IPV6 = 3;
  private static final int HEADER_BYTES = 4;
  private static final int GROUPS = 8;

  private static final Pattern IPV4_TEXT = Pattern.compile("(?:\\d{1,3}\\.){3}\\d{1,3}");
  private static final Pattern IPV6_TEXT = Pattern.compile("[0-9a-fA-F:]*:[0-9a-fA-F:.]*");
  private static final Pattern PARTS = Pattern.compile("([^/]*)(?:/(\\d{1,3}))?");

  private static final int CARD_BYTES = 6;

  /// @throws BadValue if it is none
  static Network parse(PgType type, String text) {
    Matcher parts = PARTS.matcher(text.strip());
    if (parts.matches()) {
      byte[] address = addressOf(parts.group(1));
      int bits = parts.group(2) == null ? 8 * address.length : Integer.parseInt(parts.group(2));
      if (address.length > 0 && bits <= 8 * address.length) {
        return new Network(address, bits);
      }
    }
    throw BadValue.syntax(type, text);
  }

  /// No bytes if it is no address. It is never taken for a name, which would be looked up.
  private static byte[] addressOf(String literal) {
    boolean isIpv6 = IPV6_TEXT.matcher(literal).matches();
    if (!isIpv6 && !IPV4_TEXT.matcher(literal).matches()) {
      return new byte[0];
    }
    try {
      byte[] bytes = InetAddress.ofLiteral(literal).getAddress();
      if (!isIpv6 || bytes.length == 16) {
        return bytes;
      }
      // Java takes ::ffff:1.2.3.4 for version 4.
      return ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(bytes).array();
    } catch (IllegalArgumentException _) {
      return new byte[0];
    }
  }

  static Network read(PgType type, ByteBuffer in) {
    int length = in.remaining();
    if (length > HEADER_BYTES) {
      int family = in.get();
      int bits = in.get() & 0xff;
      in.get(); // whether it is a network, which the type says
      byte[] address = new byte[family == IPV4 ? 4 : 16];
      if ((family == IPV4 || family == IPV6)
          && in.get() == address.length
          && in.remaining() == address.length
          && bits <= 8 * address.length) {
        in.get(address);
        return new Network(address, bits);
      }
    }
    throw BadValue.binary(type, length);
  }

  void write(Outgoing out, PgType type) {
    out.int32(HEADER_BYTES + address.length)
        .int8(address.length == 4 ? IPV4 : IPV6)
        .int8(bits)
        .int8(type == PgType.CIDR ? 1 : 0)
        .int8(address.length)
        .put(address);
  }

  /// A network always with its bits, an address only if they are not all.
  String text(PgType type) {
    String text = address.length == 4 ? ipv4(0) : ipv6();
    return type == PgType.CIDR || bits < 8 * address.length ? text + '/' + bits : text;
  }

  private String ipv4(int from) {
    var text = new StringBuilder();
    for (int i = from; i < from + 4; i++) {
      text.append(i == from ? "" : ".").append(address[i] & 0xff);
    }
    return text.toString();
  }

  /// The longest run of zeros is left out; behind it an address of version 4 may show.
  private String ipv6() {
    int[] groups = new int[GROUPS];
    int from = 0;
    int length = 0;
    for (int i = GROUPS - 1, run = 0; i >= 0; i--) {
      groups[i] = (address[2 * i] & 0xff) << 8 | address[2 * i + 1] & 0xff;
      run = groups[i] == 0 ? run + 1 : 0;
      if (run >= length) {
        from = i;
        length = run;
      }
    }
    if (length < 2) {
      return joined(groups, 0, GROUPS);
    }
    if (from == 0 && length == 6) {
      return "::" + ipv4(12);
    }
    if (from == 0 && length == 5 && groups[5] == 0xffff) {
      return "::ffff:" + ipv4(12);
    }
    return joined(groups, 0, from) + "::" + joined(groups, from + length, GROUPS);
  }

  private static String joined(int[] groups, int from, int to) {
    var text = new StringBuilder();
    for (int i = from; i < to; i++) {
      text.append(i == from ? "" : ":").append(Integer.toHexString(groups[i]));
    }
    return text.toString();
  }

  /// The address of a network card, however its digits are parted.
  static byte[] cardBytes(String text) {
    String digits = text.strip().replaceAll("[:.-]", "");
    if (digits.length() != 2 * CARD_BYTES || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw BadValue.syntax(PgType.MACADDR, text);
    }
    return HexFormat.of().parseHex(digits);
  }

  static String card(byte[] bytes) {
    return HexFormat.ofDelimiter(":").formatHex(bytes);
  }
}
