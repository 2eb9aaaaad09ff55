package dev.verdigris.pki;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;

/// Closes a socket when a time has elapsed or this object is closed. Unlike a read timeout, it also
/// limits a peer that sends one byte at a time.
final class SocketDeadline implements AutoCloseable {
  private final Thread timer;

  SocketDeadline(Socket socket, Duration limit) {
    timer =
        Thread.startVirtualThread(() -> {
          try (socket) {
            Thread.sleep(limit);
          } catch (InterruptedException | IOException _) {
            // The exchange is over, and the socket is closed either way.
          }
        });
  }

  @Override
  public void close() {
    timer.interrupt();
  }
}
