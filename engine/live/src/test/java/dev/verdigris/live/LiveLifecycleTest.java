package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the lifecycle of live queries: restarts, crashes, slow clients, expiry and schema changes.
@Order(2)
class LiveLifecycleTest {
  private static final String ALL = "SELECT * FROM tests";

  @TempDir private Path directory = Path.of("");

  private final List<LiveNode> nodes = new ArrayList<>();
  private LiveNode node;

  private LiveNode open(Path where) {
    var opened = new LiveNode(where, 1);
    nodes.add(opened);
    return opened;
  }

  @BeforeEach
  void begin() {
    node = open(directory);
    node.write("INSERT INTO tests VALUES (1, 'a')");
  }

  @AfterEach
  void close() {
    nodes.forEach(LiveNode::close);
  }

  private UUID subscribeAndWriteTwoChanges() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    node.write("INSERT INTO tests VALUES (2, 'b')");
    node.write("INSERT INTO tests VALUES (3, 'c')");
    assertThat(subscriber.lines()).hasSize(2);
    return subscriber.subscription().id();
  }

  @Test
  void idsAndRowsSurviveRestart() {
    UUID id = subscribeAndWriteTwoChanges();
    node.close();
    node = open(directory);
    var resumed = node.subscribeExisting(id, new Start.After(1));
    node.write("UPDATE tests SET text = 'd' WHERE id = 2");
    assertThat(resumed.lines())
        .containsExactly(
            "{\"change\":[\"insert\",3,[3,\"c\"],2]}", "{\"change\":[\"update\",2,[2,\"d\"],3]}");
    assertThat(node.subscribe(ALL).subscription().id()).isEqualTo(id);
  }

  @Test
  void publishesWritesMadeWhileClosedAfterRestart() {
    UUID id = subscribeAndWriteTwoChanges();
    node.live().close();
    node.write("DELETE FROM tests WHERE id = 1", "INSERT INTO tests VALUES (4, 'e')");
    node.close();
    node = open(directory);
    assertThat(node.subscribeExisting(id, new Start.After(2)).lines())
        .containsExactly(
            "{\"change\":[\"insert\",4,[4,\"e\"],3]}", "{\"change\":[\"delete\",1,[1,\"a\"],4]}");
  }

  /// Copies the files of the running node, which simulates the state that a killed process leaves.
  private Path copyAsIfKilled() throws IOException {
    Path copy = directory.resolve("copy");
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(path -> !path.startsWith(copy)).toList()) {
        Path to = copy.resolve(directory.relativize(file).toString());
        if (Files.isRegularFile(file)) {
          Files.createDirectories(to.getParent());
          Files.copy(file, to);
        }
      }
    }
    return copy;
  }

  @Test
  void idsAndRowsSurviveProcessCrash() throws IOException {
    UUID id = subscribeAndWriteTwoChanges();
    LiveNode recovered = open(copyAsIfKilled());
    var resumed = recovered.subscribeExisting(id, new Start.After(1));
    recovered.write("DELETE FROM tests WHERE id = 3");
    assertThat(resumed.lines())
        .containsExactly(
            "{\"change\":[\"insert\",3,[3,\"c\"],2]}", "{\"change\":[\"delete\",3,[3,\"c\"],3]}");
  }

  @Test
  void discardsStoredResultsAfterHostCrash() throws IOException {
    UUID id = subscribeAndWriteTwoChanges();
    Path copy = copyAsIfKilled();
    try (Connection results = ResultTables.writer(copy.resolve("live-1"))) {
      results.exec("PRAGMA application_id = 2"); // Not a valid boot ID, which is always odd.
    }
    LiveNode recovered = open(copy);
    assertThat(recovered.live().subscribeExisting(id, new Start.Rows())).isNull();
    assertThat(recovered.subscribe(ALL).lines()).hasSize(5);
  }

  @Test
  void durableQuerySurvivesHostCrashAndContinuesItsChangeIds() throws IOException {
    UUID id = subscribeAndWriteTwoChanges();
    var subscriber = node.subscribeExisting(id, new Start.After(2));
    node.live().makeDurable(id, () -> false);
    node.write("INSERT INTO tests VALUES (4, 'd')");
    assertThat(subscriber.lines()).hasSize(1);
    Path copy = copyAsIfKilled();
    Files.delete(ChangeJournal.file(copy.resolve("live-1"))); // It is never synced.
    try (Store store = TestStores.open(copy.resolve("1.db"), 1, List.of(LiveNode.SCHEMA))) {
      TestStores.write(store, "DELETE FROM tests WHERE id = 4"); // as if that write was lost
    }

    LiveNode recovered = open(copy);

    assertThat(recovered.subscribeExisting(id, new Start.After(3)).lines())
        .containsExactly("{\"change\":[\"delete\",4,[4,\"d\"],4]}");
    assertThat(syncsChanges(recovered)).isTrue();
  }

  @Test
  void syncingStartsOnceReadersAllowItAndEndsWithTheLastDurableQuery() {
    var subscriber = node.subscribe(ALL);
    UUID id = subscriber.subscription().id();
    subscriber.lines();
    try (Connection reader = ResultTables.reader(node.results())) {
      reader.exec("BEGIN; SELECT * FROM query");
      assertThatThrownBy(() -> node.live().makeDurable(id, () -> true))
          .isInstanceOf(SubscriptionRejectedException.class);
      node.live().awaitPublished();
      assertThat(syncsChanges(node)).as("while pages may be unsynced").isFalse();
    }
    node.advanceClock(Duration.ofSeconds(1));
    node.live().awaitPublished();
    assertThat(syncsChanges(node)).isTrue();

    subscriber.close();
    node.advanceClock(LiveConfig.IDLE_TIMEOUT_DEFAULT);
    node.live().awaitPublished();
    assertThat(syncsChanges(node)).isFalse();
  }

  @Test
  void durableSubscriptionIsSyncedAtOnceAndAfterCleanRestart() {
    UUID id = subscribeAndWriteTwoChanges();
    node.live().makeDurable(id, () -> false);
    assertThat(syncsChanges(node)).as("when the client gets the ID").isTrue();

    node.close();
    ResultTables.prepare(node.results());
    assertThat(syncsChanges(node)).as("during the start").isTrue();
    node = open(directory);
    assertThat(syncsChanges(node)).as("before the client has resumed").isTrue();
  }

  private static boolean syncsChanges(LiveNode node) {
    try (Connection results = ResultTables.reader(node.results())) {
      return ResultTables.syncsChanges(results);
    }
  }

  @Test
  void syncedChangesSurviveHostCrash() throws IOException {
    UUID id;
    Path copy;
    try (LiveNode synced = LiveNode.withSyncedChanges(directory, 2)) {
      var subscriber = synced.subscribe(ALL);
      id = subscriber.subscription().id();
      subscriber.lines();
      synced.write("INSERT INTO tests VALUES (1, 'a')");
      synced.write("INSERT INTO tests VALUES (2, 'b')");
      assertThat(subscriber.lines()).hasSize(2);
      copy = copyAsIfKilled();
    }
    Files.delete(ChangeJournal.file(copy.resolve("live-2"))); // It is never synced.

    try (LiveNode recovered = LiveNode.withSyncedChanges(copy, 2)) {
      assertThat(recovered.subscribeExisting(id, new Start.After(1)).lines())
          .containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],2]}");
    }
  }

  @Test
  void queryWithoutSubscribersExpires() {
    var subscriber = node.subscribe(ALL);
    UUID id = subscriber.subscription().id();
    subscriber.lines();
    subscriber.close();
    node.advanceClock(Duration.ofMinutes(9));
    node.live().awaitPublished();
    assertThat(node.live().info(id)).isNotNull();
    node.advanceClock(Duration.ofMinutes(2));
    LiveNode.await().until(() -> node.live().info(id) == null);
    assertThat(node.live().subscribeExisting(id, new Start.Rows())).isNull();
    assertThat(node.subscribe(ALL).subscription().id()).isNotEqualTo(id);
  }

  @Test
  void idleQueryWithSubscriberDoesNotExpire() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    for (int i = 0; i < 30; i++) {
      node.advanceClock(Duration.ofMinutes(1));
      node.live().awaitPublished();
    }
    node.write("DELETE FROM tests");
    assertThat(subscriber.lines()).hasSize(1);
  }

  @Test
  void resumingFromExpiredChangeFailsWithError() {
    var subscriber = node.subscribe(ALL);
    UUID id = subscriber.subscription().id();
    subscriber.lines();
    for (int i = 0; i < 600; i++) {
      node.write("UPDATE tests SET text = " + i + " WHERE id = 1");
      node.live().awaitPublished();
    }
    assertThat(node.subscribeExisting(id, new Start.After(1)).lines()).hasSize(599);
    for (int i = 0; i < 2; i++) {
      node.advanceClock(LiveConfig.CHANGE_RETENTION_DEFAULT);
      node.live().awaitPublished();
    }
    var late = node.subscribeExisting(id, new Start.After(1));
    assertThat(late.lines())
        .containsExactly(
            "{\"error\":\"subscription already deleted older " + "changes, min change id: 101\"}");
    assertThat(late.events().isEnded()).isTrue();
    assertThat(node.subscribeExisting(id, new Start.After(100)).lines()).hasSize(500);
  }

  @Test
  void pausedClientReceivesAllChangesLater() {
    var slow = node.subscribe(ALL);
    slow.lines();
    for (int i = 0; i < 20; i++) {
      node.write("UPDATE tests SET text = printf('%0*d', 50000, " + i + ") WHERE id = 1");
      node.live().awaitPublished();
    }
    List<String> lines = slow.lines();
    assertThat(lines).hasSize(20);
    for (int i = 0; i < 20; i++) {
      assertThat(lines.get(i)).endsWith("," + (i + 1) + "]}");
    }
    node.write("DELETE FROM tests");
    assertThat(slow.lines()).hasSize(1);
  }

  @Test
  void slowClientReceivesLargeResultAndLaterChanges() {
    node.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < 20000) "
            + "INSERT INTO tests SELECT i, 'a text of a certain length' FROM n");
    node.subscribe(ALL).lines();
    var slow = node.subscribe(ALL);
    assertThat(slow.next()).isNotNull();
    node.write("DELETE FROM tests WHERE id > 10");
    List<String> rest = slow.lines();
    assertThat(rest.stream().filter(line -> line.startsWith("{\"row\"")).count())
        .isGreaterThan(10_000);
    assertThat(rest.stream().filter(line -> line.startsWith("{\"change\":[\"delete\"")).count())
        .isEqualTo(20_000 - 10);
  }

  @Test
  void addedColumnEndsOnlyQueriesWhoseColumnsChange() {
    var named = node.subscribe("SELECT id, text FROM tests");
    var all = node.subscribe(ALL);
    named.lines();
    all.lines();
    node.applySchema("CREATE TABLE tests(id INTEGER PRIMARY KEY NOT NULL, text TEXT, n)");
    assertThat(named.lines()).isEmpty();
    assertThat(all.lines())
        .containsExactly(
            "{\"error\":\"a schema change altered the columns of the result: subscribe again\"}");
    node.write("INSERT INTO tests VALUES (2, 'b', 3)");
    assertThat(named.lines()).containsExactly("{\"change\":[\"insert\",2,[2,\"b\"],1]}");
  }

  @Test
  void recreatedViewIsReevaluated() {
    node.write(
        "INSERT INTO tests VALUES (2, 'b')",
        "CREATE VIEW seen AS SELECT text FROM tests WHERE id = 1");
    var subscriber = node.subscribe("SELECT * FROM seen");
    assertThat(subscriber.lines()).contains("{\"row\":[1,[\"a\"]]}");
    node.write("DROP VIEW seen", "CREATE VIEW seen AS SELECT text FROM tests WHERE id = 2");
    assertThat(subscriber.lines())
        .containsExactly(
            "{\"change\":[\"insert\",2,[\"b\"],1]}", "{\"change\":[\"delete\",1,[\"a\"],2]}");
  }

  @Test
  void newIndexSwitchesQueriesToIncrementalPlan() {
    // Enough queries that some are replanned by the thread that first planned them.
    for (int i = 0; i < 10; i++) {
      node.subscribe("SELECT name, count(*) + " + i + " FROM child GROUP BY name").lines();
    }
    assertThat(node.live().list())
        .extracting(LiveInfo::strategy)
        .containsOnly(LiveInfo.Strategy.WHOLE);
    node.applySchema(
        """
        CREATE TABLE child(id INTEGER PRIMARY KEY NOT NULL, parent_id INTEGER, name TEXT);
        CREATE INDEX child_name ON child(name);
        """);
    node.live().awaitPublished();
    assertThat(node.live().list())
        .extracting(LiveInfo::strategy)
        .containsOnly(LiveInfo.Strategy.KEYED);
  }

  @Test
  void resultWriteFailureEndsStreamsAndReopens() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    try (Connection outside = ResultTables.writer(node.results())) {
      outside.exec("DROP TABLE change");
    }
    node.write("INSERT INTO tests VALUES (2, 'b')");
    LiveNode.await().until(() -> subscriber.next() != null);
    node.advanceClock(Duration.ofNanos(LiveEngine.MAINTENANCE_INTERVAL_NANOS)); // The commit fails.
    LiveNode.await().until(() -> subscriber.next() != null);
    assertThat(subscriber.events().isEnded()).isTrue();
    LiveNode.await()
        .ignoreExceptionsInstanceOf(SubscriptionRejectedException.class)
        .until(() -> node.subscribe(ALL).linesWithoutTimes().size() == 4);
  }

  @Test
  @Tag("long")
  void walRestartsDespiteHeldSnapshots() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    long before = node.store().stats().wal().restarts();
    LiveNode.await()
        .until(() -> {
          node.write("INSERT OR REPLACE INTO wide VALUES (x'', '', randomblob(4000000))");
          return node.store().stats().wal().restarts() > before;
        });
    node.write("INSERT INTO tests VALUES (3, 'c')");
    assertThat(subscriber.lines()).singleElement().asString().contains("[3,\"c\"]");
  }

  @Test
  void endlessQueriesBlockNeitherOtherQueriesNorShutdown() {
    for (int i = 0; i < 2 * LiveQueries.RUNNERS; i++) {
      node.subscribe(
          "SELECT count(*) FROM tests, (WITH RECURSIVE n(i) AS (SELECT "
              + i
              + " UNION ALL SELECT i + 1 FROM n) SELECT i FROM n)");
    }
    var quick = node.subscribe(ALL);
    LiveNode.await().until(() -> quick.next() != null);
  }

  /// More rows change than are tracked by key, so the query is fully re-evaluated.
  @Test
  void publishesTransactionThatExceedsKeyTrackingLimit() {
    var subscriber = node.subscribe(ALL);
    subscriber.lines();
    int rows = TouchedRows.KEYS_MAX + 1_000;
    node.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < "
            + rows
            + ") INSERT INTO tests SELECT i, 'x' FROM n");
    assertThat(subscriber.lines()).hasSize(rows - 1);
    node.write("DELETE FROM tests WHERE id = 5");
    assertThat(subscriber.lines())
        .containsExactly("{\"change\":[\"delete\",5,[5,\"x\"]," + rows + "]}");
  }

  @Test
  void largeTransactionDelaysOnlyHeavilyAffectedQueries() {
    int rows = 2 * WriteEvaluator.SLICES_PER_STEP_MAX;
    node.write(
        "WITH n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < "
            + rows
            + ") INSERT INTO tests SELECT i, 'x' FROM n");
    var large = node.subscribe(ALL);
    var small = node.subscribe("SELECT id FROM parent");
    large.lines();
    small.lines();
    UUID id = large.subscription().id();
    var largeQueryLastChange = new CompletableFuture<Long>();
    assertThat(
            small
                .events()
                .next(() ->
                    largeQueryLastChange.complete(
                        Objects.requireNonNull(node.live().info(id)).lastChange())))
        .isNull();
    node.write("UPDATE tests SET text = 'y'", "INSERT INTO parent VALUES (1, 'p')");
    assertThat(largeQueryLastChange.join()).isZero();
    assertThat(large.lines()).hasSize(rows);
    node.write("UPDATE tests SET text = 'z' WHERE id = 7");
    assertThat(large.lines())
        .containsExactly("{\"change\":[\"update\",7,[7,\"z\"]," + (rows + 1) + "]}");
  }

  @Test
  void creatingLocalTableDoesNotBlockNewSubscriptions() {
    node.subscribe(ALL).lines();
    node.write("CREATE TABLE own(x)");
    assertThat(node.subscribe("SELECT id FROM tests").lines()).hasSize(3);
  }

  @Test
  void newSubscriptionWorksAfterAllQueriesExpired() {
    node.subscribe(ALL).close();
    node.live().awaitPublished();
    node.advanceClock(Duration.ofMinutes(11));
    LiveNode.await().until(() -> node.live().list().isEmpty());
    node.advanceClock(Duration.ofMinutes(1));
    node.live().awaitPublished();
    node.write("INSERT INTO tests VALUES (2, 'b')");
    var subscriber = node.subscribe(ALL);
    assertThat(subscriber.lines()).hasSize(4);
    node.write("INSERT INTO tests VALUES (3, 'c')");
    assertThat(subscriber.lines()).hasSize(1);
  }
}
