package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.StatementLimits;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the limits on what one session may parse, buffer and keep, with 4 MiB for all sessions.
@Isolated // Native memory is measured for the whole process.
class SessionLimitsTest {
  private static final PostgresNode NODE =
      new PostgresNode("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)");

  private final WireClient client = WireClient.logIn(NODE.port(), "write");

  @BeforeEach
  void limitMemory() {
    client.query("SET verdigris.dialect = postgres");
    setBudget(8 << 20);
  }

  @AfterEach
  void disconnect() {
    client.query("ROLLBACK");
    client.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private static void setBudget(long bytes) {
    NODE.store()
        .statements()
        .setLimits(new StatementLimits(Duration.ZERO, Duration.ZERO, Duration.ZERO, bytes));
  }

  @Test
  void listWithTooManyElementsIsRejectedBeforeParsingInBothProtocols() {
    String sql = "SELECT 1 IN (" + "0,".repeat(20_000) + "1)";
    assertThat(client.query(sql)).containsExactly("E 53200", "Z I");
    assertThat(client.lastError()).contains("the SQL text", "use COPY");
    assertThat(client.parse("", sql).syncAndRead()).containsExactly("E 53200", "Z I");
  }

  @Test
  void commasInAStringAreNotListElements() {
    assertThat(client.query("SELECT 1 WHERE '" + "0,".repeat(20_000) + "' <> ''")).contains("D(1)");
  }

  @Test
  void resultAfterAWriteStopsAtTheBudget() {
    String rows = "SELECT repeat('x', 5000) FROM generate_series(1, %d)";
    client.query("BEGIN; INSERT INTO t VALUES (1)");
    assertThat(client.query(rows.formatted(100))).contains("C SELECT 100");
    assertThat(client.query(rows.formatted(1000))).endsWith("E 53200", "Z E");
    assertThat(client.lastError()).contains("the result exceeded the memory budget");
  }

  @Test
  void statementsOfAnOpenTransactionCountAgainstTheBudget() {
    String write = "DELETE FROM t WHERE length('" + "x".repeat(200_000) + "') = id";
    client.query("BEGIN");
    int accepted = 0;
    while (accepted < 30 && !client.query(write).contains("E 53200")) {
      accepted++;
    }
    assertThat(accepted).isBetween(2, 25);
  }

  @Test
  void settingsAreLimitedInTotalUntilOneIsReset() {
    String value = " = '" + "x".repeat(100_000) + "'";
    assertThat(client.query("SET app.a" + value)).contains("C SET");
    assertThat(client.query("SET app.b" + value)).contains("C SET");
    assertThat(client.query("SET app.b" + value)).as("a replacement").contains("C SET");
    assertThat(client.query("SET app.c" + value)).contains("E 54000");
    assertThat(client.lastError()).contains("262144 characters");
    client.query("RESET app.a");
    assertThat(client.query("SET app.c" + value)).contains("C SET");
  }

  @Test
  void savepointNameIsLimitedTo255Characters() {
    assertThat(client.query("BEGIN; SAVEPOINT " + "s".repeat(255))).contains("C SAVEPOINT");
    assertThat(client.query("SAVEPOINT " + "s".repeat(256))).contains("E 42622");
  }

  /// Each result would have 25 million characters.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "regexp_replace(repeat('a', 5000), 'a', repeat('b', 5000), 'g')",
        "array_to_string(string_to_array(repeat('a,', 5000), ','), repeat('b', 5000))"
      })
  void functionThatMultipliesItsInputStopsAtTheLengthLimit(String call) {
    setBudget(1L << 30);
    assertThat(client.query("SELECT " + call + " IS NULL")).contains("E 54000");
  }
}
