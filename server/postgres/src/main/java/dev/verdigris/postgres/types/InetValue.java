package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An IP address with a prefix length. SQLite stores it as text.
///
/// Sources: `network_send` in PostgreSQL's `src/backend/utils/adt/network.c`, and
/// `src/port/inet_net_ntop.c`.
///
/// @param address 4 or 16 bytes
record InetValue(byte[] address, int bits) {
  private static final int IPV4 = 2;
  private static final int IPV6 = 3;
  private static final int HEADER_BYTES = 4;
  private static final int GROUPS = 8;

  private static final Pattern IPV4_TEXT = Pattern.compile("(?:\\d{1,3}\\.){3}\\d{1,3}");
  private static final Pattern IPV6_TEXT = Pattern.compile("[0-9a-fA-F:]*:[0-9a-fA-F:.]*");
  private static final Pattern PARTS = Pattern.compile("([^/]*)(?:/(\\d{1,3}))?");

  private static final int MAC_BYTES = 6;

  /// @throws InvalidValueException if the text is not a valid address
  static InetValue parse(PgType type, String text) {
    Matcher parts = PARTS.matcher(text.strip());
    if (parts.matches()) {
      byte[] address = addressOf(parts.group(1));
      int bits = parts.group(2) == null ? 8 * address.length : Integer.parseInt(parts.group(2));
      if (address.length > 0 && bits <= 8 * address.length) {
        return new InetValue(address, bits);
      }
    }
    throw InvalidValueException.syntax(type, text);
  }

  /// Returns an empty array if the text is not an address literal. The text is never treated as a
  /// host name, which would cause a DNS lookup.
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
      // Java converts ::ffff:1.2.3.4 to an IPv4 address.
      return ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(bytes).array();
    } catch (IllegalArgumentException _) {
      return new byte[0];
    }
  }

  static InetValue read(PgType type, ByteBuffer in) {
    int length = in.remaining();
    if (length > HEADER_BYTES) {
      int family = in.get();
      int bits = in.get() & 0xff;
      in.get(); // the is-cidr flag, which the type makes redundant
      byte[] address = new byte[family == IPV4 ? 4 : 16];
      if ((family == IPV4 || family == IPV6)
          && in.get() == address.length
          && in.remaining() == address.length
          && bits <= 8 * address.length) {
        in.get(address);
        return new InetValue(address, bits);
      }
    }
    throw InvalidValueException.binary(type, length);
  }

  void write(MessageWriter out, PgType type) {
    out.int32(HEADER_BYTES + address.length)
        .int8(address.length == 4 ? IPV4 : IPV6)
        .int8(bits)
        .int8(type == PgType.CIDR ? 1 : 0)
        .int8(address.length)
        .put(address);
  }

  /// Formats the address. A `cidr` always includes the prefix length; an `inet` omits it for a
  /// single host.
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

  /// Compresses the longest run of zero groups. An embedded IPv4 address is shown in dotted
  /// notation.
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

  /// Parses a MAC address, with any grouping of its digits.
  static byte[] parseMac(String text) {
    String digits = text.strip().replaceAll("[:.-]", "");
    if (digits.length() != 2 * MAC_BYTES || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw InvalidValueException.syntax(PgType.MACADDR, text);
    }
    return HexFormat.of().parseHex(digits);
  }

  static String formatMac(byte[] bytes) {
    return HexFormat.ofDelimiter(":").formatHex(bytes);
  }
}
