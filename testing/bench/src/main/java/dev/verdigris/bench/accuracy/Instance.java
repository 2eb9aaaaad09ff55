package dev.verdigris.bench.accuracy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A host's HTTP server, which answers every request with 200. While it is stopped, the host
/// refuses connections to its port.
final class Instance {
  static final String SERVICE = "web";
  static final int PORT = 9000;

  private static final int READ_TIMEOUT_MILLIS = 2_000;
  private static final byte[] RESPONSE =
      "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
          .getBytes(StandardCharsets.US_ASCII);

  private final Namespace namespace;
  private volatile @Nullable ServerSocket listener;

  Instance(Namespace namespace) {
    this.namespace = namespace;
  }

  boolean isRunning() {
    return listener != null;
  }

  void start() throws IOException, InterruptedException {
    ServerSocket socket = namespace.call(() -> new ServerSocket(PORT));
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

  private static void accept(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> respond(client));
      } catch (IOException _) {
        // The instance has stopped, or the client has reset the connection.
      }
    }
  }

  private static void respond(Socket client) {
    try (client) {
      client.setSoTimeout(READ_TIMEOUT_MILLIS);
      var request = new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII);
      var lines = new BufferedReader(request);
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.isEmpty()) {
          client.getOutputStream().write(RESPONSE);
          return;
        }
      }
    } catch (IOException _) {
      // A peer's probe sends no request, and may be cut off by a fault.
    }
  }
}
