package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/// A database with 100 orders per customer, and its live query engine. Closing it deletes its
/// files.
final class OrdersFixture implements AutoCloseable {
  static final int ORDERS_PER_CUSTOMER = 100;
  private static final int COUNTRIES = 100;
  private static final int ROWS_PER_TRANSACTION = 50_000;

  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE orders(id INTEGER NOT NULL PRIMARY KEY, customer INTEGER, total INTEGER, "
              + "stamp INTEGER)",
          "CREATE TABLE customers(id INTEGER NOT NULL PRIMARY KEY, name TEXT, country INTEGER)",
          "CREATE TABLE countries(id INTEGER NOT NULL PRIMARY KEY, name TEXT)",
          "CREATE INDEX orders_customer ON orders(customer)",
          "CREATE INDEX customers_country ON customers(country)");

  private final Path directory;
  private final Store store;
  private final LiveQueries live;
  private final ConcurrentMap<Long, Long> committedNanos = new ConcurrentHashMap<>();
  private final int customers;

  OrdersFixture(int orders) throws IOException {
    directory = Files.createTempDirectory("verdigris-live");
    customers = Math.max(1, orders / ORDERS_PER_CUSTOMER);
    var clock = new HybridClock(() -> System.currentTimeMillis() * 1_000_000);
    store =
        Store.open(
            StoreConfig.of(ReplicaConfig.file(directory.resolve("state.db"), new ActorId(0, 1))),
            clock,
            commit -> committedNanos.put(commit.version().value(), System.nanoTime()));
    store.applySchema(Deadline.NONE, SCHEMA);
    fill("countries", COUNTRIES, "'country ' || i");
    fill("customers", customers, "'customer ' || i, i % " + COUNTRIES);
    fill("orders", customers * ORDERS_PER_CUSTOMER, "i / " + ORDERS_PER_CUSTOMER + ", i, 0");
    live = LiveQueries.open(store, LiveConfig.of(directory.resolve("live")));
  }

  private void fill(String table, int rows, String values) {
    for (int from = 0; from < rows; from += ROWS_PER_TRANSACTION) {
      int to = Math.min(rows, from + ROWS_PER_TRANSACTION);
      execute(
          "WITH RECURSIVE n(i) AS (SELECT "
              + from
              + " UNION ALL SELECT i + 1 FROM n "
              + "WHERE i + 1 < "
              + to
              + ") INSERT INTO "
              + table
              + " SELECT i, "
              + values
              + " FROM n");
    }
  }

  int customers() {
    return customers;
  }

  LiveQueries live() {
    return live;
  }

  Store store() {
    return store;
  }

  /// Returns the temporary directory, which is deleted on close.
  Path directory() {
    return directory;
  }

  /// Runs a statement in its own transaction.
  ///
  /// @return the committed version
  long execute(String sql) {
    var commit = store.transact(Deadline.NONE, session -> session.execute(sql)).commit();
    if (commit == null) {
      throw new IllegalStateException("the statement changed no rows: " + sql);
    }
    return commit.version().value();
  }

  /// Sets the `stamp` column of some of a customer's orders in one transaction.
  ///
  /// @return the committed version
  long stamp(long customer, int orders, long stamp) {
    var commit =
        store
            .transact(
                Deadline.NONE,
                session -> {
                  try (var update = session.prepare("UPDATE orders SET stamp = ?1 WHERE id = ?2")) {
                    for (int i = 0; i < orders; i++) {
                      update.bindLong(1, stamp).bindLong(2, customer * ORDERS_PER_CUSTOMER + i);
                      update.run();
                    }
                  }
                  return orders;
                })
            .commit();
    if (commit == null) {
      throw new IllegalStateException("the stamp update changed no rows");
    }
    return commit.version().value();
  }

  /// Returns when a version was committed.
  long committedNanos(long version) {
    return committedNanos.getOrDefault(version, 0L);
  }

  @Override
  public void close() {
    live.close();
    store.close();
    try {
      TempDirectory.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
