package dev.verdigris.bench.cluster;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection to one node, with a thread that reads its responses. It carries one request at a
/// time, using one system call to send it and one to read the response. It retries on HTTP 503, as
/// any client should.
final class ApiConnection implements AutoCloseable {
  private static final int OK = 200;
  private static final int BUSY = 503;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(5);
  private static final int TRIES_MAX = 1_000;
  private static final String LENGTH = "content-length:";

  private final Socket socket;
  private final InputStream responses;
  private final Consumer<ApiConnection> whenIdle;
  private @Nullable PendingRequest pending;
  private boolean closed;

  private record PendingRequest(byte[] request, CompletableFuture<Void> committed) {}

  private record Response(int status, byte[] body) {}

  /// Opens the connection.
  ///
  /// @param whenIdle called after each response, when the connection can accept another request
  ApiConnection(URI node, Consumer<ApiConnection> whenIdle) throws IOException {
    this.whenIdle = whenIdle;
    socket = new Socket(InetAddress.ofLiteral(node.getHost()), node.getPort());
    socket.setTcpNoDelay(true);
    responses = new BufferedInputStream(socket.getInputStream());
    Thread.ofPlatform().daemon().name("response-reader").start(this::readResponses);
  }

  /// Sends a request, or returns false if the node has closed the connection. The connection must
  /// be idle.
  boolean send(byte[] request, CompletableFuture<Void> committed) throws IOException {
    synchronized (this) {
      if (closed) {
        return false;
      }
      pending = new PendingRequest(request, committed);
    }
    socket.getOutputStream().write(request);
    return true;
  }

  private void readResponses() {
    try (socket) {
      int tries = 0;
      while (true) {
        Response response = readResponse();
        PendingRequest now = pending();
        if (response.status() == BUSY && ++tries < TRIES_MAX) {
          LockSupport.parkNanos(BUSY_PAUSE.toNanos());
          socket.getOutputStream().write(now.request());
          continue;
        }
        tries = 0;
        whenIdle.accept(this);
        finish(now, response);
      }
    } catch (IOException | RuntimeException failure) {
      PendingRequest abandoned = end();
      if (abandoned != null) {
        abandoned.committed().completeExceptionally(failure);
      }
    }
  }

  private static void finish(PendingRequest pending, Response response) {
    if (response.status() == OK) {
      pending.committed().complete(null);
    } else {
      pending
          .committed()
          .completeExceptionally(
              new IllegalStateException(
                  "a node responded with status "
                      + response.status()
                      + ": "
                      + new String(response.body(), StandardCharsets.UTF_8)));
    }
  }

  private synchronized PendingRequest pending() throws IOException {
    if (pending == null) {
      throw new IOException("received a response without a pending request");
    }
    return pending;
  }

  private synchronized @Nullable PendingRequest end() {
    closed = true;
    return pending;
  }

  private Response readResponse() throws IOException {
    String status = readLine();
    int length = 0;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      if (header.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
        length = Integer.parseInt(header.substring(LENGTH.length()).strip());
      }
    }
    return new Response(Integer.parseInt(status.split(" ", 3)[1]), responses.readNBytes(length));
  }

  private String readLine() throws IOException {
    var line = new StringBuilder();
    for (int next = responses.read(); next != '\n'; next = responses.read()) {
      if (next < 0) {
        throw new EOFException("the node has closed the connection");
      }
      if (next != '\r') {
        line.append((char) next);
      }
    }
    return line.toString();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException failure) {
      throw new IllegalStateException(failure);
    }
  }
}
