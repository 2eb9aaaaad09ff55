package dev.verdigris.node.settings;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// A peer as `gossip.bootstrap` names it: `HOST[:PORT][@RESOLVER]`, with the resolver as
/// `IP[:PORT]`.
///
/// @param host an IP address, a name, or a service (SRV record), which has its own ports
/// @param resolver whom to ask for the host's addresses; null for the system's resolver
public record BootstrapPeer(String host, int port, @Nullable InetSocketAddress resolver) {
  private static final int DEFAULT_PORT = 4001;
  private static final int DNS_PORT = 53;

  /// @throws IllegalArgumentException if it is none
  public static BootstrapPeer parse(String text) {
    int at = text.lastIndexOf('@');
    HostAndPort peer = HostAndPort.parse(at < 0 ? text : text.substring(0, at), DEFAULT_PORT);
    if (at < 0) {
      return new BootstrapPeer(peer.host(), peer.port(), null);
    }
    HostAndPort resolver = HostAndPort.parse(text.substring(at + 1), DNS_PORT);
    return new BootstrapPeer(
        peer.host(),
        peer.port(),
        new InetSocketAddress(InetAddress.ofLiteral(resolver.host()), resolver.port()));
  }

  /// Whether it is a service, `_NAME._PROTOCOL.DOMAIN` (RFC 2782).
  public boolean isService() {
    return host.startsWith("_");
  }

  private record HostAndPort(String host, int port) {
    /// IPv6 in brackets, which may be left out where there is no port.
    static HostAndPort parse(String text, int defaultPort) {
      int colon = text.lastIndexOf(':');
      boolean bareIpv6 = colon != text.indexOf(':') && !text.startsWith("[");
      boolean hasPort = colon >= 0 && !bareIpv6 && colon > text.indexOf(']');
      String host = hasPort ? text.substring(0, colon) : text;
      if (host.startsWith("[") && host.endsWith("]")) {
        host = host.substring(1, host.length() - 1);
      }
      int port = hasPort ? port(text.substring(colon + 1)) : defaultPort;
      if (host.isEmpty() || port < 1 || port > 0xffff) {
        throw new IllegalArgumentException("not HOST[:PORT]: " + text);
      }
      return new HostAndPort(host, port);
    }

    /// 0 if it is none.
    private static int port(String text) {
      try {
        return Integer.parseInt(text);
      } catch (NumberFormatException _) {
        return 0;
      }
    }
  }
}
