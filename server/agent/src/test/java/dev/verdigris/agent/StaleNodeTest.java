package dev.verdigris.agent;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests a node that was offline while its peers garbage-collected tombstones.
@Timeout(120)
class StaleNodeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static void awaitRows(Agent agent, String rows) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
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

  /// Garbage-collects tombstones, as a node does once every member has received its deletions.
  private static void collectTombstones(Replica replica) {
    for (int pass = 0; pass < 2; pass++) { // the first pass raises the initial causal length
      replica.reap(_ -> new Reaper.Rule(Long.MAX_VALUE, null));
    }
    long now = System.currentTimeMillis() / 1_000;
    replica.saveGcState(
        new TombstoneGcState(
            now,
            now - 1,
            0,
            replica.initialCausalLength(),
            false,
            Duration.ofDays(9),
            Collections.emptySortedMap()));
  }

  @Test
  @Tag("long")
  void staleNodeRestartsAsNewActorAndReplaysItsWrites() throws Exception {
    try (var cluster =
        new TestCluster(3, directory, "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a);")) {
      write(cluster.agent(0), "INSERT INTO t VALUES (1, 'a'), (2, 'a'), (3, 'a')");
      awaitRows(cluster.agent(2), "1a,2a,3a");
      ActorId oldActor = cluster.agent(2).actor();
      cluster.stop(2);
      var unreplicated = new ArrayList<Commit>();
      modifyOffline(
          2,
          replica ->
              unreplicated.add(
                  requireNonNull(
                      replica
                          .transact(
                              session ->
                                  session.execute("INSERT INTO t VALUES (4, 'b')")
                                      + session.execute("UPDATE t SET a = 'b' WHERE id > 1"))
                          .commit())));
      write(cluster.agent(0), "DELETE FROM t WHERE id = 2");
      awaitRows(cluster.agent(1), "1a,3a");
      for (int node = 0; node < 2; node++) {
        cluster.stop(node);
        modifyOffline(node, StaleNodeTest::collectTombstones);
        cluster.start(node);
      }

      cluster.start(2);
      Agent restarted = cluster.agent(2);
      Thread failureWatcher =
          Thread.ofPlatform()
              .daemon()
              .start(
                  () -> {
                    try {
                      restarted.awaitFailure();
                    } catch (InterruptedException _) {
                      Thread.currentThread().interrupt();
                    }
                  });
      await().atMost(TIMEOUT).until(restarted::actor, actor -> !actor.equals(oldActor));
      for (int node = 0; node < 3; node++) {
        awaitRows(cluster.agent(node), "1a,3b,4b");
      }
      assertThat(failureWatcher.isAlive()).as("the node has not failed").isTrue();
      await()
          .atMost(TIMEOUT)
          .until(() -> directory.resolve("2/db.sqlite-behind-1-done").toFile().exists());
      Commit replayed = unreplicated.getFirst();
      var position = new Position(oldActor, replayed.epochId(), replayed.version().value());
      assertThatNoException()
          .isThrownBy(
              () ->
                  cluster
                      .agent(0)
                      .node()
                      .positions()
                      .awaitApplied(List.of(position), Deadline.after(Duration.ofSeconds(90))));
    }
  }
}
