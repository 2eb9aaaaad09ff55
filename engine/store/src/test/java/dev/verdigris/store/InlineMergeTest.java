package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class InlineMergeTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT)",
          "CREATE TABLE person(id INTEGER PRIMARY KEY NOT NULL, code UNIQUE ON CONFLICT REPLACE)",
          "CREATE TABLE parent(id INTEGER PRIMARY KEY NOT NULL)",
          "CREATE TABLE child(id INTEGER PRIMARY KEY NOT NULL,"
              + " parent INTEGER REFERENCES parent ON DELETE CASCADE)");

  @TempDir private Path directory = Path.of("");

  private final ConcurrentLinkedQueue<Thread> notifyingThreads = new ConcurrentLinkedQueue<>();
  private final AtomicInteger nextId = new AtomicInteger(1_000_000);
  private Store source;
  private Store target;

  /// The source's clock is ahead, so its writes are always the later ones.
  @BeforeEach
  void open() {
    source = open(1, 2_000_000_000L, _ -> {});
    target = open(2, 1_000_000_000L, _ -> notifyingThreads.add(Thread.currentThread()));
  }

  @AfterEach
  void close() {
    source.close();
    target.close();
  }

  @Test
  void idleStoreMergesSmallBatchOnCallingThread() {
    awaitInlineMerges();

    assertThat(target.digest()).isEqualTo(source.digest());
    assertThat(target.versionVector()).isEqualTo(source.versionVector());
  }

  @Test
  void largeBatchIsLeftToWriterThread() {
    assertLeftToWriterThread(write("INSERT INTO t VALUES (1, hex(zeroblob(3000)))"));
  }

  @Test
  void changeToReferencedTableIsLeftToWriterThread() {
    assertLeftToWriterThread(write("INSERT INTO parent VALUES (1)"));
  }

  @Test
  void schemaChangeIsLeftToWriterThread() {
    source.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    target.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    assertLeftToWriterThread(write("CREATE TABLE first(id INTEGER PRIMARY KEY)"));
    assertLeftToWriterThread(write("CREATE TABLE second(id INTEGER PRIMARY KEY)"));
  }

  @Test
  void lastChunkOfLargeTransactionIsLeftToWriterThread() {
    awaitInlineMerges();
    List<Changeset> chunks =
        write("INSERT INTO t VALUES (1, hex(zeroblob(20000))), (2, hex(zeroblob(20000))), (3, '')");
    assertThat(chunks.getLast().estimatedBytes()).isLessThan(1_000);
    submit(chunks.subList(0, chunks.size() - 1)).join();

    assertLeftToWriterThread(List.of(chunks.getLast()));
  }

  @Test
  void userTriggerLeavesAllMergesToWriterThread() {
    awaitInlineMerges();
    execute(target, "CREATE TRIGGER noted AFTER INSERT ON t BEGIN SELECT 1; END");

    assertWriterThreadMergesNextRow();
  }

  @Test
  void commitThatSyncsTheDiskIsLeftToWriterThread() {
    awaitInlineMerges();
    var file = new ReplicaConfig.Location.File(directory.resolve("2.db"));
    target.reconfigure(config(new ReplicaConfig(file, null, 8_000, ReplicaConfig.Durability.FULL)));

    assertWriterThreadMergesNextRow();
  }

  /// The listener may block until the calling thread has emptied a queue.
  @Test
  void deletionOfLosingRowIsAnnouncedByAnotherThread() {
    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(100))
        .until(
            () -> {
              int id = nextId.addAndGet(2);
              execute(target, "INSERT INTO person VALUES (%d, %d)".formatted(id, id));
              awaitInlineMerges();
              List<Changeset> winner =
                  write("INSERT INTO person VALUES (%d, %d)".formatted(id - 1, id));
              notifyingThreads.clear();
              return submit(winner).join() == Thread.currentThread();
            });

    await().atMost(Duration.ofSeconds(60)).until(() -> !notifyingThreads.isEmpty());
    assertThat(notifyingThreads).doesNotContain(Thread.currentThread());
  }

  @Test
  void callerDoesNotWaitForLockOfAnotherProcess() {
    awaitInlineMerges();
    List<Changeset> batch = writeRow();
    CompletableFuture<Thread> merged;
    try (var other = Connection.open(directory.resolve("2.db"), OpenMode.READ_WRITE)) {
      other.exec("BEGIN IMMEDIATE");
      merged = submit(batch); // a caller that waited would fail, since only it can release the lock
      other.exec("COMMIT");
    }

    assertThat(merged.join()).isNotSameAs(Thread.currentThread());
    assertThat(target.digest()).isEqualTo(source.digest());
  }

  private void assertLeftToWriterThread(List<Changeset> batch) {
    awaitInlineMerges();
    assertThat(submit(batch).join()).isNotSameAs(Thread.currentThread());
    assertThat(target.digest()).isEqualTo(source.digest());
  }

  private void assertWriterThreadMergesNextRow() {
    assertThat(submit(writeRow()).join()).isNotSameAs(Thread.currentThread());
    assertThat(target.digest()).isEqualTo(source.digest());
  }

  /// Merges rows until one is merged inline. A slow merge postpones that.
  private void awaitInlineMerges() {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofSeconds(100))
        .until(() -> submit(writeRow()).join() == Thread.currentThread());
  }

  /// Returns the thread that merges the batch, which is submitted once the writer has been idle.
  private CompletableFuture<Thread> submit(List<Changeset> batch) {
    long started = System.nanoTime();
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> System.nanoTime() - started > 1_000_000);
    var merged = new CompletableFuture<Thread>();
    target.applyInlineOrQueue(
        batch,
        List.of(),
        result -> {
          if (result == null) {
            merged.completeExceptionally(new AssertionError("the merge failed"));
          }
          merged.complete(Thread.currentThread());
        });
    return merged;
  }

  private List<Changeset> writeRow() {
    return write("INSERT INTO t VALUES (" + nextId.incrementAndGet() + ", 'x')");
  }

  private List<Changeset> write(String sql) {
    DbVersion version = Objects.requireNonNull(execute(source, sql).commit()).version();
    var changesets = new ArrayList<Changeset>();
    source.readVersion(version, changesets::add);
    return changesets;
  }

  private static LocalResult<Long> execute(Store store, String sql) {
    return store.transact(Deadline.NONE, session -> session.execute(sql));
  }

  private Store open(long id, long time, StoreListener listener) {
    Store store =
        Store.open(
            config(ReplicaConfig.file(directory.resolve(id + ".db"), new ActorId(0, id))),
            new HybridClock(() -> time),
            listener);
    store.applySchema(Deadline.NONE, SCHEMA);
    return store;
  }

  private static StoreConfig config(ReplicaConfig replica) {
    return new StoreConfig(replica, 2, 4, StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT);
  }
}
