package dev.verdigris.net.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;

/// Formats an IP address for people.
public final class IpText {
  private IpText() {}

  /// Returns the canonical form of RFC 5952, followed by the zone if the address has one.
  public static String of(InetAddress address) {
    String expanded = address.getHostAddress();
    int zone = expanded.indexOf('%');
    return NetUtil.toAddressString(address) + (zone < 0 ? "" : expanded.substring(zone));
  }
}
