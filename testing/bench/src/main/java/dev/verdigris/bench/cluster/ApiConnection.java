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

/// A connection to one node with a thread that waits for its answers: one request at a time, one
/// system call to send it, one to take the answer. A node that says it is busy is asked again, as
/// any client should.
final class ApiConnection implements AutoCloseable {
  private static final int OK = 200;
  private static final int BUSY = 503;
  private static final Duration BUSY_PAUSE = Duration.ofMillis(5);
  private static final int TRIES_MAX = 1_000;
  private static final String LENGTH = "content-length:";

  private final Socket socket;
  private final InputStream answers;
  private final Consumer<ApiConnection> whenIdle;
  private @Nullable Asked asked;
  private boolean closed;

  private record Asked(byte[] request, CompletableFuture<Void> committed) {}

  private record Answer(int status, byte[] body) {}

  /// @param whenIdle told after each answer that the next request may come
  ApiConnection(URI node, Consumer<ApiConnection> whenIdle) throws IOException {
    this.whenIdle = whenIdle;
    socket = new Socket(InetAddress.ofLiteral(node.getHost()), node.getPort());
    socket.setTcpNoDelay(true);
    answers = new BufferedInputStream(socket.getInputStream());
    Thread.ofPlatform().daemon().name("answers").start(this::takeAnswers);
  }

  /// Sends a request, or returns false if the node has ended the connection. Only while idle.
  boolean send(byte[] request, CompletableFuture<Void> committed) throws IOException {
    synchronized (this) {
      if (closed) {
        return false;
      }
      asked = new Asked(request, committed);
    }
    socket.getOutputStream().write(request);
    return true;
  }

  private void takeAnswers() {
    try (socket) {
      int tries = 0;
      while (true) {
        Answer answer = readAnswer();
        Asked now = asked();
        if (answer.status() == BUSY && ++tries < TRIES_MAX) {
          LockSupport.parkNanos(BUSY_PAUSE.toNanos());
          socket.getOutputStream().write(now.request());
          continue;
        }
        tries = 0;
        whenIdle.accept(this);
        finish(now, answer);
      }
    } catch (IOException | RuntimeException failure) {
      Asked unanswered = end();
      if (unanswered != null) {
        unanswered.committed().completeExceptionally(failure);
      }
    }
  }

  private static void finish(Asked asked, Answer answer) {
    if (answer.status() == OK) {
      asked.committed().complete(null);
    } else {
      asked
          .committed()
          .completeExceptionally(
              new IllegalStateException(
                  "a node answered "
                      + answer.status()
                      + ": "
                      + new String(answer.body(), StandardCharsets.UTF_8)));
    }
  }

  private synchronized Asked asked() throws IOException {
    if (asked == null) {
      throw new IOException("an answer that nobody asked for");
    }
    return asked;
  }

  private synchronized @Nullable Asked end() {
    closed = true;
    return asked;
  }

  private Answer readAnswer() throws IOException {
    String status = readLine();
    int length = 0;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      if (header.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
        length = Integer.parseInt(header.substring(LENGTH.length()).strip());
      }
    }
    return new Answer(Integer.parseInt(status.split(" ", 3)[1]), answers.readNBytes(length));
  }

  private String readLine() throws IOException {
    var line = new StringBuilder();
    for (int next = answers.read(); next != '\n'; next = answers.read()) {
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
