package dev.verdigris.bench.live;

import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Scenario;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One query with many values of its parameter, as when each user follows what is theirs.
record OneShape(int orders, int queries, int changes) implements Scenario {
  private static final int TRANSACTIONS_PER_SECOND = 1_000;
  private static final int CHANGES_PER_TRANSACTION = 5;

  @Override
  public String name() {
    return "shape";
  }

  @Override
  public String description() {
    return queries
        + " live queries of one shape, "
        + TRANSACTIONS_PER_SECOND * CHANGES_PER_TRANSACTION
        + " changes of rows per second";
  }

  @Override
  public List<Figure> run(Consumer<String> progress) throws IOException {
    try (var market = new OrdersFixture(orders);
        var audience = new SubscriberThread(market.live())) {
      int customers = Math.min(queries, market.customers());
      progress.accept("following " + customers + " queries");
      // The first ones bring in what all share, and what filling the tables left behind goes.
      int first = customers / 10;
      follow(market, audience, 0, first);
      market.stamp(0, 1, 1);
      long heapBefore = heapBytes(market);
      follow(market, audience, first, customers);
      double heapKib = (heapBytes(market) - heapBefore) / 1024.0 / (customers - first);
      progress.accept("changing " + changes + " rows");
      var figures =
          new ArrayList<>(
              new Writing(
                      TRANSACTIONS_PER_SECOND,
                      Math.max(1, changes / CHANGES_PER_TRANSACTION),
                      customers,
                      CHANGES_PER_TRANSACTION)
                  .run(market, audience, null, 100));
      figures.add(new Figure("heap per query", heapKib, "KiB", 4.0));
      return figures;
    }
  }

  private static void follow(OrdersFixture market, SubscriberThread audience, int from, int to) {
    for (int i = from; i < to; i++) {
      audience.follow("SELECT id, total, stamp FROM orders WHERE customer = " + i);
    }
    market.live().awaitTold();
  }

  /// What is in use once all is told, without garbage.
  private static long heapBytes(OrdersFixture market) {
    market.live().awaitTold();
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
