package dev.verdigris.live.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that clients resume correctly after a crash at the moment a change is published, before it
/// is committed. The files are copied while the engine wakes a subscriber, and live queries restart
/// from the copy. `-Dverdigris.live.seed=N` and `-Dverdigris.live.seeds=N` select the seeds.
class LiveCrashesTest {
  private static final int SEEDS = 6;
  private static final int QUERIES = 5;
  private static final int ROUNDS = 6;

  private record Client(String sql, UUID id, ClientResult result) {}

  @TempDir private Path directory = Path.of("");

  static LongStream seeds() {
    Long one = Long.getLong("verdigris.live.seed");
    return one != null
        ? LongStream.of(one)
        : LongStream.range(0, Integer.getInteger("verdigris.live.seeds", SEEDS));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void clientsResumeAfterCrashBetweenPublishingAndCommitting(long seed) throws Exception {
    var random = new Random(seed);
    RandomSchema schema = RandomSchema.generate(random);
    var writes = new RandomWrites(schema, random);
    try (var nodes = new TwoNodes(directory.resolve("state.db"), schema.statements())) {
      Path files = directory.resolve("live");
      LiveQueries live = open(nodes, files);
      try {
        var clients = new ArrayList<Client>();
        for (int i = 0; i < QUERIES; i++) {
          nodes.writeLocally(writes.transaction());
          // The odd seeds have only point lookups, which the committing thread evaluates.
          String sql =
              seed % 2 == 0
                  ? RandomQuery.generate(schema, random)
                  : "SELECT *, "
                      + i
                      + " FROM "
                      + schema.tables().get(i % schema.tables().size()).name();
          Subscription subscription = live.subscribe(sql, Statement::expandedSql, new Start.Rows());
          clients.add(new Client(sql, subscription.id(), new ClientResult(subscription.events())));
        }
        verify(seed, live, nodes, clients);
        for (int round = 0; round < ROUNDS; round++) {
          var crash = new Crash(live, files, directory.resolve("live-" + round));
          for (int i = random.nextInt(8); i >= 0; i--) {
            nodes.writeLocally(writes.transaction());
            clients.forEach(client -> client.result().consume(crash, Long.MAX_VALUE));
          }
          crash.isArmed.set(true);
          for (int i = 0; i < 3; i++) {
            nodes.writeLocally(writes.transaction());
          }
          live.awaitPublished();
          if (!crash.isArmed.getAndSet(false)) {
            List<LiveInfo> published = crash.published.get();
            clients.forEach(client -> client.result().consume(crash, last(published, client)));
            live.close();
            nodes.writeLocally(writes.transaction());
            files = crash.copy;
            live = open(nodes, files);
            resume(live, clients);
          }
          verify(seed, live, nodes, clients);
        }
      } finally {
        live.close();
      }
    }
  }

  /// Each write moves, removes or restores up to thousands of routes, as the failure of hosts does.
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void clientsResumeAfterCrashDuringBulkChanges(long seed) throws Exception {
    var random = new Random(seed);
    List<String> schema =
        List.of(
            "CREATE TABLE hosts (id INTEGER PRIMARY KEY NOT NULL, up INTEGER, zone TEXT);CREATE"
                + " TABLE machines (id INTEGER PRIMARY KEY NOT NULL, host INTEGER, app"
                + " INTEGER);CREATE INDEX machines_host ON machines (host);");
    String routes = "SELECT m.id, h.zone FROM machines m JOIN hosts h ON h.id = m.host WHERE h.up";
    try (var nodes = new TwoNodes(directory.resolve("state.db"), schema)) {
      nodes.writeLocally(
          List.of(
              "INSERT INTO hosts SELECT value, 1, 'a' FROM generate_series(0, 9)",
              "INSERT INTO machines SELECT value, value % 10, value % 3 FROM generate_series(1,"
                  + " 3000)"));
      Path files = directory.resolve("live");
      LiveQueries live = open(nodes, files);
      try {
        var clients = new ArrayList<Client>();
        for (String rest :
            List.of(" = 1", " AND m.app = 1", " AND m.app = 2", " ORDER BY h.zone")) {
          Subscription subscription =
              live.subscribe(routes + rest, Statement::expandedSql, new Start.Rows());
          clients.add(
              new Client(
                  routes + rest, subscription.id(), new ClientResult(subscription.events())));
        }
        verify(seed, live, nodes, clients);
        for (int round = 0; round < ROUNDS; round++) {
          var crash = new Crash(live, files, directory.resolve("live-" + round));
          clients.forEach(client -> client.result().consume(crash, Long.MAX_VALUE));
          crash.isArmed.set(random.nextBoolean());
          nodes.writeLocally(bulkWrite(random));
          nodes.writeLocally(bulkWrite(random));
          live.awaitPublished();
          crash.isArmed.set(false);
          if (crash.published.isDone()) {
            List<LiveInfo> published = crash.published.get();
            clients.forEach(client -> client.result().consume(crash, last(published, client)));
            live.close();
            nodes.writeLocally(bulkWrite(random));
            files = crash.copy;
            live = open(nodes, files);
            resume(live, clients);
          }
          verify(seed, live, nodes, clients);
        }
      } finally {
        live.close();
      }
    }
  }

  private static List<String> bulkWrite(Random random) {
    return List.of(
        "UPDATE hosts SET up = id >= " + random.nextInt(11),
        "UPDATE hosts SET zone = '%d' WHERE id > %d"
            .formatted(random.nextInt(3), random.nextInt(12)),
        "UPDATE machines SET host = %d WHERE id %% 100 = %d"
            .formatted(random.nextInt(10), random.nextInt(200)));
  }

  /// Opens live queries with a clock by which commits are a millisecond apart.
  private static LiveQueries open(TwoNodes nodes, Path files) {
    var nanos = new AtomicLong();
    return LiveQueries.open(
        nodes.store(),
        new LiveConfig(
            files,
            LiveConfig.QUERIES_MAX_DEFAULT,
            LiveConfig.IDLE_TIMEOUT_DEFAULT,
            LiveConfig.CHANGE_RETENTION_DEFAULT,
            () -> nanos.addAndGet(1_000_000)));
  }

  private static long last(List<LiveInfo> published, Client client) {
    return published.stream()
        .filter(query -> query.id().equals(client.id()))
        .findFirst()
        .orElseThrow()
        .lastChange();
  }

  private static void resume(LiveQueries live, List<Client> clients) {
    for (Client client : clients) {
      Subscription resumed =
          live.subscribeExisting(client.id(), new Start.After(client.result().lastChange()));
      client.result().resumeWith(requireNonNull(resumed, client.sql()).events());
    }
  }

  private static void verify(long seed, LiveQueries live, TwoNodes nodes, List<Client> clients) {
    live.awaitPublished();
    for (Client client : clients) {
      client.result().consume();
      assertThat(client.result().rows().stream().sorted().toList())
          .as("seed %d: %s", seed, client.sql())
          .isEqualTo(nodes.select(client.sql()).stream().sorted().toList());
    }
  }

  /// A subscriber's callback that copies the files once. The engine writes nothing meanwhile.
  private static final class Crash implements Runnable {
    private final LiveQueries live;
    private final Path files;
    private final Path copy;
    private final AtomicBoolean isArmed = new AtomicBoolean();
    private final CompletableFuture<List<LiveInfo>> published = new CompletableFuture<>();

    private Crash(LiveQueries live, Path files, Path copy) {
      this.live = live;
      this.files = files;
      this.copy = copy;
    }

    @Override
    public void run() {
      if (isArmed.getAndSet(false)) {
        try {
          Files.createDirectories(copy);
          for (String name : List.of("live.db", "live.db-wal", "live.journal")) {
            Files.copy(files.resolve(name), copy.resolve(name));
          }
          published.complete(live.list());
        } catch (IOException e) {
          published.completeExceptionally(new UncheckedIOException(e));
        }
      }
    }
  }
}
