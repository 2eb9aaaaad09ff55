package dev.verdigris.agent;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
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

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path target = to.resolve(from.relativize(file));
        Files.createDirectories(requireNonNull(target.getParent()));
        Files.copy(file, target);
      }
    }
  }

  @Test
  void restoredNodeRejectsLostChangeUnderAnIdThatAnotherClientHadResumed() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      Agent agent = cluster.agent(1);
      UUID id = subscribe(agent);
      insertAndPublish(agent, "INSERT INTO t VALUES (1, 'a')");
      cluster.stop(1);
      copy(directory.resolve("1"), directory.resolve("image"));
      cluster.start(1);
      insertAndPublish(cluster.agent(1), "INSERT INTO t VALUES (2, 'b')");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(values(cluster.agent(0))).isEqualTo("a,b"));
      cluster.stop(1);
      Files.move(directory.resolve("1"), directory.resolve("lost"));
      Files.move(directory.resolve("image"), directory.resolve("1"));
      cluster.partition(List.of(0), List.of(1));
      cluster.start(1);
      Agent restored = cluster.agent(1);
      ActorId actor = restored.actor();
      assertThat(resumes(restored, id, 1)).isTrue();
      insertAndPublish(restored, "INSERT INTO t VALUES (3, 'c')");

      cluster.heal();
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> !restored.actor().equals(actor));

      assertThat(resumes(restored, id, 2)).isFalse();
    }
  }

  private static UUID subscribe(Agent agent) {
    LiveQueries live = agent.node().liveQueries();
    UUID id = live.subscribe("SELECT v FROM t", Statement::expandedSql, new Start.Changes()).id();
    live.awaitPublished();
    return id;
  }

  private static void insertAndPublish(Agent agent, String sql) {
    execute(agent, sql);
    agent.node().liveQueries().awaitPublished();
  }

  private static boolean resumes(Agent agent, UUID id, long after) {
    return agent.node().liveQueries().subscribeExisting(id, new Start.After(after)) != null;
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
            .untilAsserted(() ->
                assertThat(values(agent))
                    .isEqualTo(
                        "inserted by clone,inserted by original,"
                            + "updated by clone,updated by original"));
      }
      assertThat(cluster.agent(2).actor()).isNotEqualTo(cluster.agent(1).actor());
    }
  }
}
