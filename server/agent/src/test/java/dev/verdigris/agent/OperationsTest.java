package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.store.Deadline;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the admin commands against a single node.
class OperationsTest {
  private static final ActorId OTHER = new ActorId(7, 9);
  private static final String VERSION = "{\"actor_id\":\"%s\",\"version\":%d}";

  @TempDir private Path directory;
  private Agent agent;
  private AdminClient admin;

  @BeforeEach
  void start() throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"),
        "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT);"
            + "CREATE TABLE named (id TEXT PRIMARY KEY, a TEXT);"
            + "CREATE TABLE person (id INTEGER PRIMARY KEY, a TEXT"
            + " UNIQUE);");
    agent =
        Agent.start(
            Config.parse(
                """
                db.path = '%1$s/state.db'
                db.schema_paths = ['%1$s/schema.sql']
                api.bind_addr = '127.0.0.1:0'
                gossip.bind_addr = '127.0.0.1:0'
                gossip.plaintext = true
                admin.uds_path = '%1$s/admin.sock'
                """
                    .formatted(directory),
                "test",
                Map.of()));
    admin = AdminClient.connect(directory.resolve("admin.sock"));
  }

  @AfterEach
  void stop() {
    admin.close();
    agent.close();
  }

  /// Sends a command and returns its replies: log lines as strings, and JSON values unchanged.
  private List<@Nullable Object> send(String command) {
    var received = new ArrayList<@Nullable Object>();
    admin.ask(
        command,
        new AdminClient.Replies() {
          @Override
          public void log(String message) {
            received.add(message);
          }

          @Override
          public void json(@Nullable Object value) {
            received.add(value);
          }
        });
    return received;
  }

  private Map<?, ?> sendForObject(String command) {
    return (Map<?, ?>) Objects.requireNonNull(send(command).getFirst());
  }

  private void write(String sql) throws InterruptedException {
    agent
        .store()
        .transact(
            Deadline.NONE,
            session -> {
              try (var statement = session.prepare(sql)) {
                statement.run();
              }
              return true;
            });
  }

  /// Applies a row change with sequence number 0 in a version of another actor.
  private void receive(long version, String value, int lastSeq) throws Exception {
    receive("t", version, value, lastSeq);
  }

  private void receive(String table, long version, String value, int lastSeq) throws Exception {
    var key = new PackedKey(new byte[] {1, 9, 1});
    var row = new Change(table, key, "a", SqlValue.of(value), 1, 1, new Seq(0));
    var chunk =
        new Changeset.Full(
            OTHER,
            new DbVersion(version),
            List.of(row),
            new SeqRange(new Seq(0), new Seq(0)),
            new Seq(lastSeq),
            new Timestamp(5L << 32));
    var done = new CompletableFuture<Boolean>();
    agent.store().apply(List.of(chunk), result -> done.complete(result != null));
    assertThat(done.get()).isTrue();
  }

  @Test
  void statusReportsIdentityDatabaseAndHealth() {
    assertThat(sendForObject("\"Version\"").get("version")).isInstanceOf(String.class);
    Map<?, ?> status = sendForObject("\"Status\"");
    assertThat(status.get("actor_id")).isEqualTo(agent.actor().toUuidString());
    assertThat(status.get("pid")).isEqualTo(ProcessHandle.current().pid());
    assertThat(status.get("database")).isEqualTo(directory.resolve("state.db").toString());
    assertThat(status.get("health")).isEqualTo("well");
    assertThat(sendForObject("\"Health\"").get("behind"))
        .asInstanceOf(InstanceOfAssertFactories.MAP)
        .containsEntry("versions", 0L);
    assertThat(sendForObject("{\"Cluster\":\"Lag\"}").get("versions")).isEqualTo(0L);
  }

  @Test
  void listsAndBlamesDiscardedWrites() throws Exception {
    write("INSERT INTO person VALUES (1, x'0ada')");
    receive("person", 1, "ida", 0);

    assertThat((List<?>) send("\"Conflicts\"").getFirst())
        .singleElement()
        .asInstanceOf(InstanceOfAssertFactories.MAP)
        .containsEntry("kind", "discarded")
        .containsKey("id")
        .containsEntry("value", "x'0ada'")
        .containsEntry("actor", agent.actor().toUuidString())
        .containsEntry("winner_value", "ida")
        .containsEntry("winner_actor", OTHER.toUuidString());
    assertThat(sendForObject("{\"Blame\":{\"table\":\"person\",\"key\":[\"1\"]}}").get("notes"))
        .asString()
        .contains("Discarded (id ", "): a = x'0ada'", "(overwrite with 'ida')");
    assertThat(agent.store().discardedWriteCount()).isEqualTo(1);
    assertThat(agent.store().recentDiscardedWriteCount()).isEqualTo(1);
  }

  @Test
  void listsConflictsFromConcurrentWrites() throws Exception {
    assertThat(send("\"Conflicts\"")).containsExactly(List.of());
    assertThat(sendForObject("\"Status\"").get("conflicts")).isNull();
    write("INSERT INTO person VALUES (17, 'ida')");
    receive("person", 1, "ida", 0);
    assertThat((List<?>) send("\"Conflicts\"").getFirst())
        .singleElement()
        .asInstanceOf(InstanceOfAssertFactories.MAP)
        .containsEntry("kind", "unique")
        .containsEntry("table_name", "person")
        .containsEntry("key", 17L)
        .containsEntry("columns", "a")
        .containsEntry("value", "ida")
        .containsEntry("other_key", 1L);
    assertThat(sendForObject("\"Status\"").get("conflicts")).isEqualTo(1L);
  }

  @Test
  void showsEffectiveConfiguration() {
    assertThat(send("\"Config\""))
        .singleElement()
        .asString()
        .contains("gossip.plaintext = true ", "# test line 5\n", "# db.ddl is not set\n");
  }

  @Test
  void checkpointEmptiesTheWriteAheadLog() throws Exception {
    write("INSERT INTO t VALUES (1, 'a')");
    assertThat(directory.resolve("state.db-wal")).isNotEmptyFile();
    assertThat(send("\"Checkpoint\"").toString()).contains("emptied");
    assertThat(directory.resolve("state.db-wal")).isEmptyFile();
  }

  @Test
  void vacuumShrinksFileWithoutInterruptingLiveQuery() throws Exception {
    write("INSERT INTO t SELECT value, hex(zeroblob(1000)) FROM generate_series(1, 3000)");
    URI api = URI.create("http://127.0.0.1:" + agent.apiAddresses().getFirst().getPort());
    try (Subscription ids =
        new VerdigrisClient(api, null)
            .subscribe(Statement.of("SELECT id FROM t WHERE id > 3000"))) {
      Iterator<LiveEvent> events = ids.iterator();
      assertThat(events.next()).isInstanceOf(LiveEvent.Start.class);
      assertThat(events.next()).isInstanceOf(LiveEvent.Complete.class);
      write("DELETE FROM t WHERE id > 100");
      assertThat(sendForObject("\"Status\"").get("database_free_bytes"))
          .asInstanceOf(InstanceOfAssertFactories.LONG)
          .isGreaterThan(4 << 20);
      var shrunk = "the database file was \\d+ MiB and is now 1 MiB; writes .* s";
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> // the live query may still have a read transaction open
              assertThat(send("{\"Vacuum\":{\"max_wait_seconds\":60}}").getLast())
                      .asString()
                      .matches(shrunk));
      assertThat(sendForObject("\"Status\"").get("database_free_bytes")).isEqualTo(0L);
      write("INSERT INTO t VALUES (5000, 'new')");
      assertThat(events.next())
          .isInstanceOfSatisfying(
              LiveEvent.Change.class, change -> assertThat(change.values()).containsExactly(5000L));
    }
  }

  @Test
  void detectsAndCorrectsVersionVectorMismatch() throws Exception {
    write("INSERT INTO t VALUES (1, 'a')");
    assertThat(sendForObject("{\"Sync\":\"CheckBookieConsistency\"}").get("ok")).isEqualTo(true);
    // Write to the store directly, so that the state machine does not learn of the version.
    receive(3, "b", 0);
    assertThatThrownBy(() -> send("{\"Sync\":\"CheckBookieConsistency\"}"))
        .isInstanceOf(ClientException.class)
        .hasMessageContaining("reconcile-gaps");
    assertThat(send("{\"Sync\":\"ReconcileGaps\"}").toString()).contains("1 differed");
    assertThat(sendForObject("{\"Sync\":\"CheckBookieConsistency\"}").get("ok")).isEqualTo(true);
    assertThat(send("{\"Sync\":\"ReconcileGaps\"}").toString()).contains("none differ");
  }

  @Test
  void describesCompletePartialAndUnknownVersions() throws Exception {
    write("INSERT INTO t VALUES (1, 'a')");
    assertThat(String.valueOf(version(agent.actor(), 1))).contains("db_version=1", "last_seq=");
    assertThat(version(agent.actor(), 2)).isNull();
    assertThatThrownBy(() -> version(OTHER, 1)).hasMessageContaining("unknown actor");
    receive(2, "b", 1);
    send("{\"Sync\":\"ReconcileGaps\"}");
    assertThat(version(OTHER, 1)).isNull();
    assertThat(version(OTHER, 2))
        .isEqualTo(
            Map.of(
                "partial",
                Map.of("last_seq", 1L, "seqs", List.of(List.of(0L, 0L)), "ts", 5L << 32)));
  }

  private @Nullable Object version(ActorId actor, long version) {
    return send("{\"Actor\":{\"Version\":" + VERSION.formatted(actor, version) + "}}").getFirst();
  }

  @Test
  void mergeParkedSucceedsOrReportsTheReason() throws Exception {
    receive(1, "b", 0);
    receive(2, "b", 1);
    receive("named", 4, "b", 0); // with an integer key
    send("{\"Sync\":\"ReconcileGaps\"}");
    assertThat(mergeParked(1)).contains("is merged");
    assertThatThrownBy(() -> mergeParked(2)).hasMessageContaining("missing");
    assertThatThrownBy(() -> mergeParked(3)).hasMessageContaining("has not been received");
    assertThatThrownBy(() -> mergeParked(4)).hasMessageContaining("different type");
  }

  private String mergeParked(long version) {
    return send("{\"Sync\":{\"ProcessBufferedChanges\":" + VERSION.formatted(OTHER, version) + "}}")
        .toString();
  }

  @Test
  void shutdownRequiresARegisteredHandler() throws Exception {
    assertThatThrownBy(() -> send("\"Shutdown\"")).hasMessageContaining("another program");
    var shutdownRequested = new CompletableFuture<Boolean>();
    agent.onShutdownRequest(() -> shutdownRequested.complete(true));
    send("\"Shutdown\"");
    assertThat(shutdownRequested.get()).isTrue();
  }

  @Test
  void respondsToCorrosionOnlyCommands() {
    assertThat(send("\"ReloadDicts\"").toString()).contains("nothing to reload");
    assertThatThrownBy(() -> send("{\"Plumtree\":\"Stats\"}"))
        .hasMessageContaining("cluster stats");
  }
}
