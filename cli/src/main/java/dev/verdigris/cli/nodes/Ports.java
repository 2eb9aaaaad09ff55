package dev.verdigris.cli.nodes;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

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

  private static final int PORT_MIN = 10_000;

  /// Stay below the ephemeral port range, which starts at 32,768 on Linux and at 49,152 elsewhere.
  private static final int PORT_MAX = 32_767;

  private static final int ATTEMPTS_MAX = 100;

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

  /// Finds distinct free ports for the given number of nodes. The ports are not reserved, so
  /// another process may take one before its node starts or while it is down. To make that
  /// unlikely, they are outside the ephemeral range.
  public static List<Ports> free(int nodes) throws IOException {
    return free(Collections.nCopies(nodes, ANY));
  }

  /// Like [#free(int)], but reuses the ports in `previous` that are still free.
  static List<Ports> free(List<Ports> previous) throws IOException {
    InetAddress loopback = InetAddress.ofLiteral(HOST);
    Binding tcp = port -> new ServerSocket(port, 1, loopback);
    Binding udp = port -> new DatagramSocket(new InetSocketAddress(loopback, port));
    var sockets = new ArrayList<Closeable>();
    Binding both =
        port -> {
          sockets.add(tcp.bind(port));
          return udp.bind(port);
        };
    try {
      var ports = new ArrayList<Ports>();
      for (Ports preferredPorts : previous) {
        ports.add(
            new Ports(
                bindFreePort(sockets, preferredPorts.api(), tcp),
                bindFreePort(sockets, preferredPorts.gossip(), udp),
                bindFreePort(sockets, preferredPorts.source(), udp),
                bindFreePort(sockets, preferredPorts.advertised(), udp),
                bindFreePort(sockets, preferredPorts.dns(), both),
                bindFreePort(sockets, preferredPorts.consulApi(), tcp)));
      }
      return ports;
    } finally {
      for (Closeable socket : sockets) {
        socket.close();
      }
    }
  }

  @FunctionalInterface
  private interface Binding {
    Closeable bind(int port) throws IOException;
  }

  /// @param preferred the port to try first; 0 for no preference
  private static int bindFreePort(List<Closeable> sockets, int preferred, Binding binding)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port =
          preferred != 0 && attempt == 1
              ? preferred
              : ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX + 1);
      try {
        sockets.add(binding.bind(port));
        return port;
      } catch (BindException inUse) {
        if (attempt == ATTEMPTS_MAX) {
          throw inUse;
        }
      }
    }
  }
}
