package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the scope and effects of `SET`.
class SettingsTest {
  private static final PostgresNode NODE =
      new PostgresNode("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, name TEXT)");

  private final WireClient client = WireClient.logIn(NODE.port(), "write");

  @AfterEach
  void closeClient() {
    client.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private String show(String name) {
    List<String> responses = client.query("SHOW " + name);
    return responses.get(1);
  }

  @Test
  void setPersistsOnlyOnCommitAndSetLocalEndsWithTransaction() {
    client.query("SET application_name = a");
    client.query("BEGIN; SET application_name = b; SET LOCAL application_name = c");
    assertThat(show("application_name")).isEqualTo("D(c)");
    client.query("COMMIT");
    assertThat(show("application_name")).isEqualTo("D(b)");
    client.query("BEGIN; SET application_name = d");
    client.query("ROLLBACK");
    assertThat(show("application_name")).isEqualTo("D(b)");
  }

  @Test
  void setLocalOutsideTransactionWarnsAndHasNoEffect() {
    assertThat(client.query("SET LOCAL statement_timeout = 1"))
        .containsExactly("N 01000", "C SET", "Z I");
    assertThat(show("statement_timeout")).isEqualTo("D(0)");
  }

  @Test
  void reportsEveryParameterChangeToClient() {
    client.query("BEGIN; SET LOCAL TimeZone = 'Europe/Berlin'");
    assertThat(client.setting("TimeZone")).isEqualTo("Europe/Berlin");
    client.query("COMMIT");
    assertThat(client.setting("TimeZone")).isEqualTo("UTC");
    client.query("SELECT set_config('application_name', 'mine', false)");
    assertThat(client.setting("application_name")).isEqualTo("mine");
    client.query("DISCARD ALL");
    assertThat(client.setting("application_name")).isEmpty();
  }

  @Test
  void appliesOptionsFromStartupMessage() {
    try (WireClient other = WireClient.connect(NODE.port())) {
      other.start(
          "user",
          "write",
          "database",
          PostgresNode.DATABASE,
          "options",
          "-c statement_timeout=7s --application-name=my\\ own -cgeqo=off");
      other.untilReady();
      assertThat(other.setting("application_name")).isEqualTo("my own");
      assertThat(other.query("SHOW statement_timeout")).contains("D(7s)");
    }
  }

  @Test
  void discardAllResetsSession() {
    client.query("SET search_path = x; PREPARE p AS SELECT 1");
    assertThat(client.query("BEGIN; DISCARD ALL")).contains("E 25001");
    client.query("ROLLBACK");
    client.query("DISCARD ALL");
    assertThat(show("search_path")).isEqualTo("D(\"$user\", public)");
    assertThat(client.query("EXECUTE p")).containsExactly("E 26000", "Z I");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET ROLE other                                      | E 0A000
          SET SESSION AUTHORIZATION other                     | E 0A000
          SET session_replication_role = replica              | E 0A000
          SET foreign_keys = off                              | E 0A000
          SET standard_conforming_strings = off               | E 0A000
          SET is_superuser = on                               | E 55P02
          SET verdigris.replica = 1                           | E 42704
          SET default_transaction_read_only = maybe           | E 22023
          SET idle_in_transaction_session_timeout = '5s'      | N 01000
          """)
  void settingWithoutItsEffectIsReported(String statement, String response) {
    assertThat(client.query(statement)).contains(response);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET ROLE 'write'",
        "SET ROLE NONE",
        "SET SESSION AUTHORIZATION DEFAULT",
        "SET session_replication_role = 'origin'",
        "SET standard_conforming_strings = on",
        "SET idle_in_transaction_session_timeout = 0",
        "SET work_mem = '64MB'",
        "SET app.tenant = 7"
      })
  void harmlessSettingIsAccepted(String statement) {
    assertThat(client.query(statement)).containsExactly("C SET", "Z I");
  }

  @Test
  void readOnlyTransactionRejectsWrites() {
    client.query("BEGIN READ ONLY");
    assertThat(show("transaction_read_only")).isEqualTo("D(on)");
    assertThat(client.query("INSERT INTO t VALUES (1, 'x')")).containsExactly("E 25006", "Z E");
    client.query("ROLLBACK");
    client.query("SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY");
    assertThat(client.setting("default_transaction_read_only")).isEqualTo("on");
    assertThat(client.query("DELETE FROM t")).containsExactly("E 25006", "Z I");
    assertThat(client.query("BEGIN READ WRITE; DELETE FROM t")).contains("C DELETE 0");
    client.query("ROLLBACK");
  }
}
