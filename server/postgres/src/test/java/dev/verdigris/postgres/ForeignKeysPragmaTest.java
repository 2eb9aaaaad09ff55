package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how long `PRAGMA foreign_keys` lasts in a session.
class ForeignKeysPragmaTest {
  private static final String OFF = "PRAGMA foreign_keys = OFF";
  private static final PostgresNode NODE =
      new PostgresNode(
          "CREATE TABLE p(id INTEGER PRIMARY KEY NOT NULL)",
          "CREATE TABLE c(id INTEGER PRIMARY KEY NOT NULL, p INTEGER REFERENCES p ON DELETE"
              + " CASCADE)");

  private final JdbcSession session = JdbcSession.open(NODE, "sqlite");

  ForeignKeysPragmaTest() throws SQLException {}

  @BeforeEach
  void insertTwoFamilies() throws SQLException {
    session.run("DELETE FROM c", "DELETE FROM p");
    session.run("INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 2)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    session.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private List<String> children() throws SQLException {
    return session.run("SELECT id FROM c ORDER BY id");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PRAGMA foreign_keys = ON", "pragma foreign_keys(1)", "DISCARD ALL"})
  void offLastsUntilItIsReset(String reset) throws SQLException {
    assertThat(session.run(OFF, "PRAGMA foreign_keys")).containsExactly("0");
    session.run("BEGIN", "DELETE FROM p WHERE id = 1", "COMMIT");
    assertThat(session.run(reset, "PRAGMA foreign_keys")).containsExactly("1");
    session.run("DELETE FROM p WHERE id = 2");

    assertThat(children()).containsExactly("1");
  }

  @Test
  void offSurvivesAFailedStatementAndAffectsNoOtherSession() throws SQLException {
    session.error(OFF + "; INSERT INTO p VALUES (1)");
    try (JdbcSession other = JdbcSession.open(NODE, "postgres")) {
      other.run("DELETE FROM p WHERE id = 2");
    }
    session.run("DELETE FROM p");

    assertThat(children()).containsExactly("1");
  }

  @Test
  void scriptInOneMessageMayEndWithOn() throws SQLException {
    try (WireClient client = WireClient.logIn(NODE.port(), "write")) {
      assertThat(client.query(OFF + "; DELETE FROM p WHERE id = 1; PRAGMA foreign_keys=ON"))
          .containsExactly("C PRAGMA", "C DELETE 1", "C PRAGMA", "Z I");
      client.query("DELETE FROM p");
    }
    assertThat(children()).containsExactly("1");
  }

  @Test
  void offInsideATransactionEndsWithIt() throws SQLException {
    session.run("BEGIN", OFF, "DELETE FROM p WHERE id = 1", "COMMIT", "DELETE FROM p");

    assertThat(children()).containsExactly("1");
  }

  @Test
  void transactionThatEndsWithOffFails() throws SQLException {
    session.run("BEGIN", OFF);

    assertThat(session.error("COMMIT").getMessage()).contains("would have no effect");
  }

  @Test
  void onInsideATransactionFailsIfTheSessionHasThemOff() throws SQLException {
    session.run(OFF, "BEGIN");

    assertThat(session.state("PRAGMA foreign_keys = ON")).isEqualTo("25001");
  }

  @Test
  void rebuildAfterOffKeepsTheTableAndItsChildren() throws SQLException {
    try (var node = new PostgresNode()) {
      node.store().setDdlMode(Deadline.NONE, Ddl.CLUSTER);
      try (JdbcSession tool = JdbcSession.open(node, "sqlite")) {
        tool.run(
            "CREATE TABLE p(id INTEGER PRIMARY KEY, n INT)",
            "CREATE TABLE c(id INTEGER PRIMARY KEY, p INTEGER REFERENCES p ON DELETE CASCADE)",
            "INSERT INTO p VALUES (1, 2)",
            "INSERT INTO c VALUES (3, 1)");
        tool.run(
            OFF,
            "BEGIN",
            "CREATE TABLE new_p(id INTEGER PRIMARY KEY, n INT NOT NULL)",
            "INSERT INTO new_p SELECT id, n FROM p",
            "DROP TABLE p",
            "ALTER TABLE new_p RENAME TO p",
            "COMMIT");

        assertThat(tool.run("SELECT * FROM p, c")).containsExactly("1|2|3|1");
        assertThat(tool.run("SELECT DISTINCT \"table\" FROM crsql_changes WHERE cid = 'n'"))
            .containsExactly("p");
      }
    }
  }

  @Test
  void readerCannotTurnThemOff() {
    try (WireClient client = WireClient.logIn(NODE.port(), "read")) {
      assertThat(client.query(OFF).getFirst()).startsWith("E ");
    }
  }
}
