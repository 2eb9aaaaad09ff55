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

/// The addresses of a node on loopback.
///
/// @param api TCP
/// @param gossip UDP
/// @param dialler UDP, from where it dials peers; 0 for any
/// @param dialled UDP, where peers dial: `gossip` if nothing stands between
public record Ports(int api, int gossip, int dialler, int dialled) {
  static final String HOST = "127.0.0.1";

  /// To be chosen.
  static final Ports ANY = new Ports(0, 0, 0, 0);

  private static final int PORT_MIN = 10_000;

  /// Linux gives out those from 32,768 on, others those from 49,152 on.
  private static final int PORT_MAX = 32_767;

  private static final int ATTEMPTS_MAX = 100;

  /// With nothing between the node and its peers.
  Ports dialledDirectly() {
    return new Ports(api, gossip, dialler, gossip);
  }

  /// Where nobody has to know who dials: more than one socket may do it then.
  Ports diallingFromAny() {
    return new Ports(api, gossip, 0, dialled);
  }

  /// Finds ports for as many nodes. They are free now and differ from each other, but nothing
  /// keeps them: somebody else may take one before its node does, or while its node is down. So
  /// they are none of those that systems give to every connection and to whoever asks for any.
  public static List<Ports> free(int nodes) throws IOException {
    return free(Collections.nCopies(nodes, ANY));
  }

  /// As [#free(int)], and keeps those of `former` that are still free.
  static List<Ports> free(List<Ports> former) throws IOException {
    InetAddress loopback = InetAddress.ofLiteral(HOST);
    Binding tcp = port -> new ServerSocket(port, 1, loopback);
    Binding udp = port -> new DatagramSocket(new InetSocketAddress(loopback, port));
    var held = new ArrayList<Closeable>();
    try {
      var ports = new ArrayList<Ports>();
      for (Ports before : former) {
        ports.add(
            new Ports(
                take(held, before.api(), tcp),
                take(held, before.gossip(), udp),
                take(held, before.dialler(), udp),
                take(held, before.dialled(), udp)));
      }
      return ports;
    } finally {
      for (Closeable socket : held) {
        socket.close();
      }
    }
  }

  @FunctionalInterface
  private interface Binding {
    Closeable at(int port) throws IOException;
  }

  /// @param wanted 0 if any will do
  private static int take(List<Closeable> held, int wanted, Binding binding) throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port =
          wanted != 0 && attempt == 1
              ? wanted
              : ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_MAX + 1);
      try {
        held.add(binding.at(port));
        return port;
      } catch (BindException taken) {
        if (attempt == ATTEMPTS_MAX) {
          throw taken;
        }
      }
    }
  }
}
