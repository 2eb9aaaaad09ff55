package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import dev.verdigris.store.writer.DiskMonitor;
import dev.verdigris.store.writer.GroupCommit;
import dev.verdigris.store.writer.LocalTransaction;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests group commit without threads: a group consists of the transactions in a test queue.
class GroupCommitTest {
  private static final String SCHEMA =
      "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a INTEGER CHECK (a < 100))";
  private static final String SLOW =
      "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000000) "
          + "INSERT INTO t SELECT 9, sum(i) % 7 FROM n";

  private final List<Long> published = new ArrayList<>();
  private long nanos;
  private long nanosPerClockRead;
  private final List<Replica> opened = new ArrayList<>();
  private final Replica replica = open(1);
  private final GroupCommit groups =
      new GroupCommit(
          replica.core(),
          new DiskMonitor(),
          () -> nanos += nanosPerClockRead,
          commits -> commits.forEach(commit -> published.add(commit.version().value())),
          () -> {});
  private final Deque<LocalTransaction<Long, RuntimeException>> waiting = new ArrayDeque<>();
  private int commits;

  private Replica open(long id) {
    var clock = new HybridClock(() -> 1_000_000_000L);
    Replica created = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    created.applySchema(List.of(SCHEMA));
    opened.add(created);
    return created;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private LocalTransaction<Long, RuntimeException> enqueue(Deadline deadline, String... sql) {
    var transaction =
        new LocalTransaction<Long, RuntimeException>(
            deadline,
            session -> {
              long changes = 0;
              for (String statement : sql) {
                changes += session.execute(statement);
              }
              return changes;
            },
            true);
    waiting.add(transaction);
    return transaction;
  }

  private LocalTransaction<Long, RuntimeException> enqueue(String... sql) {
    return enqueue(Deadline.NONE, sql);
  }

  /// Runs all queued transactions, as the writer would.
  private void runAll() {
    replica.core().transactions().beforeCommit(() -> commits++);
    while (!waiting.isEmpty()) {
      groups.run(waiting.removeFirst(), waiting::pollFirst);
    }
  }

  private static long version(LocalTransaction<Long, RuntimeException> transaction) {
    Commit commit = transaction.await().commit();
    return commit == null ? 0 : commit.version().value();
  }

  private String rows(Replica source) {
    var text = new StringBuilder();
    try (Statement row = source.connection().prepare("SELECT id, a FROM t ORDER BY id")) {
      while (row.step()) {
        text.append(row.columnText(0)).append('=').append(row.columnText(1)).append(' ');
      }
    }
    return text.toString().strip();
  }

  private void assertVersionVectorHead(long head) {
    ActorVersions versions =
        replica.versionVector().getOrDefault(replica.actor(), ActorVersions.EMPTY);
    assertThat(versions.head()).isEqualTo(new DbVersion(head));
    var clock = new HybridClock(() -> 1_000_000_000L);
    try (Replica stored = Replica.open(ReplicaConfig.image(replica.image()), clock)) {
      assertThat(replica.versionVector()).isEqualTo(stored.versionVector());
    }
  }

  @Test
  void membersShareOneCommitAndHaveTheirOwnVersions() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var two = enqueue("UPDATE t SET a = 2 WHERE id = 1", "INSERT INTO t VALUES (2, 2)");
    var none = enqueue("UPDATE t SET a = 2 WHERE id = 1");
    var three = enqueue("DELETE FROM t WHERE id = 2");
    runAll();
    assertThat(commits).isEqualTo(1);
    assertThat(List.of(version(one), version(two), version(none), version(three)))
        .containsExactly(1L, 2L, 0L, 3L);
    assertThat(two.await().value()).isEqualTo(2);
    assertThat(published).containsExactly(1L, 2L, 3L);
    assertThat(rows(replica)).isEqualTo("1=2");
    assertVersionVectorHead(3);

    Replica peer = open(2);
    replica.read(
        new Need.Whole(replica.actor(), VersionRange.of(1, 3)),
        changeset -> peer.apply(List.of(changeset)));
    assertThat(peer.digest()).isEqualTo(replica.digest());
  }

  /// SQLite polls after a number of instructions, so the point of the interrupt varies between rounds.
  @Test
  void memberWhoseSliceEndsAfterItsStatementsSkipsNoVersion() {
    replica.core().transactions().includeChangesInCommits(() -> true);
    enqueue(
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 30) INSERT INTO t SELECT i,"
            + " 0 FROM n");
    runAll();
    for (int round = 0; round < 100; round++) {
      enqueue("UPDATE t SET a = (a + 1) % 100 WHERE id = 1");
      waiting.add(
          new LocalTransaction<Long, RuntimeException>(
              Deadline.NONE,
              session -> {
                long changes = session.execute("UPDATE t SET a = (a + 1) % 100");
                nanos += Duration.ofSeconds(1).toNanos();
                return changes;
              },
              true));
      runAll();
    }

