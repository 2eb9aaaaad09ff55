package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.Store;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// While clients write continuously, subscribers come and go, live queries are closed and reopened,
/// and indexes are created and dropped. Each subscriber resumes from its last change.
class LiveRestartsTest {
  private static final int STEPS = 60;
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE a(id INTEGER NOT NULL PRIMARY KEY, n INTEGER, s TEXT)",
          "CREATE TABLE b(id INTEGER NOT NULL PRIMARY KEY, a INTEGER, v REAL)",
          "CREATE INDEX b_a ON b(a)");
  private static final List<String> QUERIES =
      List.of(
          "SELECT * FROM a WHERE n = %d",
          "SELECT a.id, b.id, b.v FROM a LEFT JOIN b ON b.a = a.id WHERE a.n <> %d",
          "SELECT n, count(*) FROM a WHERE id > %d GROUP BY n",
          "SELECT max(id) FROM b WHERE a = %d",
          "SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE b.a = a.id AND b.id > %d)",
          "SELECT id, s FROM a ORDER BY s, id LIMIT %d");

  @TempDir private Path directory = Path.of("");

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void subscribersConvergeAcrossRestartsAndSchemaChanges(long seed) throws Exception {
    var random = new Random(seed);
    var config = LiveConfig.of(directory.resolve("live"));
    var written = new AtomicBoolean();
    var clients = new HashMap<String, ClientResult>();
    var ids = new HashMap<String, UUID>();
    try (var nodes = new TwoNodes(directory.resolve("a.db"), SCHEMA);
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        AutoCloseable _ = () -> written.set(true)) {
      Store store = nodes.store();
      Future<?> writer = threads.submit(() -> write(store, new Random(-seed), written));
      LiveQueries live = LiveQueries.open(store, config);
      for (int step = 0; step < STEPS; step++) {
        switch (random.nextInt(10)) {
          case 0 -> {
            live.close();
            live = LiveQueries.open(store, config);
            resumeAll(live, clients, ids);
          }
          case 1 -> {
            var more = new ArrayList<String>(SCHEMA);
            more.add("CREATE INDEX a_" + step + " ON a(n, s)");
            store.applySchema(Deadline.NONE, more);
          }
          case 2, 3, 4 ->
              subscribe(
                  live,
                  clients,
                  ids,
                  QUERIES.get(random.nextInt(QUERIES.size())).formatted(random.nextInt(5)));
          default -> clients.values().forEach(ClientResult::consume);
        }
      }
      written.set(true);
      writer.get();
      live.awaitPublished();
      clients.forEach((sql, client) -> {
        client.consume();
        assertThat(client.rows())
            .as("seed %d: %s", seed, sql)
            .containsExactlyInAnyOrderElementsOf(nodes.select(sql));
      });
      live.close();
    }
  }

  private static void subscribe(
      LiveQueries live, Map<String, ClientResult> clients, Map<String, UUID> ids, String sql) {
    Subscription subscription = live.subscribe(sql, Statement::expandedSql, new Start.Rows());
    clients.put(sql, new ClientResult(subscription.events()));
    ids.put(sql, subscription.id());
  }

  private static void resumeAll(
      LiveQueries live, Map<String, ClientResult> clients, Map<String, UUID> ids) {
    for (String sql : List.copyOf(clients.keySet())) {
      ClientResult client = Objects.requireNonNull(clients.get(sql));
      if (client.lastChange() < 1) {
        subscribe(live, clients, ids, sql);
      } else {
        Subscription resumed =
            live.subscribeExisting(
                Objects.requireNonNull(ids.get(sql)), new Start.After(client.lastChange()));
        assertThat(resumed).as(sql).isNotNull();
        client.resumeWith(Objects.requireNonNull(resumed).events());
      }
    }
  }

  private static void write(Store store, Random random, AtomicBoolean stop) {
    while (!stop.get()) {
      int id = random.nextInt(30);
      String sql =
          switch (random.nextInt(6)) {
            case 0 -> "DELETE FROM a WHERE id = " + id;
            case 1 -> "DELETE FROM b WHERE a = " + id;
            case 2, 3 ->
                "INSERT OR REPLACE INTO a VALUES ("
                    + id
                    + ", "
                    + random.nextInt(5)
                    + ", 's"
                    + random.nextInt(5)
                    + "')";
            default ->
                "INSERT OR REPLACE INTO b VALUES ("
                    + random.nextInt(60)
                    + ", "
                    + id
                    + ", "
                    + random.nextInt(3)
                    + " / 2.0)";
          };
      store.transact(Deadline.NONE, session -> session.execute(sql));
    }
  }
}
