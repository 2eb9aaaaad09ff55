package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests on which thread transactions run, and the order of their completions and notifications.
class WriterTest {
  @TempDir private Path directory = Path.of("");

  private final List<String> events = Collections.synchronizedList(new ArrayList<>());

  private Store open() {
    var replica = ReplicaConfig.file(directory.resolve("db"), new ActorId(0, 1));
    return Store.open(
        new StoreConfig(replica, 1, 8, StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT),
        new HybridClock(() -> 1_000_000_000L),
        commit -> events.add("notified " + commit.version().value()));
  }

  private static Thread threadOfTransaction(Store store) {
    return store.transact(Deadline.NONE, _ -> Thread.currentThread()).value();
  }

  private static void awaitLending(Store store) {
    Eventually.await().until(() -> threadOfTransaction(store) == Thread.currentThread());
  }

  @Test
  void uncontendedTransactionRunsOnCallingThread() {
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
  void transactionCompletesBeforeListenerIsNotified() {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)"));
      store.transactAsync(Deadline.NONE, WriterTest::write, false, _ -> events.add("completed"));
      Eventually.await().until(() -> events.size() == 2);
      assertThat(events).containsExactly("completed", "notified 1");
    }
  }

  @Test
  void inlineTransactionOnQuietNodeIsAnnouncedAtOnce() {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)"));
      // The maintenance thread would announce it within a second, so three in a row must succeed.
      var consecutive = new AtomicInteger();
      Eventually.await()
          .until(() -> {
            events.clear();
            var writer = new CompletableFuture<Thread>();
            store.transactAsync(
                Deadline.NONE,
                WriterTest::write,
                true,
                _ -> writer.complete(Thread.currentThread()));
            boolean isAnnounced = writer.join() == Thread.currentThread() && !events.isEmpty();
            return consecutive.updateAndGet(count -> isAnnounced ? count + 1 : 0) == 3;
          });
    }
  }

  @Test
  void notificationsArriveInVersionOrderFromAnyThread() {
    try (Store store = open()) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)"));
      store.transactDeferringNotify(Deadline.NONE, WriterTest::write);
      store.transact(Deadline.NONE, WriterTest::write);
      store.transactDeferringNotify(Deadline.NONE, WriterTest::write);
      store.notifyCommits();
      // The writer thread may still be delivering.
      Eventually.await().until(() -> events.size() == 3);
      assertThat(events).containsExactly("notified 1", "notified 2", "notified 3");
    }
  }

  @Test
  void jobQueuedWhileReplicaIsBorrowedRunsOnWriterThread() {
    try (Store store = open()) {
      awaitLending(store);
      var other = new CompletableFuture<Thread>();
      store.transactUngrouped(
          Deadline.NONE,
          _ -> {
            store.transactAsync(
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
  void smallTransactionRunsInlineAndSlowOneMovesToWriter() {
    try (Store store = open()) {
      Eventually.await()
          .until(() ->
              threadsOfSmallTransaction(store, "SELECT 1").equals(List.of(Thread.currentThread())));
      Eventually.await()
          .until(() -> {
            List<Thread> threads =
                threadsOfSmallTransaction(
                    store,
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i <"
                        + " 100000) SELECT max(i) FROM n");
            return threads.getFirst() == Thread.currentThread()
                && threads.getLast().getName().equals("writer");
          });
    }
  }

  /// Submits a small transaction and returns the threads that started it, in order.
  private static List<Thread> threadsOfSmallTransaction(Store store, String query) {
    var threads = new ArrayList<Thread>();
    var done = new CompletableFuture<List<Thread>>();
    store.transactAsync(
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
