package dev.verdigris.cli.demo;

import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.cli.nodes.ServiceResolver;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// The outcome of a client that looks up a service before each request, and never retries.
///
/// @param hasChanged whether any lookup differed from the expected instances
record RoutedRequests(int sent, int failed, boolean hasChanged) {
  private static final Duration INTERVAL = Duration.ofMillis(10);
  private static final int TIMEOUT_MILLIS = 10_000;

  /// Sends requests to the instances that a node returns, in turn, until `isDone`.
  static RoutedRequests send(
      NodeProcess node, String service, Set<Integer> expectedPorts, BooleanSupplier isDone)
      throws IOException, InterruptedException {
    int sent = 0;
    int failed = 0;
    boolean hasChanged = false;
    var resolver = new ServiceResolver(node.dns(), service);
    do {
      Set<Integer> ports = resolver.ports();
      hasChanged |= !ports.equals(expectedPorts);
      failed += succeeds(ports.stream().sorted().toList(), sent++) ? 0 : 1;
      Thread.sleep(INTERVAL);
    } while (!isDone.getAsBoolean());
    return new RoutedRequests(sent, failed, hasChanged);
  }

  private static boolean succeeds(List<Integer> ports, int turn) {
    try {
      return !ports.isEmpty() && !get(ports.get(turn % ports.size())).isEmpty();
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns the body that the instance on a port responds with.
  ///
  /// @throws IOException if the request fails or returns an error status
  static String get(int port) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
