package dev.verdigris.discovery.consulapi.http;

import static org.awaitility.Awaitility.await;

import dev.verdigris.component.sockets.SocketBinder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/// A listener on a free loopback port, which closes its test connections.
public final class TestListener implements AutoCloseable {
  private final ListenerStats stats = new ListenerStats();
  private final List<TestConnection> connections = new ArrayList<>();
  private final Listener listener;

  public TestListener(List<Route> routes, AccessPolicy access, Listener.Limits limits)
      throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener =
        new Listener(
            routes,
            access,
            limits,
            stats,
            SocketBinder.withoutStore(),
            CompletableFuture.completedFuture(null));
    listener.listen(List.of(address), null);
  }

  public TestConnection connect() throws IOException {
    connections.add(new TestConnection(listener.addresses().getFirst()));
    return connections.getLast();
  }

  public void awaitWatchers(int count) throws InterruptedException {
    awaitCount(stats.watchers::get, count);
    listener.awaitEventLoops();
  }

  void awaitConnections(int count) {
    awaitCount(stats.connections, count);
  }

  private static void awaitCount(IntSupplier actual, int count) {
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(Duration.ofMinutes(1))
        .until(() -> actual.getAsInt() == count);
  }

  long ignored() {
    return stats.ignored.sum();
  }

  public long wakeUps() {
    return stats.wakeUps.sum();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (TestConnection each : connections) {
      each.close();
    }
  }
}
