package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// Measures many distinct live queries, including a three-table outer join over all orders.
record ManyQueries(int orders, int queries, int transactions) implements Scenario {
  private static final int TRANSACTIONS_PER_SECOND = 1_000;

  @Override
  public String name() {
    return "distinct";
  }

  @Override
  public String description() {
    return queries
        + " distinct live queries on "
        + orders
        + " orders, "
        + TRANSACTIONS_PER_SECOND
        + " transactions per second";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException {
    try (var fixture = new OrdersFixture(orders);
        var subscriber = new SubscriberThread(fixture.live())) {
      progress.accept("subscribing to " + queries + " queries");
      subscriber.subscribe(
          "SELECT o.id, c.name, k.name, o.stamp FROM orders o LEFT JOIN "
              + "customers c ON c.id = o.customer LEFT JOIN countries k ON k.id = c.country");
      for (int i = 1; i < queries; i++) {
        subscriber.subscribe(query(i, i % fixture.customers()));
      }
      fixture.live().awaitPublished();
      progress.accept("writing " + transactions + " transactions");
      int subscribed = Math.min(queries, fixture.customers());
      return new OrderWriteLoad(TRANSACTIONS_PER_SECOND, transactions, subscribed, 1)
          .run(fixture, subscriber, 0.5, 3);
    }
  }

  private static String query(int number, int customer) {
    return switch (number % 10) {
      case 0 ->
          "SELECT o.id, c.name, k.name, o.stamp FROM orders o LEFT JOIN customers c "
              + "ON c.id = o.customer LEFT JOIN countries k ON k.id = c.country "
              + "WHERE o.customer = "
              + customer;
      case 1, 2 ->
          "SELECT o.id, c.name, o.stamp FROM orders o JOIN customers c "
              + "ON c.id = o.customer WHERE c.id = "
              + customer;
      case 3 ->
          "SELECT customer, max(stamp) AS stamp FROM orders WHERE customer = "
              + customer
              + " GROUP BY customer";
      default -> "SELECT id, total, stamp FROM orders WHERE customer = " + customer;
    };
  }
}
