package dev.verdigris.cli.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An HTTP server on loopback that returns its name at `/` and its health at `/health`.
/// Thread-safe, except that one thread opens and closes it.
final class WebService implements AutoCloseable {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  private final String name;
  private final int port;
  private HttpServer server;
  private boolean isHealthy = true;
  private boolean isHung;
  private @Nullable Long firstCheckNanos;

  WebService(String name) throws IOException {
    this.name = name;
    server = listen(0);
    port = server.getAddress().getPort();
  }

  /// Listens on the same port again, after [#close].
  void reopen() throws IOException {
    server = listen(port);
  }

  private HttpServer listen(int localPort) throws IOException {
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), localPort);
    HttpServer created = HttpServer.create(address, 0);
    created.createContext("/", this::respond);
    created.start();
    return created;
  }

  static Set<Integer> ports(List<WebService> instances) {
    return instances.stream().map(WebService::port).collect(Collectors.toSet());
  }

  String name() {
    return name;
  }

  int port() {
    return port;
  }

  synchronized void setHealthy(boolean healthy) {
    isHealthy = healthy;
    firstCheckNanos = null;
  }

  /// While the service is hung, the kernel accepts connections and no request gets a response.
  synchronized void setHung(boolean hung) {
    isHung = hung;
    notifyAll();
  }

  /// Returns the [System#nanoTime] of the first health check that found the current state.
  synchronized long firstCheckNanos() {
    return Objects.requireNonNull(firstCheckNanos, "no health check has found the current state");
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      waitWhileHung();
      byte[] body = name.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(status(exchange.getRequestURI().getPath()), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  /// Blocks the server's only thread.
  private synchronized void waitWhileHung() throws InterruptedIOException {
    try {
      while (isHung) {
        wait();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private synchronized int status(String path) {
    if (path.equals("/health") && firstCheckNanos == null) {
      firstCheckNanos = System.nanoTime();
    }
    return isHealthy ? OK : UNAVAILABLE;
  }

  @Override
  public void close() {
    setHung(false); // The server waits for its thread.
    server.stop(0);
  }
}
