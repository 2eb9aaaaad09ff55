package dev.verdigris.config;

import java.net.InetSocketAddress;

/// Formats a socket address in the syntax used by options and configuration files.
public final class AddressText {
  private AddressText() {}

  public static String of(InetSocketAddress address) {
    String ip = address.getAddress().getHostAddress();
    return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + address.getPort();
  }
}
