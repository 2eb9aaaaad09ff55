package dev.verdigris.component.config;

import dev.verdigris.net.tls.IpText;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Resolves the host part of an address: an IP address, a network interface name or a host name.
public final class HostName {
  private static final Pattern NAME = Pattern.compile("[\\w][\\w.-]*");

  private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  private HostName() {}

  /// Returns the name that `hostname` prints. Only a system without the `/proc` file needs a name
  /// lookup, which can be slow.
  public static String local() throws IOException {
    return Files.exists(KERNEL_HOST_NAME)
        ? Files.readString(KERNEL_HOST_NAME).strip()
        : InetAddress.getLocalHost().getHostName();
  }

  /// Thrown when a name resolves to no address or to several. The message continues a sentence
  /// whose subject is the name.
  static final class ResolutionException extends Exception {
    private static final long serialVersionUID = 1;

    private ResolutionException(String message) {
      super(message);
    }
  }

  /// Returns the address to bind to or to advertise.
  ///
  /// @throws IllegalArgumentException if `name` is neither an IP address nor a syntactically valid
  ///     name
  static InetAddress resolve(String name) throws ResolutionException {
    try {
      return InetAddress.ofLiteral(name);
    } catch (IllegalArgumentException notAnAddress) {
      if (!NAME.matcher(name).matches()) {
        throw notAnAddress;
      }
      return selectSingle(addresses(name));
    }
  }

  /// Returns the addresses of an interface or host. An interface takes precedence over a host of
  /// the same name, because a third party cannot change its addresses.
  private static List<InetAddress> addresses(String name) {
    try {
      NetworkInterface networkInterface = NetworkInterface.getByName(name);
      return networkInterface == null
          ? List.of(InetAddress.getAllByName(name))
          : networkInterface.inetAddresses().filter(each -> !each.isLinkLocalAddress()).toList();
    } catch (SocketException | UnknownHostException _) {
      return List.of();
    }
  }

  /// Returns the only address in `found`. IPv4 is preferred if there are both families, because
  /// `localhost` often also resolves to `::1`.
  static InetAddress selectSingle(List<InetAddress> found) throws ResolutionException {
    List<InetAddress> ipv4 = found.stream().filter(Inet4Address.class::isInstance).toList();
    List<InetAddress> candidates = ipv4.isEmpty() ? found : ipv4;
    if (candidates.isEmpty()) {
      throw new ResolutionException(
          "is neither an interface with an address nor a resolvable host name");
    }
    if (candidates.size() > 1) {
      throw new ResolutionException(
          "has several addresses; specify one of "
              + candidates.stream().map(IpText::of).collect(Collectors.joining(", ")));
    }
    return candidates.getFirst();
  }
}
