package dev.verdigris.config;

import dev.verdigris.net.tls.IpText;
import java.net.InetSocketAddress;

/// Formats a socket address in the syntax used by options and configuration files.
public final class AddressText {
  private AddressText() {}

  public static String of(InetSocketAddress address) {
    String ip = IpText.of(address.getAddress());
    return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + address.getPort();
  }
}
