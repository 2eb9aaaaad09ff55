package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// On which thread transactions run, and what comes after them.
class WriterTest {
  @TempDir private Path directory = Path.of("");

  private final List<String> events = Collections.synchronizedList(new ArrayList<>());

  private Store open() {
    var replica = ReplicaConfig.file(directory.resolve("db"), new ActorId(0, 1));
    return Store.open(
        new StoreConfig(replica, 1, 8, StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT),
        new HybridClock(() -> 1_000_000_000L),
        commit -> events.add("told of " + commit.version().value()));
  }

  private static Thread threadOfTransaction(Store store) {
    return store.transact(Deadline.NONE, _ -> Thread.currentThread()).value();
  }

  private static void awaitLending(Store store) {
    Patience.await().until(() -> threadOfTransaction(store) == Thread.currentThread());
  }

  @Test
  void whoWritesWhileNobodyElseDoesIsSparedTheWayToAnotherThread() {
    try (Store store = open()) {
      awaitLending(store);
    }
  }

  @Test
  void sqliteNeverRunsOnAVirtualThread() {
    try (Store store = open();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      awaitLending(store);
      assertThat(threads.submit(() -> threadOfTransaction(store)))
          .succeedsWithin(Duration.ofSeconds(60))
          .extracting(Thread::getName)
          .isEqualTo("writer");
    }
  }

  private static boolean write(LocalSession session) {
    session.execute("INSERT INTO t DEFAULT VALUES");
    return true;
  }

  @Test
  void clientsHaveTheirAnswerBeforeOthersHearOfTheVersion() {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)"));
      store.begin(Deadline.NONE, WriterTest::write, false, _ -> events.add("answered"));
      Patience.await().until(() -> events.size() == 2);
      assertThat(events).containsExactly("answered", "told of 1");
    }
  }

  @Test
  void othersHearOfVersionsInTheirOrderWhoeverTellsThem() {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)"));
      store.transactPromptly(Deadline.NONE, WriterTest::write);
      store.transact(Deadline.NONE, WriterTest::write);
      store.transactPromptly(Deadline.NONE, WriterTest::write);
      store.announce();
      Patience.await().until(() -> events.size() == 3); // the writer's thread may be at it
      assertThat(events).containsExactly("told of 1", "told of 2", "told of 3");
    }
  }

  @Test
  void whatComesWhileTheReplicaIsLentIsDoneByTheWriterThen() {
    try (Store store = open()) {
      awaitLending(store);
      var other = new CompletableFuture<Thread>();
      store.transactAlone(
          Deadline.NONE,
          _ -> {
            store.begin(
                Deadline.NONE,
                _ -> Thread.currentThread(),
                true,
                outcome -> other.complete(outcome.get().value()));
            return true;
          });
      assertThat(other)
          .succeedsWithin(Duration.ofSeconds(60))
          .extracting(Thread::getName)
          .isEqualTo("writer");
    }
  }

  @Test
  void whoMustNotWaitDoesWhatIsBriefAndLeavesTheRestToTheWriter() {
    try (Store store = open()) {
      Patience.await()
          .until(() -> threadsOfSmall(store, "SELECT 1").equals(List.of(Thread.currentThread())));
      Patience.await()
          .until(
              () -> {
                List<Thread> threads =
                    threadsOfSmall(
                        store,
                        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i <"
                            + " 100000) SELECT max(i) FROM n");
                return threads.getFirst() == Thread.currentThread()
                    && threads.getLast().getName().equals("writer");
              });
    }
  }

  /// Those that began it, in order.
  private static List<Thread> threadsOfSmall(Store store, String query) {
    var threads = new ArrayList<Thread>();
    var done = new CompletableFuture<List<Thread>>();
    store.begin(
        Deadline.NONE,
        session -> {
          threads.add(Thread.currentThread());
          try (var statement = session.prepare(query)) {
            return statement.step();
          }
        },
        true,
        outcome -> done.complete(outcome.get().value() ? threads : List.of()));
    return done.join();
  }
}
