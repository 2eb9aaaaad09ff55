package dev.verdigris.cli;

import java.net.InetSocketAddress;

/// Formats a socket address in the syntax used by options and configuration files.
final class AddressText {
  private AddressText() {}

  static String of(InetSocketAddress address) {
    String ip = address.getAddress().getHostAddress();
    return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + address.getPort();
  }
}
