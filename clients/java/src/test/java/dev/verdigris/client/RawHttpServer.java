package dev.verdigris.client;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;

/// A test server on a real socket that gives the test control over every byte. It runs the test's
/// handler in a new thread for each connection.
final class RawHttpServer implements AutoCloseable {
  /// The response body for a transaction that changed one row.
  static final String BODY = "{\"results\":[{\"rows_affected\":1}],\"time\":0.1,\"version\":1}";

  static final String RESPONSE =
      "HTTP/1.1 200 OK\r\ncontent-length: " + BODY.length() + "\r\n\r\n" + BODY;

  @FunctionalInterface
  interface Handler {
    void handle(ClientConnection client) throws Exception;
  }

  private final ServerSocket listener;
  private final List<Socket> open = new CopyOnWriteArrayList<>();
  private final Handler handler;

  /// The bodies of all requests, in order of arrival.
  final List<String> requests = new CopyOnWriteArrayList<>();

  RawHttpServer(Handler handler) throws IOException {
    this(ServerSocketFactory.getDefault(), handler);
  }

  RawHttpServer(ServerSocketFactory sockets, Handler handler) throws IOException {
    this.handler = handler;
    listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
  }

  /// Returns a server that responds to every request with [#RESPONSE] and keeps its connections
  /// open.
  static RawHttpServer alwaysSucceeding() throws IOException {
    return new RawHttpServer(client -> {
      while (client.readRequest()) {
        client.send(RESPONSE);
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + port());
  }

  /// Returns the number of connections accepted so far.
  int connections() {
    return open.size();
  }

  private void serve() {
    try {
      while (true) {
        Socket socket = listener.accept();
        open.add(socket);
        Thread.ofVirtual()
            .start(() -> {
              try (socket) {
                handler.handle(new ClientConnection(socket));
              } catch (Exception _) {
                // The client or the test closed the connection.
              }
            });
      }
    } catch (IOException _) {
      // The test closed the listener.
    }
  }

  /// The server side of one connection.
  final class ClientConnection {
    final Socket socket;
    private final InputStream in;

    private ClientConnection(Socket socket) throws IOException {
      this.socket = socket;
      in = new BufferedInputStream(socket.getInputStream());
    }

    /// Reads the next request, or returns false if the client closed the connection.
    boolean readRequest() throws IOException {
      int length = 0;
      String line = readLine();
      if (line.isEmpty()) {
        return false;
      }
      for (; !line.isEmpty(); line = readLine()) {
        if (line.toLowerCase(Locale.ROOT).startsWith("content-length: ")) {
          length = Integer.parseInt(line.substring(16));
        }
      }
      requests.add(new String(in.readNBytes(length), StandardCharsets.UTF_8));
      return true;
    }

    private String readLine() throws IOException {
      var line = new StringBuilder();
      for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
        line.append((char) c);
      }
      return line.toString().strip();
    }

    void send(String response) throws IOException {
      socket.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : open) {
      socket.close();
    }
  }
}
