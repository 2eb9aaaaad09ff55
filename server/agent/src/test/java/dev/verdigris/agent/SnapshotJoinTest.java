package dev.verdigris.agent;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.Start;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Position;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.IdempotencyKeys;
import dev.verdigris.store.database.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests an empty node that joins a cluster with a large database.
@Timeout(120)
@Tag("long")
class SnapshotJoinTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a);";

  /// Inserts more than [dev.verdigris.sync.SnapshotPolicy#bytesMin].
  private static final String BULK_INSERT =
      "INSERT INTO t SELECT value, hex(randomblob(500)) FROM generate_series(1, 33000)";

  @TempDir private Path directory;

  private static void write(Agent agent, String sql) {
    agent.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private static String read(Agent agent, String sql) {
    return agent
        .store()
        .<String, RuntimeException>query(
            Deadline.after(TIMEOUT),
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
            bind_addr = "127.0.0.1:%4$d"
            plaintext = true
            bootstrap = [%3$s]
            [admin]
            uds_path = "%1$s/%2$s/admin.sock"
            """
                .formatted(
                    directory,
                    name,
                    peer == null ? "" : "\"127.0.0.1:" + peer.gossipAddress().getPort() + '"',
                    ReservedPort.reserve().number()),
            name,
            Map.of()));
  }

  private static Thread watchForFailure(Agent agent) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            agent.awaitFailure();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private static void awaitEqual(Agent one, Agent other) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(digest(one.store())).isEqualTo(digest(other.store())));
  }

  private static List<Object> digest(Store store) {
    return List.of(store.digest(), store.versionVector());
  }

  @Test
  void joiningNodeRestartsFromSnapshotAndKeepsConcurrentWrites() throws Exception {
    Files.writeString(directory.resolve("schema.sql"), SCHEMA);
    try (Agent before = start("old", null)) {
      write(before, BULK_INSERT);
      write(before, "CREATE TABLE of_one_node (secret)");
    }
    try (Agent existing =
        start("old", null)) { // after a restart, it no longer broadcasts these rows
      try (Agent joining = start("fresh", existing)) {
        ActorId initialActor = joining.actor();
        UUID subscription =
            joining
                .node()
                .liveQueries()
                .subscribe(
                    "SELECT id FROM t WHERE id IN (1, 2)",
                    Statement::expandedSql,
                    new Start.Changes())
                .id();
        var key = new IdempotencyKeys.Key("user", "key");
        var entry = new IdempotencyKeys.Entry("request", "result", null);
        Position position =
            joining
                .store()
                .transact(
                    Deadline.NONE,
                    session -> {
                      session.execute("INSERT INTO t VALUES (-1, 'of the new node')");
                      session.saveIdempotencyKey(key, entry, Instant.now());
                      return requireNonNull(session.pendingPosition());
                    })
                .value();
        Thread failureWatcher = watchForFailure(joining);
        write(existing, "INSERT INTO t VALUES (-2, 'of the old node')");
        await().atMost(TIMEOUT).until(joining::actor, actor -> !actor.equals(initialActor));
        awaitEqual(joining, existing);
        assertThat(read(joining, "SELECT count(*) FROM t")).isEqualTo("33002");
        assertThat(
                read(joining, "SELECT count(*) FROM sqlite_schema" + " WHERE name = 'of_one_node'"))
            .isEqualTo("0");
        for (Agent each : List.of(joining, existing)) {
          each.node().positions().awaitApplied(List.of(position), Deadline.after(TIMEOUT));
        }
        assertThat(
                joining
                    .store()
                    .transact(
                        Deadline.NONE,
                        session -> entry.equals(session.findIdempotencyKey(key, Instant.now())))
                    .value())
            .as("the idempotency key is kept")
            .isTrue();
        joining.node().liveQueries().awaitPublished();
        assertThat(joining.node().liveQueries().info(subscription))
            .as("the subscription is kept, and its result updated")
            .isNotNull()
            .returns(2L, LiveInfo::rows);
        write(joining, "UPDATE t SET a = 'later' WHERE id = 7");
        awaitEqual(joining, existing);
        assertThat(failureWatcher.isAlive()).as("the node has not failed").isTrue();
      }
      assertThat(directory.resolve("fresh/state.db.taking")).doesNotExist();
      assertThat(directory.resolve("old/state.db.giving")).doesNotExist();
    }
  }
}
