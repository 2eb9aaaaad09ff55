package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests how a client retrieves a key that the node has generated.
class InsertedKeyTest {
  private static final PostgresNode NODE =
      new PostgresNode(
          "CREATE TABLE guest(id INTEGER PRIMARY KEY NOT NULL, name TEXT)",
          "CREATE TABLE note(id INTEGER PRIMARY KEY NOT NULL, guest INTEGER)");

  private final WireClient client = WireClient.logIn(NODE.port(), "admin");

  @BeforeEach
  void clearTables() {
    client.query("DELETE FROM note; DELETE FROM guest");
  }

  @AfterEach
  void closeClient() {
    client.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private String value(String query) {
    return client.query(query).stream()
        .filter(line -> line.startsWith("D("))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void lastInsertRowidReturnsKeyWithinTransaction() {
    client.query("BEGIN");
    String key = value("INSERT INTO guest(name) VALUES ('Ida') RETURNING id");
    assertThat(value("SELECT last_insert_rowid()")).isEqualTo(key);
    client.query("SAVEPOINT s; UPDATE guest SET name = 'Eve'; RELEASE s");
    assertThat(value("INSERT INTO note(guest) VALUES (last_insert_rowid()) RETURNING guest"))
        .isEqualTo(key);
    client.query("COMMIT");
    assertThat(value("SELECT id FROM guest")).isEqualTo(key);
  }

  @Test
  void lastvalAndCurrvalReturnSessionKeysAfterCommit() {
    String key = value("INSERT INTO guest(name) VALUES ('Pia') RETURNING id");
    try (WireClient other = WireClient.logIn(NODE.port(), "write")) {
      other.query("INSERT INTO guest(name) VALUES ('Ole')");
    }
    assertThat(value("SELECT lastval()")).isEqualTo(key);
    String note = value("INSERT INTO note(guest) VALUES (lastval()) RETURNING id");
    assertThat(value("SELECT lastval()")).isEqualTo(note);
    assertThat(value("SELECT currval('guest_id_seq')")).isEqualTo(key);
    assertThat(value("SELECT currval(pg_get_serial_sequence('guest', 'id'))")).isEqualTo(key);
    assertThat(value("SELECT guest FROM note WHERE id = lastval()")).isEqualTo(key);
  }

  @Test
  void replayedStatementSeesSameKeys() {
    client.query("BEGIN");
    String key = value("INSERT INTO guest(name) VALUES ('Kim') RETURNING id");
    client.query("INSERT INTO note(guest) VALUES (currval('guest_id_seq'))");
    client.query("INSERT INTO guest(name) VALUES ('Lea')");
    try (WireClient other = WireClient.logIn(NODE.port(), "write")) {
      other.query("INSERT INTO guest(name) VALUES ('Max')");
    }
    client.query("COMMIT");
    assertThat(value("SELECT guest FROM note ORDER BY id DESC")).isEqualTo(key);
  }

  @Test
  void lastKeyIsUndefinedBeforeInsertAndAfterDiscard() {
    assertThat(client.query("SELECT lastval()")).anyMatch(line -> line.contains("55000"));
    client.query("INSERT INTO guest(name) VALUES ('Jan')");
    client.query("DISCARD ALL");
    assertThat(client.query("SELECT currval('guest_id_seq')"))
        .anyMatch(line -> line.contains("55000"));
  }

  @Test
  void lastInsertRowidIgnoresOtherSessionsInserts() {
    client.query("BEGIN");
    String key = value("INSERT INTO guest(name) VALUES ('Tom') RETURNING id");
    try (WireClient other = WireClient.logIn(NODE.port(), "write")) {
      assertThat(other.query("INSERT INTO guest(name) VALUES ('Ann')")).contains("C INSERT 0 1");
    }
    assertThat(value("SELECT last_insert_rowid()")).isEqualTo(key);
    client.query("ROLLBACK");
  }
}
