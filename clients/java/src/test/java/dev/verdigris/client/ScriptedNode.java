package dev.verdigris.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import javax.net.ServerSocketFactory;

/// A fake node on a real socket. It sends the next scripted response on each connection, and then
/// keeps, drops or closes the connection as the script specifies.
final class ScriptedNode implements AutoCloseable {
  private final ServerSocket listener;
  private final BlockingQueue<ScriptedResponse> script = new LinkedBlockingQueue<>();
  private final List<Socket> open = new CopyOnWriteArrayList<>();
  final List<String> requests = new CopyOnWriteArrayList<>();

  /// What happens after the last line of a response.
  private enum End {
    /// The connection stays open.
    KEEP_OPEN,
    /// The connection is closed without ending the response.
    DISCONNECT,
    /// The response ends normally.
    FINISH
  }

  private record ScriptedResponse(int status, List<String> headers, String text, End end) {}

  /// Answers the probes of a client with several nodes, which are not part of the script.
  private static final ScriptedResponse READY =
      new ScriptedResponse(200, List.of("connection: close"), "{\"ready\":true}", End.FINISH);

  private final Thread serverThread;

  ScriptedNode() throws IOException {
    this(ServerSocketFactory.getDefault());
  }

  ScriptedNode(ServerSocketFactory sockets) throws IOException {
    listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    serverThread = Thread.ofVirtual().start(this::serve);
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  ScriptedNode sendsAndStaysOpen(String text, String... headers) {
    return enqueue(200, text, End.KEEP_OPEN, headers);
  }

  ScriptedNode sendsThenDisconnects(String text, String... headers) {
    return enqueue(200, text, End.DISCONNECT, headers);
  }

  ScriptedNode sendsAndFinishes(String text, String... headers) {
    return enqueue(200, text, End.FINISH, headers);
  }

  ScriptedNode rejects(int status, String text) {
    return enqueue(status, text, End.FINISH);
  }

  private ScriptedNode enqueue(int status, String text, End end, String... headers) {
    script.add(new ScriptedResponse(status, List.of(headers), text, end));
    return this;
  }

  /// Appends `text` to every response whose connection is still open.
  void send(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    for (Socket socket : openConnections()) {
      chunk(socket.getOutputStream(), bytes, 0, bytes.length);
    }
  }

  /// Closes all connections abruptly.
  void disconnectAll() throws IOException {
    for (Socket socket : open) {
      socket.close();
    }
  }

  /// Returns the connections that the client has not closed.
  List<Socket> openConnections() throws IOException {
    var openConnections = new ArrayList<Socket>();
    for (Socket socket : open) {
      if (!socket.isClosed()) {
        socket.setSoTimeout(1);
        try {
          if (socket.getInputStream().read() < 0) {
            socket.close();
          }
        } catch (SocketTimeoutException timeout) {
          openConnections.add(socket);
        } catch (SocketException reset) {
          socket.close();
        }
      }
    }
    return openConnections;
  }

  private void serve() {
    try {
      while (true) {
        Socket socket = listener.accept();
        open.add(socket);
        String request = request(socket);
        ScriptedResponse response = READY;
        if (!request.startsWith("/v1/health/ready")) {
          requests.add(request);
          response = script.take();
        }
        try {
          writeResponse(socket, response);
        } catch (IOException _) {
          // The client closed the connection.
        }
      }
    } catch (IOException | InterruptedException _) {
      // The test closed the node.
    }
  }

  private static String request(Socket socket) throws IOException {
    var in =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    String target = in.readLine().split(" ")[1];
    int length = 0;
    for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
      if (line.startsWith("content-length: ")) {
        length = Integer.parseInt(line.substring(16));
      }
    }
    var body = new char[length];
    int read = 0;
    while (read < length) {
      read += in.read(body, read, length - read);
    }
    return target.replace("?heartbeat=10", "") + " " + new String(body);
  }

  private static void writeResponse(Socket socket, ScriptedResponse response) throws IOException {
    OutputStream out = socket.getOutputStream();
    var head =
        new ArrayList<>(
            List.of("HTTP/1.1 " + response.status() + " x", "transfer-encoding: chunked"));
    head.addAll(response.headers());
    out.write((String.join("\r\n", head) + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    byte[] text = response.text().getBytes(StandardCharsets.UTF_8);
    int half = text.length / 2; // splits events at an arbitrary byte
    chunk(out, text, 0, half);
    chunk(out, text, half, text.length);
    switch (response.end()) {
      case KEEP_OPEN -> {}
      case DISCONNECT -> socket.close();
      case FINISH -> {
        out.write("0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        socket.close();
      }
    }
  }

  private static void chunk(OutputStream out, byte[] text, int from, int to) throws IOException {
    if (to > from) {
      String size = Integer.toHexString(to - from) + "\r\n";
      out.write(size.getBytes(StandardCharsets.US_ASCII));
      out.write(text, from, to - from);
      out.write("\r\n".getBytes(StandardCharsets.US_ASCII));
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : open) {
      socket.close();
    }
    serverThread.interrupt();
    while (serverThread.isAlive()) { // the port is released only when the thread has ended
      LockSupport.parkNanos(100_000);
    }
  }
}
