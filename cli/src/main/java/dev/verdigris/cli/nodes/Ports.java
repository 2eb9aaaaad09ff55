package dev.verdigris.cli.nodes;

import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The loopback ports of a node.
///
/// @param api the TCP port of the HTTP API
/// @param gossip the UDP port that the node listens on
/// @param source the UDP source port for outgoing connections; 0 for any
/// @param advertised the UDP port that peers connect to, which equals `gossip` unless there is a
///     proxy
/// @param dns the UDP and TCP port for DNS, if service discovery is enabled
/// @param consulApi the TCP port of the Consul API, if service discovery is enabled
public record Ports(int api, int gossip, int source, int advertised, int dns, int consulApi) {
  static final String HOST = "127.0.0.1";

  /// Means that no port has been selected yet.
  static final Ports ANY = new Ports(0, 0, 0, 0, 0, 0);

  private static final int DEFAULT_DNS = 8600;
  private static final int DEFAULT_CONSUL_API = 8500;

  /// Returns these ports for a node that has no proxy in front of it.
  Ports withoutProxy() {
    return new Ports(api, gossip, source, gossip, dns, consulApi);
  }

  /// Returns these ports without a fixed source port, which lets the node use several sockets. Use
  /// this when no proxy needs to identify the sender.
  Ports withAnySourcePort() {
    return new Ports(api, gossip, 0, advertised, dns, consulApi);
  }

  /// Returns these ports with the default ports of service discovery, increased by `offset`.
  Ports withDefaultDiscovery(int offset) {
    return new Ports(
        api, gossip, source, advertised, DEFAULT_DNS + offset, DEFAULT_CONSUL_API + offset);
  }

  /// Reserves ports for the given number of nodes until this process exits.
  public static List<Ports> reserve(int nodes) throws IOException {
    return reserve(Collections.nCopies(nodes, ANY));
  }

  /// Like [#reserve(int)], but reuses the ports in `previous` that are still free.
  static List<Ports> reserve(List<Ports> previous) throws IOException {
    var ports = new ArrayList<Ports>();
    for (Ports preferred : previous) {
      ports.add(
          new Ports(
              reserveOne(preferred.api()),
              reserveOne(preferred.gossip()),
              reserveOne(preferred.source()),
              reserveOne(preferred.advertised()),
              reserveOne(preferred.dns()),
              reserveOne(preferred.consulApi())));
    }
    return ports;
  }

  /// @param preferred the port to try first; 0 for no preference
  private static int reserveOne(int preferred) throws IOException {
    return preferred == 0
        ? ReservedPort.reserve().number()
        : ReservedPort.tryReserve(preferred).orElseGet(ReservedPort::reserve).number();
  }
}
