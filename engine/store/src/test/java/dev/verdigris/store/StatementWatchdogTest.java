package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StatementOrigin.Source;
import org.junit.jupiter.api.Test;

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

  private static long run(long headroomBytes) {
    try (var registry = new StatementRegistry(() -> headroomBytes);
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
