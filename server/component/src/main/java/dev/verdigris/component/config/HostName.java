package dev.verdigris.component.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Resolves the host part of an address: an IP address, a network interface name or a host name.
final class HostName {
  private static final Pattern NAME = Pattern.compile("[\\w][\\w.-]*");

  private HostName() {}

  /// Thrown when a name resolves to no address or to several. The message continues a sentence
  /// whose subject is the name.
  static final class Unclear extends Exception {
    private static final long serialVersionUID = 1;

    private Unclear(String message) {
      super(message);
    }
  }

  /// Returns the address to bind to or to advertise.
  ///
  /// @throws IllegalArgumentException if `name` is neither an IP address nor a syntactically valid
  ///     name
  static InetAddress address(String name) throws Unclear {
    try {
      return InetAddress.ofLiteral(name);
    } catch (IllegalArgumentException notAnAddress) {
      if (!NAME.matcher(name).matches()) {
        throw notAnAddress;
      }
      return theOne(addresses(name));
    }
  }

  /// Returns the addresses of an interface or host. An interface takes precedence over a host of
  /// the same name, because a third party cannot change its addresses.
  private static List<InetAddress> addresses(String name) {
    try {
      NetworkInterface own = NetworkInterface.getByName(name);
      return own == null
          ? List.of(InetAddress.getAllByName(name))
          : own.inetAddresses().filter(each -> !each.isLinkLocalAddress()).toList();
    } catch (SocketException | UnknownHostException _) {
      return List.of();
    }
  }

  /// Returns the only address in `found`. IPv4 is preferred if there are both families, because
  /// `localhost` often also resolves to `::1`.
  static InetAddress theOne(List<InetAddress> found) throws Unclear {
    List<InetAddress> old = found.stream().filter(Inet4Address.class::isInstance).toList();
    List<InetAddress> meant = old.isEmpty() ? found : old;
    if (meant.isEmpty()) {
      throw new Unclear("is neither an interface with an address nor a resolvable host name");
    }
    if (meant.size() > 1) {
      throw new Unclear(
          "has several addresses; specify one of "
              + meant.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(", ")));
    }
    return meant.getFirst();
  }
}
