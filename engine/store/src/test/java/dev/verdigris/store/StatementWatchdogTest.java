package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StatementOrigin.Source;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatementWatchdogTest {
  /// Collects 100 MB, which is within the default budget.
  private static final String LARGE =
      """
      WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 1000000)
      SELECT length(group_concat(printf('%.99c', 'x'))) FROM n
      """;

  @Test
  void statementWithinTheBudgetIsStoppedOnlyIfTheProcessHasNoHeadroom() {
    assumeTrue(NativeMemory.allocatedBytes() != NativeMemory.UNKNOWN);

    assertThatThrownBy(() -> run(-1))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("almost reached its memory limit");
    assertThat(run(1)).isEqualTo(99_999_999);
  }

  @Test
  void freesMemoryUnderPressureAlthoughNoStatementIsLarge() throws InterruptedException {
    var freed = new CountDownLatch(2);
    try (var registry = new StatementRegistry(() -> -1, freed::countDown);
        TrackedStatement statement = registry.begin(StatementOrigin.of(Source.HTTP), "SELECT 1")) {
      assertThat(freed.await(30, TimeUnit.SECONDS)).isTrue();
      assertThat(statement.isStopped()).isFalse();
    }
  }

  /// The connection has no progress handler, so only the merge can notice the cancellation.
  @Test
  void stoppedStatementDoesNotMergeItsSortedRuns(@TempDir Path directory) {
    String sort = "SELECT length(v), v FROM t ORDER BY v";
    try (var registry = new StatementRegistry();
        Connection connection =
            Connection.open(directory.resolve("db"), OpenMode.READ_WRITE_CREATE);
        TrackedStatement statement = registry.begin(StatementOrigin.of(Source.HTTP), sort)) {
      connection.exec("CREATE TABLE t AS SELECT randomblob(2e6) AS v FROM json_each('[1,2,3,4]')");
      statement.attach(connection, StatementInfo.State.READING);
      assertThat(connection.query(sort).number()).isEqualTo(2_000_000);

      statement.stop("for the test", false);

      assertThatThrownBy(() -> connection.query(sort).number())
          .hasMessageContaining("interrupted: for the test");
      statement.detach();
      assertThat(connection.query(sort).number()).isEqualTo(2_000_000);
    }
  }

  private static long run(long headroomBytes) {
    try (var registry = new StatementRegistry(() -> headroomBytes, () -> {});
        Connection connection = Connection.openMemory();
        TrackedStatement statement = registry.begin(StatementOrigin.of(Source.HTTP), LARGE)) {
      statement.attach(connection, StatementInfo.State.READING);
      try {
        return connection.query(LARGE).number();
      } finally {
        statement.detach();
      }
    }
  }
}
