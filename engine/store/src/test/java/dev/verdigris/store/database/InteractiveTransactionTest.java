package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SerializationFailureException;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreException;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests an interactive transaction that runs concurrently with other writes.
class InteractiveTransactionTest {
  private static final Deadline SOON = Deadline.after(Duration.ofMinutes(1));

  @TempDir Path directory;
  private Store store;
  private InteractiveTransaction transaction;

  @BeforeEach
  void open() {
    var clock = new HybridClock(() -> 1_000_000_000L);
    store =
        Store.open(
            StoreConfig.of(ReplicaConfig.file(directory.resolve("db"), new ActorId(0, 1))),
            clock,
            _ -> {});
    store.applySchema(
        Deadline.NONE,
        List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a INTEGER CHECK (a < 100))"));
    transaction = store.beginInteractive();
  }

  @AfterEach
  void close() {
    transaction.close();
    store.close();
  }

  /// A step that runs SQL and returns the first column of its last row.
  private record Sql(String sql, long bytes) implements InteractiveTransaction.Step<Long> {
    @Override
    public Long run(LocalSession session) {
      long last = -1;
      try (Statement statement = session.prepare(sql)) {
        while (statement.step()) {
          last = statement.columnLong(0);
        }
      }
      return last;
    }

    @Override
    public long digest(Long result) {
      return result;
    }
  }

  private long run(String sql) {
    return transaction.run(SOON, new Sql(sql, sql.length()));
  }

  private void writeConcurrently(String sql) {
    store.transact(SOON, session -> session.execute(sql));
  }

  private long read(String sql) {
    return store.query(
        SOON,
        session -> {
          try (Statement statement = session.prepare(sql)) {
            statement.step();
            return statement.columnLong(0);
          }
        });
  }

  @Test
  void stepsAreVisibleOnlyAfterCommit() {
    run("INSERT INTO t VALUES (1, 10)");
    assertThat(run("SELECT a FROM t")).isEqualTo(10);
    assertThat(read("SELECT count(*) FROM t")).isZero();
    Commit commit = transaction.commit(SOON);
    assertThat(commit).isNotNull();
    assertThat(read("SELECT a FROM t")).isEqualTo(10);
  }

  @Test
  void closeWithoutCommitRollsBack() {
    run("INSERT INTO t VALUES (1, 10)");
    transaction.close();
    assertThat(read("SELECT count(*) FROM t")).isZero();
  }

  @Test
  void otherWritesProceedWhileIdleAndTransactionResumes() {
    run("INSERT INTO t VALUES (1, 10)");
    writeConcurrently("INSERT INTO t VALUES (2, 20)");
    assertThat(run("SELECT a FROM t WHERE id = 1")).isEqualTo(10);
    transaction.commit(SOON);
    assertThat(read("SELECT sum(a) FROM t")).isEqualTo(30);
  }

  @Test
  void failsIfConcurrentWriteChangedAnEarlierResult() {
    writeConcurrently("INSERT INTO t VALUES (1, 10)");
    assertThat(run("SELECT a FROM t WHERE id = 1")).isEqualTo(10);
    writeConcurrently("UPDATE t SET a = 11");
    assertThatThrownBy(() -> run("UPDATE t SET a = 20"))
        .isInstanceOf(SerializationFailureException.class);
    transaction.close();
    assertThat(read("SELECT a FROM t")).isEqualTo(11);
  }

  @Test
  void generatedKeyIsStableAcrossReplay() {
    long key = run("INSERT INTO t(a) VALUES (1) RETURNING id");
    writeConcurrently("INSERT INTO t(a) VALUES (2)");
    run("UPDATE t SET a = 3 WHERE id = " + key);
    transaction.commit(SOON);
    assertThat(read("SELECT a FROM t WHERE id = " + key)).isEqualTo(3);
  }

  @Test
  void failedStepHasNoEffectAndTransactionContinues() {
    run("INSERT INTO t VALUES (1, 10)");
    assertThatThrownBy(() -> run("INSERT INTO t VALUES (2, 20), (3, 300)"))
        .isInstanceOf(SqliteException.class);
    writeConcurrently("INSERT INTO t VALUES (4, 40)");
    run("INSERT INTO t VALUES (5, 50)");
    transaction.commit(SOON);
    assertThat(read("SELECT sum(a) FROM t")).isEqualTo(100);
  }

  @Test
  void rollbackToSavepointUndoesLaterSteps() {
    run("INSERT INTO t VALUES (1, 10)");
    transaction.savepoint(SOON, "s");
    run("INSERT INTO t VALUES (2, 20)");
    run("UPDATE t SET a = 11 WHERE id = 1");
    assertThat(transaction.rollbackTo(SOON, "s")).isTrue();
    run("INSERT INTO t VALUES (3, 30)");
    transaction.commit(SOON);
    assertThat(read("SELECT sum(a) FROM t")).isEqualTo(40);
    assertThat(DatabaseCheck.run(directory.resolve("db"), CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void savepointsSurviveReplay() {
    transaction.savepoint(SOON, "a");
    run("INSERT INTO t VALUES (1, 10)");
    transaction.savepoint(SOON, "b");
    run("INSERT INTO t VALUES (2, 20)");
    writeConcurrently("INSERT INTO t VALUES (3, 30)");
    assertThat(transaction.rollbackTo(SOON, "b")).isTrue();
    assertThat(transaction.release(SOON, "a")).isTrue();
    assertThat(transaction.rollbackTo(SOON, "b")).isFalse();
    transaction.commit(SOON);
    assertThat(read("SELECT sum(a) FROM t")).isEqualTo(40);
  }

  @Test
  void transactionTooLargeToReplayFailsUnderContention() {
    transaction.run(
        SOON, new Sql("INSERT INTO t VALUES (1, 10)", InteractiveTransaction.STEPS_BYTES_MAX + 1));
    writeConcurrently("INSERT INTO t VALUES (2, 20)");
    assertThatThrownBy(() -> run("SELECT 1")).isInstanceOf(SerializationFailureException.class);
    transaction.close();
    assertThat(read("SELECT sum(a) FROM t")).isEqualTo(20);
  }

  @Test
  void severalStepsCanRunInOneWriterCall() {
    run("INSERT INTO t VALUES (1, 10)");
    transaction.runOnWriter(
        SOON,
        () -> {
          run("INSERT INTO t VALUES (2, 20)");
          assertThat(run("SELECT a FROM t WHERE id = 2")).isEqualTo(20);
        });
    writeConcurrently("INSERT INTO t VALUES (3, 30)");
    run("INSERT INTO t VALUES (4, 40)");
    transaction.commit(SOON);
    assertThat(read("SELECT sum(a) FROM t")).isEqualTo(100);
  }

  @Test
  void stepIsInterruptedAtItsDeadline() {
    run("INSERT INTO t VALUES (1, 10)");
    var slow =
        new Sql(
            "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) " + "SELECT count(*) FROM n", 1);
    assertThatThrownBy(() -> transaction.run(Deadline.after(Duration.ofMillis(20)), slow))
        .isInstanceOfSatisfying(
            SqliteException.class, failure -> assertThat(failure.isInterrupted()).isTrue());
    assertThat(run("SELECT a FROM t")).isEqualTo(10);
  }

  @Test
  void closingTheStoreFailsTheTransaction() {
    run("INSERT INTO t VALUES (1, 10)");
    store.close();
    assertThatThrownBy(() -> run("SELECT 1")).isInstanceOf(StoreException.class);
  }
}
