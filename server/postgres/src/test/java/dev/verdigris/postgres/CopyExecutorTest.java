package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests `COPY` at the level of protocol messages.
class CopyExecutorTest {
  private static final PostgresNode NODE =
      new PostgresNode(
          "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, name TEXT, CHECK (id < 1000000))");

  private final WireClient client = WireClient.logIn(NODE.port(), "write");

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

  private List<String> copy(String sql, String data) {
    client.add('Q', new WireClient.Body().text(sql)).send();
    String first = client.next();
    if (!first.equals("G")) {
      client.untilReady();
      return List.of(first);
    }
    client.add('d', new WireClient.Body().plain(data)).add('c', new WireClient.Body()).send();
    return client.untilReady();
  }

  @Test
  void copyFromInsertsRows() {
    assertThat(copy("COPY t FROM STDIN", "1\tone\n2\t\\N\n")).containsExactly("C COPY 2", "Z I");
    assertThat(client.query("SELECT id, name FROM t")).contains("D(1, one)", "D(2, NULL)");
  }

  @Test
  void lastvalIsUndefinedAfterCopyFrom() {
    client.query("INSERT INTO t (id) VALUES (1); SELECT nextval('t_id_seq')");
    assertThat(client.query("SELECT lastval()")).contains("C SELECT 1");
    copy("COPY t FROM STDIN", "2\ttwo\n");
    assertThat(client.query("SELECT lastval()")).contains("E 55000");
    assertThat(client.query("SELECT currval('t_id_seq')")).contains("E 55000");
  }

  @Test
  void copyFromSpillsLargeDataToFile() {
    var data = new StringBuilder();
    for (int i = 0; i < 40_000; i++) {
      data.append(i).append(",a name that is some forty characters long\n");
    }
    assertThat(copy("COPY t (id, name) FROM STDIN (FORMAT csv)", data.toString()))
        .containsExactly("C COPY 40000", "Z I");
    assertThat(client.query("SELECT sum(id) AS s FROM t")).contains("D(799980000)");
  }

  @Test
  void copyFromInsertsNothingIfOneRowIsInvalid() {
    assertThat(copy("COPY t FROM STDIN", "1\tone\nx\ttwo\n")).containsExactly("E 22P02", "Z I");
    assertThat(copy("COPY t FROM STDIN", "1\tone\n1\ttwo\n")).containsExactly("E 23505", "Z I");
    assertThat(client.query("SELECT id FROM t")).contains("C SELECT 0");
  }

  @Test
  void copyFailAbortsCopy() {
    client.add('Q', new WireClient.Body().text("COPY t FROM STDIN")).send();
    assertThat(client.next()).isEqualTo("G");
    client
        .add('d', new WireClient.Body().plain("1\tone\n"))
        .add('f', new WireClient.Body().text("no more"))
        .send();
    assertThat(client.untilReady()).containsExactly("E 57014", "Z I");
    assertThat(client.query("SELECT id FROM t")).contains("C SELECT 0");
  }

  @Test
  void copyWorksAsPreparedStatement() {
    client.parse("", "COPY t FROM STDIN").describe('S', "").bind("").execute(0).sync().send();
    assertThat(client.next()).isEqualTo("1");
    assertThat(client.next()).isEqualTo("t()");
    assertThat(client.next()).isEqualTo("n");
    assertThat(client.next()).isEqualTo("2");
    assertThat(client.next()).isEqualTo("G");
    client.add('d', new WireClient.Body().plain("1\tone\n")).add('c', new WireClient.Body());
    assertThat(client.syncAndRead()).containsExactly("C COPY 1", "Z I");
    client.parse("", "COPY t TO STDOUT").bind("").execute(0);
    assertThat(client.syncAndRead())
        .containsExactly("1", "2", "H", "d 1\tone\n", "c", "C COPY 1", "Z I");
  }

  @Test
  void copyFromIsDeniedForReadRole() {
    try (WireClient reader = WireClient.logIn(NODE.port(), "read")) {
      assertThat(reader.query("COPY t FROM STDIN")).containsExactly("E 42501", "Z I");
    }
  }

  @Test
  void copyToSendsOneLinePerRow() {
    client.query("INSERT INTO t VALUES (1, 'a,b'), (2, NULL)");
    assertThat(client.query("COPY t TO STDOUT"))
        .containsExactly("H", "d 1\ta,b\n", "d 2\t\\N\n", "c", "C COPY 2", "Z I");
    assertThat(
            client.query(
                "COPY (SELECT name FROM t ORDER BY id) TO STDOUT WITH (FORMAT csv, HEADER)"))
        .containsExactly("H", "d name\n", "d \"a,b\"\n", "d \n", "c", "C COPY 2", "Z I");
  }

  @Test
  void copyToSeesUncommittedWrites() {
    client.query("BEGIN");
    client.query("INSERT INTO t VALUES (1, 'one')");
    assertThat(client.query("COPY t TO STDOUT")).contains("d 1\tone\n", "C COPY 1", "Z T");
    client.query("ROLLBACK");
  }
}
