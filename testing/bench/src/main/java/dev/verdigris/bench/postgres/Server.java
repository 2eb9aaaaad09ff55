package dev.verdigris.bench.postgres;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/// What clients of PostgreSQL connect to.
interface Server extends AutoCloseable {
  /// Of all that is measured here.
  String HOST = "127.0.0.1";

  int port();

  String database();

  /// What it is, with its version.
  String name();

  @Override
  void close() throws IOException;

  /// A port that nobody has now.
  static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral(HOST))) {
      return socket.getLocalPort();
    }
  }
}
