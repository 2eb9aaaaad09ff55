package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.store.StatementLimits;
import dev.verdigris.store.StatementRegistry;
import java.time.Duration;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that sessions and functions stay within their 16 MiB of a budget of 32 MiB.
@Isolated // Native memory is measured for the whole process.
@Tag("long")
class SessionMemoryTest {
  private static final String SHORTAGE = "exceeded the memory budget";

  private final PostgresNode node =
      new PostgresNode("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)");
  private final StatementRegistry registry = node.store().statements();
  private final WireClient client = WireClient.logIn(node.port(), "write");

  @BeforeEach
  void limitMemory() {
    client.query("SET verdigris.dialect = 'postgres'");
    registry.setLimits(new StatementLimits(Duration.ZERO, Duration.ZERO, Duration.ZERO, 32 << 20));
  }

  @AfterEach
  void releasesEverythingOnDisconnect() {
    try (node) {
      client.close();
      await().atMost(Duration.ofSeconds(60)).until(() -> registry.usedBytes() == 0);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT string_agg(repeat('x', 1000), ',') FROM generate_series(1, 5000)",
        "SELECT array_agg(repeat('x', 1000)) FROM generate_series(1, 5000)",
        "SELECT jsonb_agg(repeat('x', 1000)) FROM generate_series(1, 5000)",
        "SELECT max(length(a)) FROM (SELECT string_agg(DISTINCT repeat('x', 1000) || g, '') a FROM"
            + " generate_series(1, 2000) g) s",
        "SELECT string_to_array(repeat('a,', 500000), ',')"
      })
  void oversizedFunctionFailsAndReleasesItsMemory(String sql) {
    assertThat(client.query(sql).toString()).contains("53200");
    assertThat(client.lastError()).contains("the function", SHORTAGE);
    assertThat(
            client
                .query(
                    "SELECT length(string_agg(repeat('x', 1000), '')) FROM generate_series(1,"
                        + " 2000)")
                .toString())
        .contains("2000000");
  }

  @Test
  void groupsReleaseTheirMemoryOneByOne() {
    String sql =
        "SELECT sum(n) FROM (SELECT length(string_agg(repeat('x', 1000), '')) n FROM"
            + " generate_series(1, 6000) g GROUP BY g % 20) s";
    assertThat(client.query(sql).toString()).contains("6000000");
  }

  @Test
  void oversizedMessageIsSkippedInBothProtocols() {
    String sql = "SELECT '" + "x".repeat(4 << 20) + "'";
    assertThat(client.query(sql).toString()).contains("53200");
    assertThat(client.parse("", sql).bind("").execute(0).syncAndRead().toString())
        .contains("53200");
    assertThat(client.lastError()).contains("a message of", SHORTAGE);
    assertThat(client.query("SELECT 6 * 7").toString()).contains("42");
  }

  @Test
  void preparedStatementsStopAtTheBudgetWhileOtherSessionsContinue() {
    repeatUntilRejected(i -> "PREPARE p" + i + " AS SELECT '" + "x".repeat(400_000) + "'");
    try (WireClient other = WireClient.logIn(node.port(), "write")) {
      assertThat(other.query("INSERT INTO t VALUES (1) RETURNING id").toString())
          .contains("INSERT 0 1");
    }
    client.query("DEALLOCATE ALL");
    assertThat(client.query("SELECT 6 * 7").toString()).contains("42");
  }

  @Test
  void bufferedCursorsStopAtTheBudgetUntilTheTransactionEnds() {
    client.query("BEGIN; INSERT INTO t VALUES (1)");
    repeatUntilRejected(i ->
        "DECLARE c"
            + i
            + " CURSOR FOR SELECT repeat('x', 1000) FROM generate_series(1, 1000); FETCH 1 FROM"
            + " c"
            + i);
    client.query("ROLLBACK");
    assertThat(client.query("SELECT 6 * 7").toString()).contains("42");
  }

  @Test
  @EnabledIf("canMeasureMemory")
  void suspendedCursorsCountWhatSqliteKeeps() {
    client.query("BEGIN");
    registry.setLimits(new StatementLimits(Duration.ZERO, Duration.ZERO, Duration.ZERO, 1L << 30));
    for (int i = 0; i < 20; i++) {
      client.query(
          "DECLARE c%d CURSOR FOR SELECT g FROM generate_series(1, 3) g, (SELECT randomblob(5000000) b LIMIT 1) s WHERE length(b) > g; FETCH 1 FROM c%<d"
              .formatted(i));
    }
    await().atMost(Duration.ofSeconds(60)).until(() -> registry.usedBytes() > 20 << 20);
  }

  static boolean canMeasureMemory() {
    return NativeMemory.allocatedBytes() != NativeMemory.UNKNOWN;
  }

  private void repeatUntilRejected(IntFunction<String> sql) {
    int accepted = 0;
    while (accepted < 100 && !client.query(sql.apply(accepted)).toString().contains("53200")) {
      accepted++;
    }
    assertThat(accepted).isBetween(10, 50);
    assertThat(client.lastError()).contains(SHORTAGE);
  }
}
