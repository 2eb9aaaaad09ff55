package dev.verdigris.bench.live;

import dev.verdigris.access.Identities;
import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Scenario;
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

/// What it costs a node that clients follow queries of their own over HTTP and nothing happens.
record QuietClients(int clients) implements Scenario {
  /// Followed before anything is measured, so that all is there that is needed once.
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
  public List<Figure> run(Consumer<String> progress) throws IOException {
    int orders = clients + FIRST;
    try (var market = new OrdersFixture(orders);
        HttpServer server = serve(market)) {
      int port = server.localAddresses().getFirst().getPort();
      try (var _ = new FollowerProcess(port, 0, FIRST)) {
        long before = heapBytes();
        progress.accept("following " + clients + " queries");
        try (var _ = new FollowerProcess(port, FIRST, clients)) {
          double each = (heapBytes() - before) / 1024.0 / clients;
          return List.of(new Figure("heap per client and query", each, "KiB", 4.0));
        }
      }
    }
  }

  private static HttpServer serve(OrdersFixture market) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Path spill = market.folder().resolve("spill");
    return HttpServer.start(
        new HttpConfig(
            List.of(address), null, new Identities(List.of()), spill, HttpLimits.DEFAULT),
        market.store(),
        market.live(),
        () -> null);
  }

  private static long heapBytes() {
    System.gc();
    System.gc(); // what the first one found has been finished by now
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
