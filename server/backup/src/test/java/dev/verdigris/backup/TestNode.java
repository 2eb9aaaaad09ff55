package dev.verdigris.backup;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// An open node store with a single table `t` of strings.
final class TestNode implements AutoCloseable {
  private static final long WAL_BYTES = 64 << 20;
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER NOT NULL PRIMARY KEY, x TEXT)";

  private final Store store;

  private TestNode(Store store) {
    this.store = store;
  }

  static TestNode start(Path database, ActorId initialActor) {
    var config = TestStores.config(database, initialActor, StoreConfig.READERS_DEFAULT, WAL_BYTES);
    return new TestNode(TestStores.open(config, Snapshots.clock(), List.of(SCHEMA)));
  }

  /// Opens the store, executes the statements and closes it.
  static void populate(Path database, ActorId actor, String... statements) {
    try (TestNode node = start(database, actor)) {
      for (String statement : statements) {
        node.write(statement);
      }
    }
  }

  void write(String sql) {
    TestStores.write(store, sql);
  }

  Store store() {
    return store;
  }

  ActorId actor() {
    return store.actor();
  }

  /// Returns the ID and a prefix of the string of every row.
  String rows() {
    return store.<String, RuntimeException>query(
        Deadline.NONE,
        session -> {
          try (var row =
              session.prepare(
                  "SELECT ifnull(group_concat(id || substr(x, 1, 9), ' '),"
                      + " '') FROM (SELECT * FROM t ORDER BY id)")) {
            row.step();
            return Objects.requireNonNull(row.columnText(0));
          }
        });
  }

  @Override
  public void close() {
    store.close();
  }
}
