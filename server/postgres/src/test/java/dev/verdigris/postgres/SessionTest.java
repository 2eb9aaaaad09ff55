package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the sequence of responses that a session sends for each message.
class SessionTest {
  private static final String ENDLESS =
      "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)" + " SELECT i FROM n";
  private static final PostgresNode NODE =
      new PostgresNode("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, name TEXT)");

  private final WireClient client = WireClient.logIn(NODE.port(), "admin");

  @BeforeEach
  void clearTable() {
    client.query("DELETE FROM t");
  }

  @AfterEach
  void closeClient() {
    client.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private List<String> insert(int id) {
    return client.query("INSERT INTO t VALUES (" + id + ", 'x')");
  }

  @Test
  void queryReturnsColumnsRowsAndCount() {
    insert(1);
    assertThat(client.query("SELECT id, name, NULL AS n FROM t"))
        .containsExactly("T(id int8, name text, n text)", "D(1, x, NULL)", "C SELECT 1", "Z I");
  }

  @Test
  void emptyQueryGetsEmptyQueryResponse() {
    assertThat(client.query("  -- nothing\n;")).containsExactly("I", "Z I");
    assertThat(client.parse("", "").bind("").execute(0).syncAndRead())
        .containsExactly("1", "2", "I", "Z I");
  }

  @Test
  void errorInMultiStatementQueryRollsBackAllStatements() {
    assertThat(
            client.query(
                "INSERT INTO t VALUES (1, 'a'); INSERT INTO t VALUES (1, 'b');"
                    + " INSERT INTO t VALUES (2, 'c')"))
        .containsExactly("C INSERT 0 1", "E 23505", "Z I");
    assertThat(client.query("SELECT id FROM t")).contains("C SELECT 0");
  }

  @Test
  void pipelineIsOneTransaction() {
    client
        .parse("i", "INSERT INTO t VALUES ($1, $2)")
        .bind("i", "1", "a")
        .execute(0)
        .bind("i", "2", "b")
        .execute(0)
        .bind("i", "2", "again")
        .execute(0)
        .bind("i", "3", "c")
        .execute(0);
    assertThat(client.syncAndRead())
        .containsExactly("1", "2", "C INSERT 0 1", "2", "C INSERT 0 1", "2", "E 23505", "Z I");
    assertThat(client.query("SELECT id FROM t")).contains("C SELECT 0");
    client.bind("i", "1", "a").execute(0).bind("i", "2", "b").execute(0);
    assertThat(client.syncAndRead()).contains("C INSERT 0 1").endsWith("Z I");
    assertThat(client.query("SELECT id FROM t")).contains("C SELECT 2");
  }

  @Test
  void longPipelineGetsResponsesInOrder() {
    client.parse("i", "INSERT INTO t VALUES ($1, $2) RETURNING id");
    for (int i = 0; i < 2_000; i++) {
      client.bind("i", String.valueOf(i), "x".repeat(i)).execute(0);
    }
    client.parse("", "SELECT count(*) AS n FROM t").bind("").execute(0);
    List<String> responses = client.syncAndRead();
    assertThat(responses.subList(4, 7)).containsExactly("2", "D(1)", "C INSERT 0 1");
    assertThat(responses)
        .hasSize(1 + 3 * 2_000 + 5)
        .contains("D(1999)")
        .endsWith("2", "D(2000)", "C SELECT 1", "Z I");
    for (int i = 0; i < 100; i++) {
      client.bind("i", String.valueOf(3_000 + i % 99), "y").execute(0);
    }
    assertThat(client.syncAndRead()).endsWith("C INSERT 0 1", "2", "E 23505", "Z I");
    assertThat(client.query("SELECT count(*) AS n FROM t")).contains("D(2000)");
  }

  @Test
  void streamsRowsAfterPipelinedWrites() {
    client.parse("i", "INSERT INTO t VALUES ($1, 'x')");
    for (int i = 0; i < 3; i++) {
      client.bind("i", String.valueOf(i)).execute(0);
    }
    client.sync().parse("", ENDLESS).bind("").execute(0).sync().send();
    assertThat(client.untilReady()).endsWith("C INSERT 0 1", "Z I");
    assertThat(client.next()).isEqualTo("1");
    assertThat(client.next()).isEqualTo("2");
    assertThat(client.next()).isEqualTo("D(1)");
    client.cancel(NODE.port());
    assertThat(client.untilReady()).endsWith("E 57014", "Z I");
  }

  @Test
  void failedParseDropsUnnamedStatement() {
    client.parse("", "INSERT INTO t VALUES (1, 'x')").syncAndRead();
    assertThat(client.parse("", "INSERT nowhere").syncAndRead()).containsExactly("E 42601", "Z I");
    assertThat(client.bind("").execute(0).syncAndRead()).containsExactly("E 26000", "Z I");
  }

  @Test
  void skipsMessagesAfterErrorUntilSync() {
    client.bind("nowhere").execute(0).parse("p", "SELECT 1 AS x").describe('P', "no");
    assertThat(client.syncAndRead()).containsExactly("E 26000", "Z I");
    assertThat(client.describe('S', "p").syncAndRead()).containsExactly("E 26000", "Z I");
    assertThat(client.describe('P', "no").syncAndRead()).containsExactly("E 34000", "Z I");
    assertThat(client.query("SELECT 1 AS x")).contains("D(1)");
  }

  @Test
  void closeRemovesStatementAndIgnoresUnknownName() {
    client
        .parse("p", "SELECT 1 AS x")
        .add('C', new WireClient.Body().kind('S').text("p"))
        .add('C', new WireClient.Body().kind('P').text("never"));
    assertThat(client.syncAndRead()).containsExactly("1", "3", "3", "Z I");
    assertThat(client.bind("p").syncAndRead()).containsExactly("E 26000", "Z I");
  }

  @Test
  void describesEveryStatementKindBeforeExecution() {
    client.query("PREPARE p AS SELECT 1 AS x");
    Map.of(
            "SHOW search_path",
            "T(search_path text)",
            "SET search_path = a",
            "n",
            "EXECUTE p",
            "T(x int4)",
            "BEGIN",
            "n",
            "INSERT INTO t VALUES (1, 'x')",
            "n",
            "DELETE FROM t RETURNING name",
            "T(name text)",
            "COPY t TO STDOUT",
            "n",
            "",
            "n")
        .forEach((sql, columns) -> {
          assertThat(client.parse("", sql).describe('S', "").syncAndRead())
              .as(sql)
              .containsExactly("1", "t()", columns, "Z I");
          assertThat(client.parse("", sql).bind("").describe('P', "").syncAndRead())
              .as(sql)
              .containsExactly("1", "2", columns, "Z I");
        });
  }

  @Test
  void bindsParametersByNumber() {
    insert(1);
    client
        .parse("", "UPDATE t SET name = $2 WHERE id = $1")
        .describe('S', "")
        .bind("", "1", "new")
        .execute(0);
    assertThat(client.syncAndRead())
        .containsExactly("1", "t(int8, text)", "n", "2", "C UPDATE 1", "Z I");
    assertThat(client.query("SELECT name FROM t")).contains("D(new)");
  }

  @Test
  void executeHonorsRowLimit() {
    insert(1);
    insert(2);
    insert(3);
    client.query("BEGIN");
    client.parse("", "SELECT id FROM t ORDER BY id").bind("").describe('P', "").execute(2);
    assertThat(client.syncAndRead())
        .containsExactly("1", "2", "T(id int8)", "D(1)", "D(2)", "s", "Z T");
    assertThat(client.execute(2).syncAndRead()).containsExactly("D(3)", "C SELECT 1", "Z T");
    client.query("COMMIT");
    assertThat(client.execute(2).syncAndRead()).containsExactly("E 34000", "Z I");
  }

  @Test
  void describesCursorBeforeFetch() {
    insert(1);
    client.query("BEGIN; DECLARE c CURSOR FOR SELECT id FROM t");
    client.parse("", "FETCH 5 FROM c").describe('S', "").bind("").execute(0);
    assertThat(client.syncAndRead())
        .containsExactly("1", "t()", "T(id int8)", "2", "D(1)", "C FETCH 1", "Z T");
    client.query("ROLLBACK");
  }

  @Test
  void failedTransactionRejectsStatementsUntilItEnds() {
    client.query("BEGIN");
    insert(1);
    assertThat(insert(1)).containsExactly("E 23505", "Z E");
    assertThat(client.query("SELECT 1")).containsExactly("E 25P02", "Z E");
    assertThat(client.query("COMMIT")).containsExactly("C ROLLBACK", "Z I");
    assertThat(client.query("SELECT id FROM t")).contains("C SELECT 0");
  }

  @Test
  void rollbackToSavepointRecoversFailedTransaction() {
    client.query("BEGIN");
    insert(1);
    client.query("SAVEPOINT s");
    insert(1);
    assertThat(client.query("ROLLBACK TO SAVEPOINT s")).containsExactly("C ROLLBACK", "Z T");
    insert(2);
    client.query("COMMIT");
    assertThat(client.query("SELECT id FROM t")).contains("D(1)", "D(2)", "C SELECT 2");
  }

  @Test
  void rollbackToUnknownSavepointKeepsTheExistingOnes() {
    client.query("BEGIN; SAVEPOINT s");
    assertThat(client.query("ROLLBACK TO unknown")).contains("E 3B001");
    assertThat(client.query("ROLLBACK TO s")).containsExactly("C ROLLBACK", "Z T");
    client.query("ROLLBACK");
  }

  @Test
  void uncommittedWritesAreVisibleOnlyToOwnTransaction() {
    try (WireClient other = WireClient.logIn(NODE.port(), "read")) {
      client.query("BEGIN");
      insert(1);
      assertThat(client.query("SELECT id FROM t")).contains("D(1)");
      assertThat(other.query("SELECT id FROM t")).contains("C SELECT 0");
      client.query("COMMIT");
      assertThat(other.query("SELECT id FROM t")).contains("D(1)");
    }
  }

  @Test
  void idleTransactionDoesNotBlockOtherWriters() {
    try (WireClient other = WireClient.logIn(NODE.port(), "write")) {
      client.query("BEGIN");
      insert(1);
      assertThat(other.query("INSERT INTO t VALUES (2, 'y')")).contains("C INSERT 0 1");
      assertThat(client.query("COMMIT")).containsExactly("C COMMIT", "Z I");
      assertThat(other.query("SELECT id FROM t")).contains("C SELECT 2");
    }
  }

  @Test
  void stackOverflowFailsStatementAndKeepsSession() {
    String deep = "hex(zeroblob(500000)) ~ '^(0|1)*$'";
    insert(1);
    assertThat(client.query("SELECT " + deep + " FROM t")).contains("E 54001", "Z I");
    assertThat(client.query("UPDATE t SET name = 'y' WHERE " + deep))
        .containsExactly("E 54001", "Z I");
    assertThat(insert(2)).containsExactly("C INSERT 0 1", "Z I");
    assertThat(client.query("SELECT 'x' ~ '('")).contains("E 2201B", "Z I");
  }

  @Test
  void enforcesRolePermissions() {
    try (WireClient reader = WireClient.logIn(NODE.port(), "read");
        WireClient writer = WireClient.logIn(NODE.port(), "write")) {
      assertThat(reader.query("SELECT 1 AS x")).contains("D(1)");
      assertThat(reader.query("DELETE FROM t")).containsExactly("E 42501", "Z I");
      assertThat(writer.query("DELETE FROM t")).containsExactly("C DELETE 0", "Z I");
      assertThat(writer.query("CREATE TABLE local(a)")).containsExactly("E 42501", "Z I");
    }
  }

  @Test
  void readOnlyListenerRejectsWrites() {
    try (WireClient reader = WireClient.logIn(NODE.readOnlyPort(), "admin")) {
      assertThat(reader.query("INSERT INTO t VALUES (1, 'x')")).containsExactly("E 25006", "Z I");
      assertThat(reader.query("SELECT id FROM t")).contains("C SELECT 0");
    }
  }

  @Test
  void cancelStopsStatementAndKeepsSession() {
    client.add('Q', new WireClient.Body().text(ENDLESS)).send();
    assertThat(client.next()).startsWith("T");
    client.cancel(NODE.port());
    String last = client.next();
    while (last.startsWith("D")) {
      last = client.next();
    }
    assertThat(last).isEqualTo("E 57014");
    assertThat(client.untilReady()).containsExactly("Z I");
    assertThat(client.query("SELECT 1 AS x")).contains("D(1)");
  }

  @Test
  void shutdownSendsErrorToIdleClient() {
    PostgresNode node = new PostgresNode("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL)");
    try (WireClient waiting = WireClient.logIn(node.port(), "read")) {
      node.close();
      assertThat(waiting.next()).isEqualTo("E 57P01");
      assertThat(waiting.next()).isEqualTo("closed");
    }
  }

  @Test
  void malformedMessageTerminatesOnlyItsSession() {
    try (WireClient broken = WireClient.logIn(NODE.port(), "read")) {
      broken.raw(new byte[] {'Q', 0, 0, 0, 1});
      assertThat(broken.next()).isEqualTo("E 08P01");
      assertThat(broken.next()).isEqualTo("closed");
    }
    assertThat(client.query("SELECT 1 AS x")).contains("D(1)");
  }
}
