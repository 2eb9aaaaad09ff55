package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a transaction sees of concurrent commits at each isolation level.
class IsolationTest {
  private static final PostgresNode NODE =
      new PostgresNode("CREATE TABLE doctors(name TEXT PRIMARY KEY NOT NULL, on_call INTEGER)");
  private static final String ON_CALL = "SELECT count(*) FROM doctors WHERE on_call = 1";

  private final WireClient one = WireClient.logIn(NODE.port(), "write");
  private final WireClient other = WireClient.logIn(NODE.port(), "write");

  @BeforeEach
  void fill() {
    other.query("DELETE FROM doctors; INSERT INTO doctors VALUES ('Ada', 1), ('Bo', 1)");
  }

  @AfterEach
  void closeClients() {
    one.close();
    other.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  @Test
  void defaultLevelSeesConcurrentCommits() {
    one.query("BEGIN");
    assertThat(one.query(ON_CALL)).contains("D(2)");
    other.query("UPDATE doctors SET on_call = 0 WHERE name = 'Bo'");
    assertThat(one.query(ON_CALL)).contains("D(1)");
    assertThat(one.query("SHOW transaction_isolation")).contains("D(read committed)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
  void readOnlyTransactionKeepsSnapshotOfFirstQuery(String level) {
    one.query("BEGIN ISOLATION LEVEL " + level + " READ ONLY");
    assertThat(one.query(ON_CALL)).contains("D(2)");
    other.query("UPDATE doctors SET on_call = 0 WHERE name = 'Bo'");
    assertThat(one.query("SELECT relname FROM pg_class WHERE relname = 'doctors'"))
        .contains("D(doctors)");
    assertThat(one.query(ON_CALL)).contains("D(2)");
    one.query("COMMIT");
    assertThat(one.query(ON_CALL)).contains("D(1)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
  void writeSkewFailsWithSerializationError(String level) {
    one.query("SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL " + level);
    one.query("BEGIN");
    other.query("BEGIN ISOLATION LEVEL " + level);
    assertThat(one.query(ON_CALL)).contains("D(2)");
    assertThat(other.query(ON_CALL)).contains("D(2)");
    assertThat(one.query("UPDATE doctors SET on_call = 0 WHERE name = 'Ada'"))
        .contains("C UPDATE 1");
    assertThat(one.query("COMMIT")).containsExactly("C COMMIT", "Z I");
    assertThat(other.query("UPDATE doctors SET on_call = 0 WHERE name = 'Bo'"))
        .containsExactly("E 40001", "Z E");
    other.query("ROLLBACK");
    assertThat(one.query(ON_CALL)).contains("D(1)");
  }

  @Test
  void rejectsUnknownIsolationLevel() {
    assertThat(one.query("SET default_transaction_isolation = 'chaos'"))
        .containsExactly("E 22023", "Z I");
  }
}
