package dev.verdigris.model;

import org.jspecify.annotations.Nullable;

/// The IP address and UDP port on which a node listens. This type performs no name resolution.
///
/// @param high the first eight bytes of the IPv6 address; zero for IPv4
/// @param low the last eight bytes; an IPv4 address is stored in its mapped form `::ffff:a.b.c.d`
/// @param port 0 to 65,535
public record NodeAddress(long high, long low, int port) implements Comparable<NodeAddress> {
  private static final long V4_PREFIX = 0xffff_0000_0000L;

  public NodeAddress {
    if (port < 0 || port > 0xffff) {
      throw new IllegalArgumentException("port " + port + " is outside 0..65535");
    }
  }

  /// @param ip 4 or 16 bytes in network order
  public static NodeAddress of(byte[] ip, int port) {
    return switch (ip.length) {
      case 4 -> new NodeAddress(0, V4_PREFIX | bytes(ip, 0, 4), port);
      case 16 -> new NodeAddress(bytes(ip, 0, 8), bytes(ip, 8, 8), port);
      default ->
          throw new IllegalArgumentException(
              "an IP address must be 4 or 16 bytes long, got " + ip.length);
    };
  }

  private static long bytes(byte[] from, int offset, int count) {
    long value = 0;
    for (int i = offset; i < offset + count; i++) {
      value = value << 8 | from[i] & 0xff;
    }
    return value;
  }

  public boolean isIpv4() {
    return high == 0 && low >>> 32 == V4_PREFIX >>> 32;
  }

  public boolean isLoopback() {
    return isIpv4() ? (low >>> 24 & 0xff) == 127 : high == 0 && low == 1;
  }

  /// Returns the 4 or 16 address bytes in network order.
  public byte[] ip() {
    var bytes = new byte[isIpv4() ? 4 : 16];
    for (int i = 0; i < bytes.length; i++) {
      int fromEnd = bytes.length - 1 - i;
      bytes[i] = (byte) (fromEnd < 8 ? low >>> 8 * fromEnd : high >>> 8 * (fromEnd - 8));
    }
    return bytes;
  }

  @Override
  public int compareTo(NodeAddress other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    int byIp = byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    return byIp != 0 ? byIp : Integer.compare(port, other.port);
  }

  /// Equivalent to the generated method; handwritten for speed, like [ActorId#equals].
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeAddress that
        && low == that.low
        && high == that.high
        && port == that.port;
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Long.hashCode(high) + Long.hashCode(low)) + port;
  }

  /// Returns `a.b.c.d:port` or `[ip]:port`.
  @Override
  public String toString() {
    return withPort(ipText());
  }

  /// Returns the same as [#toString], but with all eight groups of an IPv6 address. It is the name of a
  /// host that has no other.
  public String expandedText() {
    return withPort(expandedIpText());
  }

  private String withPort(String ip) {
    return (isIpv4() ? ip : "[" + ip + "]") + ":" + port;
  }

  /// Returns the IP address alone, in the canonical form of RFC 5952.
  public String ipText() {
    String text = expandedIpText();
    if (isIpv4()) {
      return text;
    }
    String padded = ":" + text + ":";
    for (int groups = 8; groups >= 2; groups--) { // the first of the longest runs of zeros
      int start = padded.indexOf(":0".repeat(groups) + ":");
      if (start >= 0) {
        return text.substring(0, Math.max(0, start - 1))
            + "::"
            + text.substring(Math.min(text.length(), start + 2 * groups));
      }
    }
    return text;
  }

  private String expandedIpText() {
    byte[] ip = ip();
    var text = new StringBuilder();
    if (ip.length == 4) {
      for (int i = 0; i < 4; i++) {
        text.append(i == 0 ? "" : ".").append(ip[i] & 0xff);
      }
      return text.toString();
    }
    for (int i = 0; i < 16; i += 2) {
      int group = (ip[i] & 0xff) << 8 | ip[i + 1] & 0xff;
      text.append(i == 0 ? "" : ":").append(Integer.toHexString(group));
    }
    return text.toString();
  }
}
