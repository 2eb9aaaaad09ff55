package dev.verdigris.bench.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/// A server that accepts PostgreSQL clients.
interface Server extends AutoCloseable {
  /// The address of every server in these benchmarks.
  String HOST = "127.0.0.1";

  int port();

  String database();

  @Override
  void close() throws IOException;

  /// Returns a currently unused port.
  static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral(HOST))) {
      return socket.getLocalPort();
    }
  }
}
