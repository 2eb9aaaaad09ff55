package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.Deadline;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `FOR UPDATE`, `FOR SHARE` and `LOCK TABLE` among the clients of one node.
@ParameterizedClass
@ValueSource(strings = {"sqlite", "postgres"})
class RowLocksTest {
  private static final PostgresNode NODE =
      new PostgresNode("CREATE TABLE job(id BIGINT PRIMARY KEY NOT NULL, n BIGINT)");
  private static final String NEXT_JOB =
      "SELECT id FROM job WHERE n = 0 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED";

  private final String dialect;
  private final JdbcSession one;
  private final JdbcSession other;

  RowLocksTest(String dialect) throws SQLException {
    this.dialect = dialect;
    one = JdbcSession.open(NODE, dialect);
    other = JdbcSession.open(NODE, dialect);
  }

  @BeforeEach
  void fill() throws SQLException {
    other.run(
        "DELETE FROM job",
        "INSERT INTO job VALUES (1, 0), (2, 0), (3, 0)",
        "SET lock_timeout = '20ms'");
  }

  @AfterEach
  void closeSessions() throws SQLException {
    one.close();
    other.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  @Test
  void concurrentIncrementsAllCommit() throws Exception {
    Callable<Boolean> client =
        () -> {
          try (var session = JdbcSession.open(NODE, dialect)) {
            for (int i = 0; i < 10; i++) {
              long n =
                  Long.parseLong(
                      session.run("BEGIN", "SELECT n FROM job WHERE id = 1 FOR UPDATE").getFirst());
              session.run("UPDATE job SET n = " + (n + 1) + " WHERE id = 1", "COMMIT");
            }
            return true;
          }
        };
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(4, client))) {
        done.get();
      }
    }
    assertThat(one.run("SELECT n FROM job WHERE id = 1")).containsExactly("40");
  }

  @Test
  void lockBlocksOnlyWritesAndLocksOfItsRow() throws SQLException {
    one.run("BEGIN", "SELECT * FROM job ORDER BY id LIMIT 1 FOR UPDATE");
    assertThat(other.state("SELECT * FROM job FOR SHARE NOWAIT")).isEqualTo("55P03");
    assertThat(other.state("UPDATE job SET n = 5 WHERE id < 3")).isEqualTo("55P03");
    assertThat(other.state("DELETE FROM job WHERE id = 1")).isEqualTo("55P03");
    assertThat(other.run("UPDATE job SET n = 5 WHERE id = 2", "SELECT n FROM job ORDER BY id"))
        .containsExactly("0", "5", "0");
    one.run("COMMIT");
    assertThat(other.run("UPDATE job SET n = 7 WHERE id = 1 RETURNING n")).containsExactly("7");
  }

  @Test
  void sharedLocksConflictOnlyWithWrites() throws SQLException {
    one.run("BEGIN", "SELECT * FROM job FOR SHARE");
    assertThat(other.run("SELECT id FROM job WHERE id = 1 FOR SHARE NOWAIT")).containsExactly("1");
    assertThat(other.state("SELECT id FROM job FOR NO KEY UPDATE NOWAIT")).isEqualTo("55P03");
  }

  @Test
  void skipLockedKeepsItsRowWhenSkippedRowIsReleased() throws SQLException {
    assertThat(one.run("BEGIN", NEXT_JOB)).containsExactly("1");
    assertThat(
            other.run("BEGIN", "UPDATE job SET n = 1 WHERE id IN (" + NEXT_JOB + ") RETURNING id"))
        .containsExactly("2");
    one.run("ROLLBACK", "INSERT INTO job VALUES (0, 0)"); // forces a replay
    assertThat(other.run("COMMIT", "SELECT id FROM job WHERE n = 1")).containsExactly("2");
  }

  @Test
  void offsetAndCommonTableExpressionLockTheirRows() throws SQLException {
    assertThat(
            one.run(
                "BEGIN",
                "WITH j AS (SELECT id FROM job ORDER BY 1 FOR UPDATE LIMIT 1 OFFSET 1) SELECT id"
                    + " FROM j"))
        .containsExactly("2");
    assertThat(other.run(NEXT_JOB)).containsExactly("3");
  }

  @Test
  void writeThatIgnoresLocksFailsTheLockingTransaction() throws SQLException {
    one.run("BEGIN", "SELECT n FROM job WHERE id = 1 FOR UPDATE");
    NODE.store().transact(Deadline.NONE, session -> session.execute("UPDATE job SET n = 9"));
    assertThat(one.state("UPDATE job SET n = 1 WHERE id = 1")).isEqualTo("40001");
  }

  @Test
  void rollbackToSavepointReleasesLaterLocks() throws SQLException {
    one.run(
        "BEGIN",
        "SELECT 1 FROM job WHERE id = 1 FOR UPDATE",
        "SAVEPOINT s",
        "SELECT 1 FROM job FOR UPDATE",
        "ROLLBACK TO s");
    assertThat(other.run(NEXT_JOB)).containsExactly("2");
  }

  @Test
  void deadlockFailsOneTransaction() throws Exception {
    one.run("BEGIN", "SELECT 1 FROM job WHERE id = 1 FOR UPDATE");
    other.run("SET lock_timeout = 0", "BEGIN", "SELECT 1 FROM job WHERE id = 2 FOR UPDATE");
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<String> first = threads.submit(() -> lockAll(one));
      assertThat(List.of(lockAll(other), first.get())).containsExactlyInAnyOrder("locked", "40P01");
    }
  }

  private static String lockAll(JdbcSession session) {
    try {
      session.run("SELECT 1 FROM job FOR UPDATE");
      return "locked";
    } catch (SQLException e) {
      return e.getSQLState();
    }
  }

  @Test
  void tableLockBlocksWrites() throws SQLException {
    one.run("BEGIN", "LOCK TABLE job IN EXCLUSIVE MODE");
    assertThat(other.state("INSERT INTO job VALUES (4, 0)")).isEqualTo("55P03");
    assertThat(other.state("LOCK job NOWAIT")).isEqualTo("55P03");
  }

  @Test
  void exclusiveTableLockWaitsForRowLocks() throws SQLException {
    one.run("BEGIN", "SELECT * FROM job WHERE id = 1 FOR SHARE");
    assertThat(other.state("LOCK job IN EXCLUSIVE MODE")).isEqualTo("55P03");
    other.run("LOCK job IN SHARE MODE", "INSERT INTO job VALUES (4, 0)");
  }

  @Test
  void advisoryLockWaitEndsAtStatementTimeout() throws SQLException {
    one.run("SELECT pg_advisory_lock(" + dialect.length() + ")");
    other.run("SET statement_timeout = 300");
    assertThat(other.state("SELECT pg_advisory_lock(" + dialect.length() + ")")).isEqualTo("57014");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT count(*) FROM job FOR UPDATE                                      | 0A000
          SELECT 1 FROM job a LEFT JOIN job b ON b.id = a.n FOR UPDATE             | 0A000
          SELECT 1 FROM (SELECT * FROM job) j FOR UPDATE                           | 0A000
          SELECT (SELECT n FROM job b WHERE b.id = a.n FOR UPDATE) FROM job a      | 0A000
          SELECT 1 FROM job FOR UPDATE OF missing                                  | 42P01
          SELECT 1 FROM job WHERE missing = 1 FOR UPDATE                           | 42703
          """)
  void rejectsQueryWhoseRowsCannotBeLocked(String sql, String state) {
    assertThat(one.state(sql)).isEqualTo(state);
  }
}
