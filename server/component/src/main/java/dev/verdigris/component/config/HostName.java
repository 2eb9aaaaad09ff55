package dev.verdigris.component.config;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What stands before the port of an address: an IP address, or the name of a network interface or
/// of a host that has one.
final class HostName {
  private static final Pattern NAME = Pattern.compile("[\\w][\\w.-]*");

  private HostName() {}

  /// A name without an address, or with several. The message is to follow the name.
  static final class Unclear extends Exception {
    private static final long serialVersionUID = 1;

    private Unclear(String message) {
      super(message);
    }
  }

  /// The address to listen at or to tell.
  ///
  /// @throws IllegalArgumentException if it is neither an address nor a name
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

  /// An interface wins over a host of the same name, which nobody else can change.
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

  /// Of one that has both, the IPv4 address is meant: `localhost` often has `::1` as well.
  static InetAddress theOne(List<InetAddress> found) throws Unclear {
    List<InetAddress> old = found.stream().filter(Inet4Address.class::isInstance).toList();
    List<InetAddress> meant = old.isEmpty() ? found : old;
    if (meant.isEmpty()) {
      throw new Unclear("is neither an interface with an address nor a host that can be looked up");
    }
    if (meant.size() > 1) {
      throw new Unclear(
          "has several, of which one must be named: "
              + meant.stream().map(InetAddress::getHostAddress).collect(Collectors.joining(", ")));
    }
    return meant.getFirst();
  }
}
