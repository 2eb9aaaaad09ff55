package dev.verdigris.node.settings;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// An entry of `gossip.bootstrap`: `HOST[:PORT][@RESOLVER]`, where the resolver is `IP[:PORT]`.
///
/// @param host an IP address, a host name, or a service name whose SRV records supply the ports
///     @param resolver the DNS server to query; null for the system resolver
public record BootstrapPeer(String host, int port, @Nullable InetSocketAddress resolver) {
  private static final int DEFAULT_PORT = 4001;
  private static final int DNS_PORT = 53;

  /// @throws IllegalArgumentException if `text` is malformed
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

  /// Returns whether the host is a service name, `_NAME._PROTOCOL.DOMAIN` (RFC 2782).
  public boolean isService() {
    return host.startsWith("_");
  }

  private record HostAndPort(String host, int port) {
    /// An IPv6 address needs brackets only if a port follows it.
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
        throw new IllegalArgumentException("expected HOST[:PORT], got " + text);
      }
      return new HostAndPort(host, port);
    }

    /// Returns 0 if `text` is not an integer.
    private static int port(String text) {
      try {
        return Integer.parseInt(text);
      } catch (NumberFormatException _) {
        return 0;
      }
    }
  }
}
