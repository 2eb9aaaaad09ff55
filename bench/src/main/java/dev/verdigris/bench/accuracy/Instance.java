package dev.verdigris.bench.accuracy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A host's HTTP server, which answers every request with the same status. While it is stopped, the
/// host refuses connections to its port. Thread-safe.
final class Instance {
  static final String SERVICE = "web";
  static final int PORT = 9000;

  enum Status {
    OK("200 OK"),
    UNAVAILABLE("503 Service Unavailable"),
    /// The response of another application, which does not know the check's path.
    NOT_FOUND("404 Not Found");

    private final String line;

    Status(String line) {
      this.line = line;
    }
  }

  private static final int READ_TIMEOUT_MILLIS = 2_000;

  /// As in nginx, Node.js and Redis. With a full queue, a hung instance would look like a dead one.
  private static final int BACKLOG = 511;

  private final Namespace namespace;
  private final int port;
  private volatile @Nullable ServerSocket listener;
  private volatile Status status = Status.OK;
  private boolean isHung;

  Instance(Namespace namespace, int port) {
    this.namespace = namespace;
    this.port = port;
  }

  /// Returns whether a request that reaches the host succeeds.
  synchronized boolean works() {
    return listener != null && status == Status.OK && !isHung;
  }

  void respondWith(Status newStatus) {
    status = newStatus;
  }

  /// Acts like a stopped process until [#resume]: the kernel completes connections and queues them,
  /// and the instance neither reads nor closes them.
  synchronized void hang() {
    isHung = true;
  }

  synchronized void resume() {
    isHung = false;
    notifyAll();
  }

  void start() throws IOException, InterruptedException {
    ServerSocket socket = namespace.call(() -> new ServerSocket(port, BACKLOG));
    listener = socket;
    Thread.ofPlatform().daemon().start(() -> accept(socket));
  }

  void stop() throws IOException {
    ServerSocket socket = listener;
    listener = null;
    if (socket != null) {
      socket.close();
    }
  }

  private void accept(ServerSocket socket) {
    while (!socket.isClosed()) {
      try {
        Socket client = socket.accept();
        waitWhileHung();
        Thread.startVirtualThread(() -> respond(client));
      } catch (IOException _) {
        // The instance has stopped, or the client has reset the connection.
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private synchronized void waitWhileHung() throws InterruptedException {
    while (isHung) {
      wait();
    }
  }

  private void respond(Socket client) {
    try (client) {
      client.setSoTimeout(READ_TIMEOUT_MILLIS);
      var request = new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII);
      var lines = new BufferedReader(request);
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.isEmpty()) {
          String response =
              "HTTP/1.1 " + status.line + "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
          client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
          return;
        }
      }
    } catch (IOException _) {
      // A peer's probe sends no request, and may be cut off by a fault.
    }
  }
}
