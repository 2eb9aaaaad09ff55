package dev.verdigris.templates;

import dev.verdigris.script.Value;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.regex.Pattern;

/// The template function `socket_address`. Its result is valid in any proxy's configuration, whatever
/// a row contains.
final class SocketAddresses {
  private static final int PORT_MAX = 65_535;
  private static final String BROADCAST = "255.255.255.255";

  /// Java would also accept `10.1`, brackets and zones. Programs disagree on whether `010` is octal.
  private static final Pattern LITERAL =
      Pattern.compile(
          "((0|[1-9]\\d{0,2})\\.){3}(0|[1-9]\\d{0,2})|[\\p{XDigit}]{0,4}:[\\p{XDigit}:.]{1,44}");

  private SocketAddresses() {}

  /// Returns `IP:PORT`, with an IPv6 address in brackets, or `()` if a client cannot connect there.
  static Value format(Value address, Value port) {
    if (!(address instanceof Value.Text(String text) && LITERAL.matcher(text).matches())
        || !(port instanceof Value.Int(long number) && number >= 1 && number <= PORT_MAX)) {
      return Value.Unit.UNIT;
    }
    InetAddress ip;
    try {
      ip = InetAddress.ofLiteral(text);
    } catch (IllegalArgumentException _) {
      return Value.Unit.UNIT;
    }
    String host = ip.getHostAddress();
    if (ip.isAnyLocalAddress() || ip.isMulticastAddress() || host.equals(BROADCAST)) {
      return Value.Unit.UNIT;
    }
    return new Value.Text((ip instanceof Inet6Address ? "[" + host + "]" : host) + ":" + number);
  }
}
