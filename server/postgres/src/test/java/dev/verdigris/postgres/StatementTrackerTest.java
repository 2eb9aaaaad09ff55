package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StatementLimits;
import dev.verdigris.store.StatementRegistry;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementTrackerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String READ =
      "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT count(*) FROM c";
  private static final String WRITE = "INSERT INTO t " + READ;

  private final PostgresNode node =
      new PostgresNode("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)");
  private final StatementRegistry statements = node.store().statements();

  @AfterEach
  void stop() {
    node.close();
  }

  private StatementInfo start(WireClient client, String sql) {
    client.parse("", sql).bind("").execute(0).sync().send();
    return await()
        .atMost(TIMEOUT)
        .until(
            statements::list,
            list -> !list.isEmpty() && list.getFirst().state() != StatementInfo.State.WAITING)
        .getFirst();
  }

  @ParameterizedTest
  @ValueSource(strings = {READ, WRITE})
  void canceledStatementFailsAndTheSessionContinues(String sql) {
    try (WireClient client = WireClient.logIn(node.port(), "write")) {
      StatementInfo running = start(client, sql);
      assertThat(running.origin().user()).isEqualTo("write");
      assertThat(running.sql()).containsIgnoringCase("WITH RECURSIVE");

      statements.cancel(running.id());

      assertThat(client.untilReady().toString()).contains("57014");
      assertThat(client.lastError()).contains("canceled by an administrator");
      assertThat(client.query("INSERT INTO t VALUES (1)").toString()).contains("INSERT 0 1");
    }
  }

  @Test
  void timeLimitsApplyInsideATransaction() {
    Duration limit = Duration.ofMillis(300);
    statements.setLimits(new StatementLimits(limit, limit, Duration.ZERO, 1L << 30));
    try (WireClient client = WireClient.logIn(node.port(), "write")) {
      client.query(READ);
      assertThat(client.lastError()).contains("limits.read_timeout_secs");
      client.query("BEGIN");
      client.query(WRITE);
      assertThat(client.lastError()).contains("limits.write_timeout_secs");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {READ, WRITE})
  void statementStopsWhenItsClientDisconnects(String sql) {
    try (WireClient client = WireClient.logIn(node.port(), "write")) {
      start(client, sql);
    }

    await().atMost(TIMEOUT).until(() -> statements.list().isEmpty());
  }

  @Test
  void messagesThatArriveDuringAStatementSurviveTheCheckForADisconnect() {
    try (WireClient client = WireClient.logIn(node.port(), "write")) {
      StatementInfo running = start(client, READ);
      client.parse("", "SELECT '" + "x".repeat(2_000) + "y'").bind("").execute(0).sync().send();
      await()
          .atMost(TIMEOUT)
          .until(() -> statements.list().getFirst().running().toMillis() > 1_300);

      statements.cancel(running.id());

      assertThat(client.untilReady().toString()).contains("57014");
      assertThat(client.untilReady().toString()).contains("SELECT 1");
    }
  }
}
