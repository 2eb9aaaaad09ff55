package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests two nodes that run on copies of one database.
@Timeout(120)
@Tag("long")
class ClonedNodeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v TEXT);";

  @TempDir private Path directory;

  private static void execute(Agent agent, String... statements) {
    for (String sql : statements) {
      agent.store().transact(Deadline.NONE, session -> session.execute(sql));
    }
  }

  private static String values(Agent agent) {
    return agent
        .store()
        .<String, RuntimeException>query(
            Deadline.after(TIMEOUT),
            session -> {
              try (Statement row = session.prepare("SELECT group_concat(v ORDER BY v) FROM t")) {
                row.step();
                return String.valueOf(row.columnText(0));
              }
            });
  }

  @Test
  void bothCopiesKeepTheirInsertsUpdatesAndDeletions() throws Exception {
    try (var cluster = new TestCluster(3, directory, SCHEMA)) {
      cluster.stop(2);
      execute(cluster.agent(1), "INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, 'd')");
      cluster.stop(1);
      Files.copy(
          directory.resolve("1/db.sqlite"),
          directory.resolve("2/db.sqlite"),
          StandardCopyOption.REPLACE_EXISTING);
      cluster.partition(List.of(0, 1), List.of(2));
      cluster.start(1);
      cluster.start(2);
      assertThat(cluster.agent(2).actor()).isEqualTo(cluster.agent(1).actor());

      execute(
          cluster.agent(1),
          "INSERT INTO t (v) VALUES ('inserted by original')",
          "UPDATE t SET v = 'updated by original' WHERE id = 1",
          "DELETE FROM t WHERE id = 2");
      execute(
          cluster.agent(2),
          "INSERT INTO t (v) VALUES ('inserted by clone')",
          "UPDATE t SET v = 'updated by clone' WHERE id = 3",
          "DELETE FROM t WHERE id = 4");
      cluster.heal();

      for (int node = 0; node < 3; node++) {
        Agent agent = cluster.agent(node);
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions() // the store is closed while the node restarts as a new actor
            .untilAsserted(
                () ->
                    assertThat(values(agent))
                        .isEqualTo(
                            "inserted by clone,inserted by original,"
                                + "updated by clone,updated by original"));
      }
      assertThat(cluster.agent(2).actor()).isNotEqualTo(cluster.agent(1).actor());
    }
  }
}
