package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.config.Config;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests an empty node that joins a cluster with a large database.
@Timeout(120)
class NewNodeTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a);";

  /// Inserts more than [SnapshotSender#BYTES_MIN].
  private static final String MUCH =
      "INSERT INTO t SELECT value, hex(randomblob(500)) FROM generate_series(1, 33000)";

  @TempDir private Path folder;

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static String read(Agent agent, String sql) {
    return agent
        .store()
        .<String, RuntimeException>query(
            Deadline.after(SOON),
            session -> {
              try (Statement row = session.prepare(sql)) {
                return row.step() ? String.valueOf(row.columnText(0)) : "none";
              }
            });
  }

  /// @param peer the node to bootstrap from; null for the first node
  private Agent start(String name, @Nullable Agent peer) throws Exception {
    return Agent.start(
        Config.parse(
            """
            [db]
            path = "%1$s/%2$s/state.db"
            schema_paths = ["%1$s/schema.sql"]
            [api]
            bind_addr = "127.0.0.1:0"
            [gossip]
            bind_addr = "127.0.0.1:0"
            plaintext = true
            bootstrap = [%3$s]
            [admin]
            uds_path = "%1$s/%2$s/admin.sock"
            """
                .formatted(
                    folder,
                    name,
                    peer == null ? "" : "\"127.0.0.1:" + peer.gossipAddress().getPort() + '"'),
            name,
            Map.of()));
  }

  private static Thread process(Agent agent) {
    return Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                agent.awaitFailure();
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            });
  }

  private static void awaitEqual(Agent one, Agent other) {
    await()
        .atMost(SOON)
        .untilAsserted(() -> assertThat(digest(one.store())).isEqualTo(digest(other.store())));
  }

  private static List<Object> digest(Store store) {
    return List.of(store.digest(), store.books());
  }

  @Test
  void itBeginsAnewWithASnapshotAndAllThatWasWrittenMeanwhile() throws Exception {
    Files.writeString(folder.resolve("schema.sql"), SCHEMA);
    try (Agent before = start("old", null)) {
      write(before, MUCH);
      write(before, "CREATE TABLE of_one_node (secret)");
    }
    try (Agent old = start("old", null)) { // after a restart, it no longer broadcasts these rows
      try (Agent fresh = start("fresh", old)) {
        ActorId first = fresh.actor();
        write(fresh, "INSERT INTO t VALUES (-1, 'of the new node')");
        Thread process = process(fresh);
        write(old, "INSERT INTO t VALUES (-2, 'of the old node')");
        await().atMost(SOON).until(fresh::actor, actor -> !actor.equals(first));
        awaitEqual(fresh, old);
        assertThat(read(fresh, "SELECT count(*) FROM t")).isEqualTo("33002");
        assertThat(
                read(fresh, "SELECT count(*) FROM sqlite_schema" + " WHERE name = 'of_one_node'"))
            .isEqualTo("0");
        write(fresh, "UPDATE t SET a = 'later' WHERE id = 7");
        awaitEqual(fresh, old);
        assertThat(process.isAlive()).as("the node has not failed").isTrue();
      }
      assertThat(folder.resolve("fresh/state.db.taking")).doesNotExist();
      assertThat(folder.resolve("old/state.db.giving")).doesNotExist();
    }
  }
}
