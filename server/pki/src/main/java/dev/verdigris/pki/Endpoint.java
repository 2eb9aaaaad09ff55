package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The address of a node, as its peers know it.
///
/// @param host an IP address without brackets, or a DNS name
public record Endpoint(String host, int port) {
  public static final int DEFAULT_PORT = 8787;

  static final Pattern DNS_NAME =
      Pattern.compile("(?=.{1,253}$)\\w[\\w-]{0,62}(?:\\.\\w[\\w-]{0,62})*");
  private static final Pattern SYNTAX = Pattern.compile("(?:\\[([^]]+)]|([^:]+))(?::(\\d{1,5}))?");

  /// @throws IllegalArgumentException if peers could not connect to such an address
  public Endpoint {
    if (!isValidHost(host) || port < 1 || port > 0xffff) {
      throw new IllegalArgumentException(
          "expected one IP address or DNS name, and optionally a port, such as 10.0.0.7:8787");
    }
    host = literal(host).map(InetAddress::getHostAddress).orElse(host);
  }

  private static boolean isValidHost(String host) {
    return literal(host)
        .map(ip -> !ip.isAnyLocalAddress() && !ip.isMulticastAddress() && !host.contains("%"))
        .orElseGet(() -> DNS_NAME.matcher(host).matches());
  }

  /// Parses `HOST[:PORT]`. An IPv6 address needs brackets only if a port follows.
  ///
  /// @throws IllegalArgumentException if `text` is malformed
  public static Endpoint parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      return new Endpoint(text, DEFAULT_PORT);
    }
    return new Endpoint(
        parts.group(1) == null ? parts.group(2) : parts.group(1),
        parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3)));
  }

  /// Returns the names for a node's certificate: this host, and loopback for local clients.
  CertificateNames certificateNames() {
    var addresses = new LinkedHashSet<InetAddress>();
    var names = new LinkedHashSet<String>();
    literal(host).ifPresentOrElse(addresses::add, () -> names.add(host));
    addresses.add(InetAddress.ofLiteral("127.0.0.1"));
    addresses.add(InetAddress.ofLiteral("::1"));
    names.add("localhost");
    return new CertificateNames(List.copyOf(addresses), List.copyOf(names));
  }

  /// Returns the endpoint whose [#certificateNames] are `names`.
  static Endpoint of(CertificateNames names, int port) {
    return new Endpoint(
        names.dnsNames().size() > 1
            ? names.dnsNames().getFirst()
            : names.addresses().getFirst().getHostAddress(),
        port);
  }

  static Endpoint of(InetAddress address, int port) {
    return new Endpoint(address.getHostAddress().replaceFirst("%.*", ""), port);
  }

  /// Returns an endpoint for each address of the host, or none if its name does not resolve.
  List<Endpoint> resolve() {
    try {
      return Stream.of(InetAddress.getAllByName(host)).map(each -> of(each, port)).toList();
    } catch (UnknownHostException | IllegalArgumentException _) {
      return List.of();
    }
  }

  private static Optional<InetAddress> literal(String host) {
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /// Returns whether the host is this IP address, and not a DNS name.
  public boolean isAt(InetAddress address) {
    return literal(host).filter(address::equals).isPresent();
  }
}
