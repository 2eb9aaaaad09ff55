package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures one query template with many parameter values, as when each user subscribes to their
/// own rows.
record OneTemplate(int orders, int queries, int changes) implements Scenario {
  private static final int TRANSACTIONS_PER_SECOND = 1_000;
  private static final int CHANGES_PER_TRANSACTION = 5;

  @Override
  public String name() {
    return "shape";
  }

  @Override
  public String description() {
    return queries
        + " live queries of one template, "
        + TRANSACTIONS_PER_SECOND * CHANGES_PER_TRANSACTION
        + " row changes per second";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException {
    try (var fixture = new OrdersFixture(orders);
        var subscriber = new SubscriberThread(fixture.live())) {
      int customers = Math.min(queries, fixture.customers());
      progress.accept("subscribing to " + customers + " queries");
      // The first queries allocate shared state and let the garbage from loading the tables be
      // collected.
      int first = customers / 10;
      subscribe(fixture, subscriber, 0, first);
      fixture.stamp(0, 1, 1);
      long heapBefore = heapBytes(fixture);
      subscribe(fixture, subscriber, first, customers);
      double heapKib = (heapBytes(fixture) - heapBefore) / 1024.0 / (customers - first);
      progress.accept("changing " + changes + " rows");
      var measurements =
          new ArrayList<>(
              new OrderWriteLoad(
                      TRANSACTIONS_PER_SECOND,
                      Math.max(1, changes / CHANGES_PER_TRANSACTION),
                      customers,
                      CHANGES_PER_TRANSACTION)
                  .run(fixture, subscriber, null, 100));
      measurements.add(new Measurement("heap per query", heapKib, "KiB", 4.0));
      return measurements;
    }
  }

  private static void subscribe(
      OrdersFixture fixture, SubscriberThread subscriber, int from, int to) {
    for (int i = from; i < to; i++) {
      subscriber.subscribe("SELECT id, total, stamp FROM orders WHERE customer = " + i);
    }
    fixture.live().awaitPublished();
  }

  /// Returns the live heap size after all events have been published.
  private static long heapBytes(OrdersFixture fixture) {
    fixture.live().awaitPublished();
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
