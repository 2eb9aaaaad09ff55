package dev.verdigris.bench.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.json.JsonTrees;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Subscribes to a query like Corrosion's clients, and counts its rows. It reads only the start of
/// each line, so that it takes little CPU time from the node. Thread-safe.
final class RouteCounter implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final byte[] ROW = "{\"row\"".getBytes(US_ASCII);
  private static final byte[] INSERT = "{\"change\":[\"insert\"".getBytes(US_ASCII);
  private static final byte[] DELETE = "{\"change\":[\"delete\"".getBytes(US_ASCII);
  private static final byte[] END_OF_ROWS = "{\"eoq\"".getBytes(US_ASCII);
  private static final byte[] ERROR = "{\"error\"".getBytes(US_ASCII);

  private final Socket socket;
  private final InputStream in;

  // Guarded by this.
  private final byte[] line = new byte[200];
  private int lineLength;
  private long rows;
  private boolean hasAllRows;
  private @Nullable IOException failure;

  /// Returns when the node has accepted the query.
  RouteCounter(ProxyNode node, String query) throws IOException {
    socket = new Socket(Agent.LOOPBACK, node.agent().own());
    in = new BufferedInputStream(socket.getInputStream());
    String body = JsonTrees.toText(query);
    String request =
        "POST /v1/subscriptions HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
            + (node.token() == null ? "" : "Authorization: Bearer " + node.token() + "\r\n")
            + ("Content-Length: " + body.length() + "\r\n\r\n" + body);
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    String status = readLine();
    if (!status.contains(" 200 ")) {
      socket.close();
      throw new IOException("the node rejected a live query with " + status);
    }
    Thread.ofVirtual().start(this::follow);
  }

  private void follow() {
    try {
      while (!readLine().isEmpty()) {
        // Skip the headers.
      }
      for (int size = readChunkSize(); size > 0; size = readChunkSize()) {
        count(in.readNBytes(size));
        readLine();
      }
      throw new EOFException("the node ended a live query");
    } catch (IOException cause) {
      fail(cause);
    }
  }

  private int readChunkSize() throws IOException {
    return Integer.parseInt(readLine(), 16);
  }

  private String readLine() throws IOException {
    var text = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the node closed the connection of a live query");
      }
      text.append((char) next);
    }
    return text.toString().strip();
  }

  private synchronized void count(byte[] chunk) throws IOException {
    for (byte next : chunk) {
      if (next == '\n') {
        countLine();
        lineLength = 0;
      } else if (lineLength < line.length) {
        line[lineLength++] = next;
      }
    }
    notifyAll();
  }

  private void countLine() throws IOException {
    if (startsWith(ROW) || startsWith(INSERT)) {
      rows++;
    } else if (startsWith(DELETE)) {
      rows--;
    } else if (startsWith(END_OF_ROWS)) {
      hasAllRows = true;
    } else if (startsWith(ERROR)) {
      throw new IOException("a live query failed: " + new String(line, 0, lineLength, US_ASCII));
    }
  }

  private boolean startsWith(byte[] start) {
    return lineLength >= start.length
        && Arrays.equals(line, 0, start.length, start, 0, start.length);
  }

  private synchronized void fail(IOException cause) {
    failure = cause;
    notifyAll();
  }

  /// Waits until the result has exactly this many rows.
  synchronized void awaitRows(long expected) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!hasAllRows || rows != expected) {
      long remaining = deadline - System.nanoTime();
      if (failure != null || remaining <= 0) {
        throw new IOException("a live query has " + rows + " rows instead of " + expected, failure);
      }
      TimeUnit.NANOSECONDS.timedWait(this, remaining);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
