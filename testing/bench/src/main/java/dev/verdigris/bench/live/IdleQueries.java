package dev.verdigris.bench.live;

import dev.verdigris.bench.engine.Cpu;
import dev.verdigris.bench.scenario.Figure;
import dev.verdigris.bench.scenario.Scenario;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// What live queries cost a transaction that they have nothing to do with.
record IdleQueries(int queries, int transactions) implements Scenario {
  /// Customers whose orders are written.
  private static final int WRITTEN = 10;

  @Override
  public String name() {
    return "idle";
  }

  @Override
  public String description() {
    return queries
        + " live queries on other rows and other tables than "
        + transactions
        + " transactions write";
  }

  @Override
  public List<Figure> run(Consumer<String> progress) throws IOException {
    int orders = WRITTEN * OrdersFixture.ORDERS_PER_CUSTOMER + queries;
    try (var market = new OrdersFixture(orders);
        var audience = new SubscriberThread(market.live())) {
      audience.follow("SELECT id, stamp FROM orders WHERE customer = 0");
      var figures = new ArrayList<Figure>();
      cpuMicros(market, 0); // so that the JVM has compiled what is measured
      double alone = cpuMicros(market, 1);
      figures.add(Figure.of("CPU per transaction, one live query", alone, "us"));
      double before = alone;
      int round = 2;
      for (String table : List.of("customers", "orders")) {
        progress.accept("following " + queries + " queries on " + table);
        for (int i = 0; i < queries; i++) {
          audience.follow(
              table.equals("customers")
                  ? "SELECT * FROM customers WHERE id = " + i
                  : "SELECT *, 1 AS stamp FROM orders WHERE id = "
                      + (WRITTEN * OrdersFixture.ORDERS_PER_CUSTOMER + i));
        }
        market.live().awaitTold();
        double now = cpuMicros(market, round++);
        figures.add(
            new Figure(
                "CPU per transaction and idle query on " + table,
                (now - before) * 1e3 / queries,
                "ns",
                1_000.0));
        before = now;
      }
      return figures;
    }
  }

  /// CPU time of a transaction, on all threads, until all is told.
  private double cpuMicros(OrdersFixture market, int round) {
    long nanos =
        Cpu.nanosOfAllThreads(
            () -> {
              for (int i = 1; i <= transactions; i++) {
                market.stamp(i % WRITTEN, 1, (long) round * transactions + i);
              }
              market.live().awaitTold();
            });
    return nanos / 1e3 / transactions;
  }
}
