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

/// Answers each connection with the next answer of its script, on a real socket, and breaks off
/// where the script says.
final class ScriptedNode implements AutoCloseable {
  private final ServerSocket listener;
  private final BlockingQueue<Answer> script = new LinkedBlockingQueue<>();
  private final List<Socket> open = new CopyOnWriteArrayList<>();
  final List<String> requests = new CopyOnWriteArrayList<>();

  /// What follows the last line.
  private enum End {
    /// Nothing: the connection stays open.
    HOLD,
    /// The connection breaks.
    CUT,
    /// The answer ends in order.
    FINISH
  }

  private record Answer(int status, List<String> headers, String text, End end) {}

  private final Thread serving;

  ScriptedNode() throws IOException {
    this(ServerSocketFactory.getDefault());
  }

  ScriptedNode(ServerSocketFactory sockets) throws IOException {
    listener = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
    serving = Thread.ofVirtual().start(this::serve);
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + listener.getLocalPort());
  }

  ScriptedNode holds(String text, String... headers) {
    return answers(200, text, End.HOLD, headers);
  }

  ScriptedNode cuts(String text, String... headers) {
    return answers(200, text, End.CUT, headers);
  }

  ScriptedNode finishes(String text, String... headers) {
    return answers(200, text, End.FINISH, headers);
  }

  ScriptedNode refuses(int status, String text) {
    return answers(status, text, End.FINISH);
  }

  private ScriptedNode answers(int status, String text, End end, String... headers) {
    script.add(new Answer(status, List.of(headers), text, end));
    return this;
  }

  /// Goes on with the answers that are held, wherever somebody still listens.
  void says(String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    for (Socket socket : listening()) {
      chunk(socket.getOutputStream(), bytes, 0, bytes.length);
    }
  }

  /// Breaks the connections that there are.
  void cutsAll() throws IOException {
    for (Socket socket : open) {
      socket.close();
    }
  }

  /// The connections that the client has not closed.
  List<Socket> listening() throws IOException {
    var listening = new ArrayList<Socket>();
    for (Socket socket : open) {
      if (!socket.isClosed()) {
        socket.setSoTimeout(1);
        try {
          if (socket.getInputStream().read() < 0) {
            socket.close();
          }
        } catch (SocketTimeoutException silence) {
          listening.add(socket);
        } catch (SocketException reset) {
          socket.close();
        }
      }
    }
    return listening;
  }

  private void serve() {
    try {
      while (true) {
        Socket socket = listener.accept();
        open.add(socket);
        requests.add(request(socket));
        Answer answer = script.take();
        try {
          answer(socket, answer);
        } catch (IOException _) {
          // The client has seen enough.
        }
      }
    } catch (IOException | InterruptedException _) {
      // The end of the test.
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

  private static void answer(Socket socket, Answer answer) throws IOException {
    OutputStream out = socket.getOutputStream();
    var head =
        new ArrayList<>(
            List.of("HTTP/1.1 " + answer.status() + " x", "transfer-encoding: chunked"));
    head.addAll(answer.headers());
    out.write((String.join("\r\n", head) + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    byte[] text = answer.text().getBytes(StandardCharsets.UTF_8);
    int half = text.length / 2; // events are cut anywhere
    chunk(out, text, 0, half);
    chunk(out, text, half, text.length);
    switch (answer.end()) {
      case HOLD -> {}
      case CUT -> socket.close();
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
    serving.interrupt();
    while (serving.isAlive()) { // the port is free only then
      LockSupport.parkNanos(100_000);
    }
  }
}
