package dev.verdigris.bench.live;

import dev.verdigris.access.Identities;
import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.http.HttpConfig;
import dev.verdigris.http.HttpLimits;
import dev.verdigris.http.HttpServer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// Measures the heap that a node uses for idle HTTP subscribers with one query each.
record IdleHttpSubscribers(int clients) implements Scenario {
  /// The number of subscribers opened before measuring, so that one-time allocations are excluded.
  private static final int FIRST = 500;

  @Override
  public String name() {
    return "http";
  }

  @Override
  public String description() {
    return clients + " clients over HTTP/1.1, each with a live query of its own";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException {
    int orders = clients + FIRST;
    try (var fixture = new OrdersFixture(orders);
        HttpServer server = serve(fixture)) {
      int port = server.localAddresses().getFirst().getPort();
      try (var _ = new SubscriberProcess(port, 0, FIRST)) {
        long before = heapBytes();
        progress.accept("subscribing to " + clients + " queries");
        try (var _ = new SubscriberProcess(port, FIRST, clients)) {
          double each = (heapBytes() - before) / 1024.0 / clients;
          return List.of(new Measurement("heap per client and query", each, "KiB", 4.0));
        }
      }
    }
  }

  private static HttpServer serve(OrdersFixture fixture) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Path spill = fixture.directory().resolve("spill");
    return HttpServer.start(
        new HttpConfig(
            List.of(address), null, new Identities(List.of()), spill, HttpLimits.DEFAULT),
        fixture.store(),
        fixture.live(),
        () -> null);
  }

  private static long heapBytes() {
    System.gc();
    System.gc(); // collects objects that the first collection queued for cleanup
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
