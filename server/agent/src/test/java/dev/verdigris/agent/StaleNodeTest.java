package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a node that was offline while its peers garbage-collected tombstones.
@Timeout(240)
class StaleNodeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a, b);";

  @TempDir private Path directory;

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static void awaitRows(Agent agent, String rows) {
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
                                      "SELECT ifnull(group_concat(id || a), '')"
                                          + " FROM (SELECT id, a FROM t ORDER BY id)")) {
                                row.step();
                                return String.valueOf(row.columnText(0));
                              }
                            }))
                .isEqualTo(rows));
  }

  /// Modifies the database of a stopped node.
  private void modifyOffline(int node, Consumer<Replica> change) {
    try (Replica replica =
        Replica.open(
            ReplicaConfig.file(directory.resolve(node + "/db.sqlite"), null),
            new HybridClock(() -> 0))) {
      change.accept(replica);
    }
  }

  private static void collectTombstones(Replica replica) {
    for (int pass = 0; pass < 2; pass++) { // the first pass only stores the marks
      replica.reap(_ -> new Reaper.Rule(Long.MAX_VALUE, null));
    }
  }

  /// Stops node 1 and writes to its database. Node 0 deletes rows 2 and 5, and collects their tombstones.
  private void makeSecondNodeStale(TestCluster cluster) throws Exception {
    write(cluster.agent(0), "INSERT INTO t (id, a) VALUES (1, 'a'), (2, 'a'), (3, 'a'), (5, 'a')");
    write(cluster.agent(1), "CREATE TABLE local (id)");
    awaitRows(cluster.agent(1), "1a,2a,3a,5a");
    cluster.stop(1);
    modifyOffline(
        1,
        replica ->
            replica.transact(session ->
                session.execute("INSERT INTO t (id, a) VALUES (4, 'b')")
                    + session.execute("UPDATE t SET a = 'b' WHERE id IN (2, 3)")));
    write(cluster.agent(0), "DELETE FROM t WHERE id IN (2, 5)");
    cluster.stop(0);
    modifyOffline(0, StaleNodeTest::collectTombstones);
    cluster.start(0);
  }

  @Test
  @Tag("long")
  void staleNodeKeepsItsDatabaseAndWritesWithOnePeer() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      ActorId actor = cluster.agent(1).actor();
      makeSecondNodeStale(cluster);
      cluster.start(1);

      awaitRows(cluster.agent(0), "1a,3b,4b");
      awaitRows(cluster.agent(1), "1a,3b,4b");
      assertThat(cluster.agent(1).actor()).isEqualTo(actor);
      write(cluster.agent(1), "INSERT INTO local VALUES (1)");
      await()
          .atMost(TIMEOUT)
          .until(() -> !cluster.agent(1).node().problems().has(ProblemCode.STALE));
    }
  }

  @Test
  @Tag("long")
  void staleNodeHasACriticalProblemUntilAPeerCanCompareKeys() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      makeSecondNodeStale(cluster);
      ProblemRegistry peerProblems = cluster.agent(0).node().problems();
      peerProblems.raise(ProblemCode.CORRUPT_DATABASE, "injected");
      cluster.start(1);

      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.agent(1).node().problems().has(ProblemCode.STALE));
      assertThat(ProblemCode.STALE.isCritical()).isTrue();
      // A node that claimed the deleting version would make its peer restore the deleted rows.
      ActorId peer = cluster.agent(0).actor();
      await()
          .during(Duration.ofSeconds(1))
          .atMost(Duration.ofSeconds(10))
          .until(() -> {
            var versions = cluster.agent(1).store().storedVersionVector().get(peer);
            return versions != null && versions.head().value() == 1;
          });
      peerProblems.clear(ProblemCode.CORRUPT_DATABASE);
      awaitRows(cluster.agent(0), "1a,3b,4b");
    }
  }

  @Test
  @Tag("long")
  void databaseThatAnEarlierReleaseSetAsideIsMerged() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      makeSecondNodeStale(cluster);
      Files.move(directory.resolve("1/db.sqlite"), directory.resolve("1/db.sqlite-behind-1"));
      cluster.start(1);

      awaitRows(cluster.agent(0), "1a,3b,4b");
      awaitRows(cluster.agent(1), "1a,3b,4b");
      await()
          .atMost(TIMEOUT)
          .until(() -> Files.exists(directory.resolve("1/db.sqlite-behind-1-done")));
    }
  }
}