    assertThat(published).isEqualTo(LongStream.rangeClosed(1, 201).boxed().toList());
    assertVersionVectorHead(201);
  }

  @Test
  void overwrittenVersionIsBroadcastWithItsDependencyUntilItIsPruned() {
    var first = enqueue("INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)");
    enqueue("DELETE FROM t WHERE id < 3");
    runAll();
    Commit commit = Objects.requireNonNull(first.await().commit());

    assertThat(readForBroadcast(commit).dependencies())
        .isEqualTo(Dependencies.of(Map.of(replica.actor(), RangeSet.of(2, 2))));

    replica.pruneLog();
    assertThat(readForBroadcast(commit).isFitForBroadcast()).isFalse();
  }

  private Changeset.Full readForBroadcast(Commit commit) {
    var chunks = new ArrayList<Changeset>();
    replica.readForBroadcast(commit.version(), commit.earlierVersions(), chunks::add);
    return (Changeset.Full) chunks.getFirst();
  }

  @Test
  void failingMemberIsRolledBackAlone() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var bad = enqueue("INSERT INTO t VALUES (7, 7)", "INSERT INTO t VALUES (8, 800)");
    var two = enqueue("INSERT INTO t VALUES (2, 2)");
    runAll();
    assertThat(commits).isEqualTo(1);
    assertThatThrownBy(bad::await)
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("CHECK");
    assertThat(List.of(version(one), version(two))).containsExactly(1L, 2L);
    assertThat(rows(replica)).isEqualTo("1=1 2=2");
    assertVersionVectorHead(2);
  }

  @Test
  void othersCommitWhenFirstMemberFails() {
    var bad = enqueue("INSERT INTO t VALUES (7, 7)", "INSERT INTO t VALUES (8, 800)");
    var worse = enqueue("no SQL");
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    runAll();
    assertThatThrownBy(bad::await).isInstanceOf(SqliteException.class);
    assertThatThrownBy(worse::await).isInstanceOf(SqliteException.class);
    assertThat(version(one)).isEqualTo(1);
    assertThat(rows(replica)).isEqualTo("1=1");
  }

  @Test
  void othersCommitWhenMemberRollsBackTheSharedTransaction() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var two = enqueue("INSERT INTO t VALUES (2, 2)");
    var bad = enqueue("INSERT OR ROLLBACK INTO t VALUES (1, 3)");
    var three = enqueue("INSERT INTO t VALUES (3, 3)");
    runAll();
    assertThatThrownBy(bad::await).isInstanceOf(SqliteException.class);
    assertThat(List.of(version(one), version(two), version(three))).containsExactly(1L, 2L, 3L);
    assertThat(published).containsExactly(1L, 2L, 3L);
    assertThat(rows(replica)).isEqualTo("1=1 2=2 3=3");
    assertVersionVectorHead(3);
  }

  @Test
  void othersCommitWhenMemberIsInterruptedAtItsDeadline() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var passed = new boolean[1];
    var late = enqueue(Deadline.NONE.orWhen(() -> passed[0]), SLOW);
    replica.core().transactions().beforeCommit(() -> {});
    passed[0] = false;
    groups.run(
        waiting.removeFirst(),
        () -> {
          LocalTransaction<Long, RuntimeException> next = waiting.pollFirst();
          passed[0] = next != null; // The deadline passes once the transaction has been dequeued.
          return next;
        });
    assertThatThrownBy(late::await)
        .isInstanceOfSatisfying(SqliteException.class, e -> assertThat(e.isInterrupted()).isTrue());
    assertThat(version(one)).isEqualTo(1);
    assertThat(rows(replica)).isEqualTo("1=1");
    assertVersionVectorHead(1);
  }

  @Test
  void slowMemberRunsAloneAfterEarlierMembersCommit() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var slow = enqueue(SLOW);
    var two = enqueue("INSERT INTO t VALUES (2, 2)");
    nanosPerClockRead = 100_000;
    runAll();
    assertThat(commits).as("one, slow, two").isEqualTo(3);
    assertThat(List.of(version(one), version(slow), version(two))).containsExactly(1L, 2L, 3L);
    assertThat(rows(replica)).startsWith("1=1 2=2 9=");
  }

  @Test
  void interruptDuringBeginLeavesNoTransactionOpen() {
    // Each transaction is interrupted at SQLite's first progress check.
    nanosPerClockRead = GroupCommit.INLINE_NANOS_MAX;
    for (int i = 0; i < Connection.INSTRUCTIONS_PER_STOP_CHECK; i++) {
      enqueue("UPDATE t SET a = 1");
      var transaction = waiting.remove();
      if (!groups.tryRunInline(transaction)) {
        groups.run(transaction, () -> null);
      }
      assertThatCode(transaction::await).doesNotThrowAnyException();
    }
  }

  @Test
  void deferredConstraintFailsOnlyTheViolatingMember() {
    enqueue("CREATE TABLE parent(id INTEGER PRIMARY KEY)");
    enqueue("CREATE TABLE child(p REFERENCES parent DEFERRABLE INITIALLY DEFERRED)");
    runAll();
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var bad = enqueue("INSERT INTO child VALUES (5)", "INSERT INTO t VALUES (5, 5)");
    var two = enqueue("INSERT INTO t VALUES (2, 2)");
    runAll();
    assertThatThrownBy(bad::await)
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("FOREIGN KEY");
    assertThat(List.of(version(one), version(two))).containsExactly(1L, 2L);
    assertThat(rows(replica)).isEqualTo("1=1 2=2");
  }

  @Test
  void failedCommitFailsAllMembersAndPublishesNothing() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var two = enqueue("INSERT INTO t VALUES (2, 2)");
    replica
        .core()
        .transactions()
        .beforeCommit(() -> {
          throw new IllegalStateException("no commit");
        });
    groups.run(waiting.removeFirst(), waiting::pollFirst);
    assertThatThrownBy(one::await).hasMessage("no commit");
    assertThatThrownBy(two::await).hasMessage("no commit");
    assertThat(published).isEmpty();
    assertVersionVectorHead(0);

    var again = enqueue("INSERT INTO t VALUES (1, 1)");
    runAll();
    assertThat(version(again)).isEqualTo(1);
  }

  @Test
  void groupIsLimitedInSizeAndUngroupableTransactionRunsAlone() {
    var all =
        IntStream.range(0, GroupCommit.MEMBERS_MAX + 1)
            .mapToObj(i -> enqueue("INSERT INTO t VALUES (" + i + ", 1)"))
            .toList();
    runAll();
    assertThat(commits).isEqualTo(2);
    assertThat(all)
        .extracting(GroupCommitTest::version)
        .isEqualTo(LongStream.rangeClosed(1, GroupCommit.MEMBERS_MAX + 1).boxed().toList());

    var alone =
        new LocalTransaction<Long, RuntimeException>(
            Deadline.NONE, session -> session.execute("DELETE FROM t WHERE id = 0"), false);
    var after = enqueue("DELETE FROM t WHERE id = 1");
    groups.run(alone, waiting::pollFirst);
    assertThat(waiting).as("it must not join a transaction that runs alone").containsExactly(after);
    assertThat(version(alone)).isEqualTo(GroupCommit.MEMBERS_MAX + 2L);
  }

  @Test
  void groupClosesAtItsTimeLimit() {
    var one = enqueue("INSERT INTO t VALUES (1, 1)");
    var two = enqueue("INSERT INTO t VALUES (2, 2)");
    nanosPerClockRead = GroupCommit.BATCH_NANOS_MAX;
    runAll();
    assertThat(commits).isEqualTo(2);
    assertThat(List.of(version(one), version(two))).containsExactly(1L, 2L);
  }

  static List<Long> seeds() {
    return LongStream.range(0, Long.getLong("verdigris.store.seeds", 15)).boxed().toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void groupCommitIsEquivalentToSerialExecution(long seed) {
    var random = new Random(seed);
    Replica oneByOne = open(1);
    replica.core().transactions().beforeCommit(() -> commits++);
    for (int round = 0; round < 12; round++) {
      var outcomes = new ArrayList<String>();
      var members = new ArrayList<LocalTransaction<Long, RuntimeException>>();
      for (int i = random.nextInt(12); i >= 0; i--) {
        String[] sql =
            IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(_ -> statement(random))
                .toArray(String[]::new);
        members.add(enqueue(sql));
        outcomes.add(
            outcome(() ->
                oneByOne.transact(session -> {
                  long changes = 0;
                  for (String statement : sql) {
                    changes += session.execute(statement);
                  }
                  return changes;
                })));
      }
      while (!waiting.isEmpty()) {
        groups.run(waiting.removeFirst(), waiting::pollFirst);
      }
      assertThat(members.stream().map(member -> outcome(member::await)).toList())
          .as("seed %d", seed)
          .isEqualTo(outcomes);
    }
    assertThat(rows(replica)).as("seed %d", seed).isEqualTo(rows(oneByOne));
    assertThat(replica.versionVector()).as("seed %d", seed).isEqualTo(oneByOne.versionVector());
    assertThat(replica.digest()).as("seed %d", seed).isEqualTo(oneByOne.digest());
  }

  private static String outcome(WrappedCheckedException.Work<LocalResult<Long>> work) {
    try {
      LocalResult<Long> result = work.run();
      Commit commit = result.commit();
      return result.value() + (commit == null ? "" : " as " + commit.version());
    } catch (Exception e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static String statement(Random random) {
    int id = random.nextInt(5);
    return switch (random.nextInt(9)) {
      case 0, 1 -> "INSERT INTO t VALUES (" + id + ", " + random.nextInt(5) + ")";
      case 2 -> "UPDATE t SET a = a + 1 WHERE id = " + id;
      case 3 -> "DELETE FROM t WHERE id = " + id;
      case 4 -> "INSERT OR REPLACE INTO t VALUES (" + id + ", 9)";
      case 5 -> "INSERT OR ROLLBACK INTO t VALUES (" + id + ", 1)";
      case 6 -> "INSERT OR FAIL INTO t VALUES (7, 3), (" + id + ", 100)";
      case 7 -> "UPDATE OR IGNORE t SET a = 200 WHERE id = " + id;
      default -> "UPDATE t SET id = id + 5 WHERE id = " + id;
    };
  }
}
