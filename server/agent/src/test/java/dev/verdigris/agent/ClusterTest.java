package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.store.Deadline;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Order(2)
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class ClusterTest {
  private static final String SCHEMA =
      "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT, b TEXT);";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static String read(Agent agent, String sql) {
    return agent
        .store()
        .query(
            Deadline.after(TIMEOUT),
            session -> {
              try (var statement = session.prepare(sql)) {
                return statement.step()
                    ? Objects.requireNonNullElse(statement.columnText(0), "NULL")
                    : "none";
              }
            });
  }

  private static void awaitRead(Agent agent, String sql, String expected) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> assertThat(read(agent, sql)).isEqualTo(expected));
  }

  @Test
  void writeReplicatesToAllNodes() throws Exception {
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      write(cluster.agent(0), "INSERT INTO t VALUES (1, 'one', 'x')");
      awaitRead(cluster.agent(1), "SELECT a FROM t WHERE id = 1", "one");
      awaitRead(cluster.agent(2), "SELECT a FROM t WHERE id = 1", "one");
      write(cluster.agent(2), "DELETE FROM t");
      awaitRead(cluster.agent(0), "SELECT count(*) FROM t", "0");
      String versions =
          "SELECT hex(site_id) || ' ' || db_version FROM crsql_changes" + " WHERE cid = '-1'";
      awaitRead(
          cluster.agent(0),
          versions,
          cluster.agent(2).actor().toString().toUpperCase(Locale.ROOT) + " 1");
    }
  }

  @Test
  void largeTransactionBecomesVisibleAtomically() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      write(
          cluster.agent(0),
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
              + " WHERE i < 10000) INSERT INTO t SELECT i, 'row ' || i, 'b' FROM n");
      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            String count = read(cluster.agent(1), "SELECT count(*) FROM t");
            assertThat(count).isIn("0", "10000");
            return count.equals("10000");
          });
    }
  }

  @Test
  void multiMegabyteRowReplicates() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      write(cluster.agent(0), "INSERT INTO t VALUES (1, hex(zeroblob(3600000)), 'x')");
      awaitRead(cluster.agent(1), "SELECT length(a) FROM t", "7200000");
      write(cluster.agent(0), "INSERT INTO t VALUES (2, 'small', 'x')");
      awaitRead(cluster.agent(1), "SELECT a FROM t WHERE id = 2", "small");
    }
  }

  @Test
  void concurrentWritesConvergeAfterPartitionHeals() throws Exception {
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      write(cluster.agent(0), "INSERT INTO t VALUES (1, 'common', 'common')");
      awaitRead(cluster.agent(2), "SELECT a FROM t", "common");

      cluster.partition(List.of(0), List.of(1, 2));
      write(cluster.agent(0), "UPDATE t SET a = 'left'");
      write(cluster.agent(0), "INSERT INTO t VALUES (2, 'left', 'left')");
      write(cluster.agent(2), "UPDATE t SET b = 'right' WHERE id = 1");
      write(cluster.agent(2), "INSERT INTO t VALUES (2, 'right', 'right')");
      awaitRead(cluster.agent(1), "SELECT b FROM t WHERE id = 1", "right");
      assertThat(read(cluster.agent(0), "SELECT b FROM t WHERE id = 1")).isEqualTo("common");
      awaitRead(cluster.agent(1), "SELECT a FROM t WHERE id = 2", "right");

      cluster.heal();
      // Each column was written once on each side, so the greater value wins.
      String all = "SELECT group_concat(id || a || b, ' ')" + " FROM (SELECT * FROM t ORDER BY id)";
      for (int node = 0; node < 3; node++) {
        awaitRead(cluster.agent(node), all, "1leftright 2rightright");
      }
      long digest = cluster.agent(0).store().digest().rows();
      assertThat(cluster.agent(1).store().digest().rows()).isEqualTo(digest);
      assertThat(cluster.agent(2).store().digest().rows()).isEqualTo(digest);
    }
  }

  @Test
  @Tag("long")
  void concurrentDdlConvergesAfterPartitionHeals() throws Exception {
    try (var cluster = new TestCluster(2, directory, "")) {
      client(cluster.agent(0))
          .transact(
              List.of(
                  Statement.of("CREATE TABLE note (id INTEGER PRIMARY KEY, text TEXT)"),
                  Statement.of("INSERT INTO note VALUES (1, 'one')")),
              null);
      awaitRead(cluster.agent(1), "SELECT count(*) FROM sqlite_schema WHERE name = 'note'", "1");
      awaitRead(cluster.agent(1), "SELECT text FROM note", "one");

      cluster.partition(List.of(0), List.of(1));
      client(cluster.agent(0))
          .transact(
              List.of(
                  Statement.of("ALTER TABLE note ADD COLUMN author TEXT"),
                  Statement.of("UPDATE note SET author = 'Ida'")),
              null);
      client(cluster.agent(1))
          .transact(
              List.of(
                  Statement.of("ALTER TABLE note ADD COLUMN stars INTEGER"),
                  Statement.of("CREATE INDEX by_stars ON note(stars)"),
                  Statement.of("UPDATE note SET stars = 5")),
              null);
      cluster.heal();
      for (int node = 0; node < 2; node++) {
        awaitRead(
            cluster.agent(node),
            "SELECT group_concat(name, ' ') FROM (SELECT name"
                + " FROM pragma_table_info('note') ORDER BY name)",
            "author id stars text");
        awaitRead(
            cluster.agent(node),
            "SELECT text || author || stars FROM note" + " INDEXED BY by_stars WHERE stars = 5",
            "oneIda5");
      }

      client(cluster.agent(1)).transact(List.of(Statement.of("DROP TABLE note")), null);
      awaitRead(cluster.agent(0), "SELECT count(*) FROM sqlite_schema WHERE name = 'note'", "0");
    }
  }

  private static VerdigrisClient client(Agent agent) {
    return new VerdigrisClient(URI.create("http:/" + agent.apiAddresses().getFirst()), null);
  }

  @Test
  @Tag("long")
  void restartedNodeCatchesUp() throws Exception {
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      write(cluster.agent(0), "INSERT INTO t VALUES (1, 'before', '')");
      awaitRead(cluster.agent(1), "SELECT count(*) FROM t", "1");
      cluster.stop(1);
      for (int i = 2; i <= 50; i++) {
        write(cluster.agent(0), "INSERT INTO t VALUES (" + i + ", 'meanwhile', '')");
      }
      cluster.start(1);
      awaitRead(cluster.agent(1), "SELECT count(*) FROM t", "50");
      write(cluster.agent(1), "UPDATE t SET b = 'back' WHERE id = 50");
      awaitRead(cluster.agent(2), "SELECT b FROM t WHERE id = 50", "back");
    }
  }
}
