package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a node whose database file was replaced by an older copy, without a proper restore.
@Timeout(120)
@Tag("long")
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes, and mostly waits for them
class DatabaseRollbackTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;

  private static void insert(Agent agent, int id) {
    agent
        .store()
        .transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (" + id + ")"));
  }

  private static void awaitFailure(Agent agent) {
    try {
      agent.awaitFailure();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void awaitRows(Agent agent, String ids) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(
                    agent
                        .store()
                        .<String, RuntimeException>query(
                            Deadline.after(TIMEOUT),
                            session -> {
                              try (Statement row =
                                  session.prepare(
                                      "SELECT ifnull(group_concat(id), '')"
                                          + " FROM (SELECT id FROM t ORDER BY id)")) {
                                row.step();
                                return String.valueOf(row.columnText(0));
                              }
                            }))
                .isEqualTo(ids));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 7}) // writes fewer, or more, transactions than were lost
  void keepsWritesMadeBeforeRollbackIsDetected(int last) throws Exception {
    try (var cluster =
        new TestCluster(2, directory, "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);")) {
      Path database = directory.resolve("0/db.sqlite");
      insert(cluster.agent(0), 1);
      cluster.stop(0);
      Path copy = Files.copy(database, directory.resolve("copy"));
      cluster.start(0);
      insert(cluster.agent(0), 2);
      insert(cluster.agent(0), 3);
      awaitRows(cluster.agent(1), "1,2,3");
      cluster.stop(0);

      Files.copy(copy, database, StandardCopyOption.REPLACE_EXISTING);
      cluster.partition(List.of(0), List.of(1));
      cluster.start(0);
      ActorId oldActor = cluster.agent(0).actor();
      for (int id = 4; id <= last; id++) {
        insert(cluster.agent(0), id);
      }
      Agent restored = cluster.agent(0);
      Thread failureWatcher = Thread.ofPlatform().daemon().start(() -> awaitFailure(restored));
      cluster.heal();
      await().atMost(TIMEOUT).until(restored::actor, actor -> !actor.equals(oldActor));
      insert(restored, 8);
      String all = last == 4 ? "1,2,3,4,8" : "1,2,3,4,5,6,7,8";
      awaitRows(cluster.agent(1), all);
      awaitRows(restored, all);
      insert(cluster.agent(1), 9);
      awaitRows(restored, all + ",9");
      assertThat(failureWatcher.isAlive()).as("the node has not failed").isTrue();
    }
  }
}
