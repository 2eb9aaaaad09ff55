package dev.verdigris.discovery.dns;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// The IP addresses that share their first bits with `address`.
public record Network(InetAddress address, int prefixLength) {
  /// Parses CIDR notation. Returns null if the text is invalid, or stands for all addresses.
  static @Nullable Network parse(String text) {
    String[] parts = text.split("/", 2);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    if (address == null || parts.length < 2 || !parts[1].matches("[1-9]\\d{0,2}")) {
      return null;
    }
    int length = Integer.parseInt(parts[1]);
    return length > address.getAddress().length * Byte.SIZE ? null : new Network(address, length);
  }

  /// Returns the shortest text of an address, such as `::1` (RFC 5952).
  public static String format(InetAddress address) {
    return NetUtil.toAddressString(address);
  }

  public boolean contains(InetAddress other) {
    byte[] own = address.getAddress();
    byte[] given = other.getAddress();
    return own.length == given.length
        && new BigInteger(1, own).xor(new BigInteger(1, given)).bitLength()
            <= own.length * Byte.SIZE - prefixLength;
  }

  @Override
  public String toString() {
    return format(address) + "/" + prefixLength;
  }
}
