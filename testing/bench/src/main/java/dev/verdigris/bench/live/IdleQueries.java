package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Cpu;
import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures the cost that live queries add to transactions that do not affect them.
record IdleQueries(int queries, int transactions) implements Scenario {
  /// The number of customers whose orders are updated.
  private static final int WRITTEN = 10;

  @Override
  public String name() {
    return "idle";
  }

  @Override
  public String description() {
    return queries
        + " live queries on rows and tables that are unaffected by "
        + transactions
        + " transactions";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException {
    int orders = WRITTEN * OrdersFixture.ORDERS_PER_CUSTOMER + queries;
    try (var fixture = new OrdersFixture(orders);
        var subscriber = new SubscriberThread(fixture.live())) {
      subscriber.subscribe("SELECT id, stamp FROM orders WHERE customer = 0");
      var measurements = new ArrayList<Measurement>();
      cpuMicros(fixture, 0); // warms up the JIT
      double baseline = cpuMicros(fixture, 1);
      measurements.add(Measurement.of("CPU per transaction, one live query", baseline, "us"));
      double before = baseline;
      int round = 2;
      for (String table : List.of("customers", "orders")) {
        progress.accept("subscribing to " + queries + " queries on " + table);
        for (int i = 0; i < queries; i++) {
          subscriber.subscribe(
              table.equals("customers")
                  ? "SELECT * FROM customers WHERE id = " + i
                  : "SELECT *, 1 AS stamp FROM orders WHERE id = "
                      + (WRITTEN * OrdersFixture.ORDERS_PER_CUSTOMER + i));
        }
        fixture.live().awaitPublished();
        double now = cpuMicros(fixture, round++);
        measurements.add(
            new Measurement(
                "CPU per transaction and idle query on " + table,
                (now - before) * 1e3 / queries,
                "ns",
                1_000.0));
        before = now;
      }
      return measurements;
    }
  }

  /// Returns the CPU time per transaction on all threads, including the publication of events.
  private double cpuMicros(OrdersFixture fixture, int round) {
    long nanos =
        Cpu.nanosOfAllThreads(
            () -> {
              for (int i = 1; i <= transactions; i++) {
                fixture.stamp(i % WRITTEN, 1, (long) round * transactions + i);
              }
              fixture.live().awaitPublished();
            });
    return nanos / 1e3 / transactions;
  }
}
