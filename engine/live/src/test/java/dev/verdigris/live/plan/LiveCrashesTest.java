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
      assertThat(client.result().rows())
          .as("seed %d: %s", seed, client.sql())
          .containsExactlyInAnyOrderElementsOf(nodes.select(client.sql()));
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
