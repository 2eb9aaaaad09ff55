package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes replicate while four clients on each node write randomly to the same rows. Subscribers
/// reconstruct the results from the events alone.
class LiveReplicaTest {
  private static final int WRITERS = 4;
  private static final int TRANSACTIONS = 400;
  private static final int KEYS = 40;
  private static final String SCHEMA =
      "CREATE TABLE items(id INTEGER NOT NULL PRIMARY KEY, " + "n INTEGER, s TEXT)";
  private static final List<String> QUERIES =
      List.of(
          "SELECT * FROM items",
          "SELECT id, s FROM items WHERE n = 1",
          "SELECT a.id, b.id FROM items a LEFT JOIN items b ON b.id = a.n",
          "SELECT n, count(*), max(s) FROM items GROUP BY n",
          "SELECT count(*) FROM items",
          "SELECT id FROM items ORDER BY id LIMIT 5");

  @TempDir private Path directory = Path.of("");

  @Test
  void reconstructedResultsMatchDatabaseAfterWritesStop() throws Exception {
    try (Store one = open(1);
        Store other = open(2);
        var liveOne = LiveQueries.open(one, LiveConfig.of(directory.resolve("live1")));
        var liveOther = LiveQueries.open(other, LiveConfig.of(directory.resolve("live2")))) {
      Map<LiveQueries, Map<String, ClientResult>> clients =
          Map.of(liveOne, subscribeAll(liveOne), liveOther, subscribeAll(liveOther));
      EventStream updates = liveOne.updates("items").events();
      write(one, other);
      liveOne.awaitPublished();
      liveOther.awaitPublished();
      assertThat(one.digest()).isEqualTo(other.digest());
      clients
          .values()
          .forEach(results ->
              results.forEach((sql, client) -> {
                client.consume();
                assertThat(client.rows())
                    .as(sql)
                    .containsExactlyInAnyOrderElementsOf(TestStores.select(one, sql));
              }));
      Map<String, String> last = lastUpdates(updates);
      for (String id : TestStores.select(one, "SELECT id FROM items")) {
        assertThat(last.remove(id)).as("the last event for %s", id).isEqualTo("update");
      }
      assertThat(last.values()).containsOnly("delete");
    }
  }

  private Store open(int id) {
    return TestStores.open(directory.resolve(id + ".db"), id, List.of(SCHEMA));
  }

  private static Map<String, ClientResult> subscribeAll(LiveQueries live) {
    var clients = new HashMap<String, ClientResult>();
    for (String sql : QUERIES) {
      clients.put(
          sql,
          new ClientResult(live.subscribe(sql, Statement::expandedSql, new Start.Rows()).events()));
    }
    return clients;
  }

  /// Runs all writers and replicates until both nodes have every write.
  private static void write(Store one, Store other)
      throws InterruptedException, ExecutionException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var writers = new ArrayList<Future<?>>();
      for (int i = 0; i < 2 * WRITERS; i++) {
        var random = new Random(i);
        Store store = i % 2 == 0 ? one : other;
        writers.add(
            threads.submit(() -> {
              for (int written = 0; written < TRANSACTIONS; written++) {
                store.transact(Deadline.NONE, session -> session.execute(statement(random)));
              }
            }));
      }
      while (!writers.stream().allMatch(Future::isDone)) {
        TestStores.replicate(one, other);
        TestStores.replicate(other, one);
      }
      for (Future<?> writer : writers) {
        writer.get();
      }
    }
    TestStores.replicate(one, other);
    TestStores.replicate(other, one);
  }

  private static String statement(Random random) {
    int id = random.nextInt(KEYS);
    return switch (random.nextInt(4)) {
      case 0 -> "DELETE FROM items WHERE id = " + id;
      case 1 -> "UPDATE items SET n = " + random.nextInt(4) + " WHERE id = " + id;
      case 2 -> "UPDATE OR REPLACE items SET id = " + random.nextInt(KEYS) + " WHERE id = " + id;
      default ->
          "INSERT OR REPLACE INTO items VALUES ("
              + id
              + ", "
              + random.nextInt(4)
              + ", 's"
              + random.nextInt(9)
              + "')";
    };
  }

  /// Returns the type of the last event for each key, with the key as JSON.
  private static Map<String, String> lastUpdates(EventStream updates) {
    var last = new HashMap<String, String>();
    byte[] lines = updates.next(() -> {});
    while (lines != null) {
      new String(lines, StandardCharsets.UTF_8)
          .lines()
          .forEach(line -> {
            String[] words = line.split("[\"\\[\\]]+"); // {"notify":["update",[7]]}
            last.put("[" + words[5] + "]", words[3]);
          });
      lines = updates.next(() -> {});
    }
    return last;
  }
}
