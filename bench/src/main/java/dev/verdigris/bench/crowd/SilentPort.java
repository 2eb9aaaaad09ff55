package dev.verdigris.bench.crowd;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;

/// A TCP port on loopback that neither accepts nor refuses connections, like one of a dead host.
/// Linux drops the attempts while a listener's queue is full, which takes one more than its backlog.
final class SilentPort implements AutoCloseable {
  private final ServerSocket listener;
  private final Socket first;
  private final Socket second;

  /// @throws java.net.BindException if the port is in use
  SilentPort(int port) throws IOException {
    listener = new ServerSocket(port, 1, Crowd.LOOPBACK);
    first = new Socket(Crowd.LOOPBACK, port);
    second = new Socket(Crowd.LOOPBACK, port);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    first.close();
    second.close();
  }
}
