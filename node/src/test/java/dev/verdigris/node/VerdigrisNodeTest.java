package dev.verdigris.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.verdigris.node.VerdigrisException.Code;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Timeout(120)
class VerdigrisNodeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String ENDLESS =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n";

  @TempDir private Path directory;
  private VerdigrisNode node;

  @BeforeEach
  void start() {
    node = VerdigrisNode.builder(directory.resolve("a")).start();
    node.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, v)");
  }

  @AfterEach
  void close() {
    node.close();
  }

  private static void assertFails(Code code, String message, ThrowingCallable operation) {
    assertThatThrownBy(operation)
        .isInstanceOfSatisfying(VerdigrisException.class, e -> assertThat(e.code()).isEqualTo(code))
        .hasMessageContaining(message);
  }

  @Test
  void valuesOfEveryTypeAreEqualInQueriesAndLiveQueries() throws InterruptedException {
    String select = "SELECT ? a, ? b, ? c, ? d, ? e, ? f, ? g, ? h, v FROM t";
    Object[] values = {
      null, true, Long.MIN_VALUE, 2.0, 0.1 + 0.2, "'\"\n\0é😀", new byte[] {0, -1}, new byte[0]
    };
    node.execute("INSERT INTO t VALUES (1, ?)", 7);

    Row row = node.query(select, values).getFirst();

    assertThat(row.values())
        .containsExactly(
            null, 1L, Long.MIN_VALUE, 2.0, 0.1 + 0.2, values[5], values[6], values[7], 7L);
    try (LiveQuery live = node.subscribe(select, values)) {
      assertThat(live.take())
          .isInstanceOfSatisfying(
              LiveEvent.Snapshot.class,
              snapshot -> assertThat(snapshot.rows().values()).containsExactly(row));
    }
  }

  @Test
  void executeCountsOnlyTheRowsOfItsOwnStatement() {
    assertThat(node.execute("INSERT INTO t VALUES (1, 1), (2, 2)")).isEqualTo(2);
    assertThat(node.execute("SELECT * FROM t")).isZero();
    assertThat(node.execute("WITH n AS (SELECT 5) UPDATE t SET v = (SELECT * FROM n)"))
        .isEqualTo(2);
    assertThat(node.execute("CREATE INDEX by_value ON t (v)")).isZero();
    assertThat(node.execute("-- comment\nupdate t set v = 0")).isEqualTo(2);
    assertThat(node.execute("CREATE TABLE local_only (v)")).isZero();
  }

  @Test
  void rowGettersRejectWrongTypesAndUnknownColumns() {
    Row row = node.query("SELECT 1 AS n, NULL AS missing").getFirst();

    assertThat(row.getLong("N")).isOne();
    assertThat(row.getString("missing")).isNull();
    assertThatThrownBy(() -> row.getLong("missing"))
        .hasMessage("column missing is NULL, not an INTEGER");
    assertThatThrownBy(() -> row.getString("n")).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> row.get("x")).hasMessageContaining("[n, missing]");
  }

  @Test
  void transactionSeesItsWritesAndReturnsGeneratedKeys() {
    long key =
        node.transaction(tx -> {
          long id = tx.query("INSERT INTO t (v) VALUES (1) RETURNING id").getFirst().getLong("id");
          assertThat(tx.execute("UPDATE t SET v = v + 1 WHERE id = ?", id)).isOne();
          return id;
        });

    assertThat(node.query("SELECT id, v FROM t").getFirst().values()).containsExactly(key, 2L);
  }

  @Test
  void exceptionFromCallbackRollsBackAndIsRethrown() {
    var thrown = new IllegalStateException("abandoned");

    assertThatThrownBy(() ->
            node.transaction(tx -> {
              tx.execute("INSERT INTO t VALUES (1, 1)");
              throw thrown;
            }))
        .isSameAs(thrown);
    assertThat(node.query("SELECT * FROM t")).isEmpty();
  }

  @Test
  void warnsOfTableThatDoesNotReplicate() {
    var logger = (Logger) LoggerFactory.getLogger(VerdigrisNode.class);
    var appender = new ListAppender<ILoggingEvent>();
    appender.start();
    logger.addAppender(appender);
    try {
      node.execute("CREATE TABLE without_key (v)");
    } finally {
      logger.detachAppender(appender);
    }

    assertThat(appender.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.contains("without_key"));
  }

  @Test
  void rejectsMisuseOfCallbacks() {
    Transaction escaped = node.transaction(tx -> tx);

    assertThatThrownBy(() -> escaped.execute("DELETE FROM t"))
        .hasMessageContaining("only inside its callback");
    assertThatThrownBy(() -> node.transaction(_ -> node.execute("DELETE FROM t")))
        .hasMessageContaining("must not call its node");
    assertThatThrownBy(() -> node.forEachRow(_ -> node.close(), "SELECT 1"))
        .hasMessageContaining("must not call its node");
  }

  @Test
  void reportsEachKindOfFailureWithItsCode() {
    node.execute("INSERT INTO t VALUES (1, 1)");

    assertFails(Code.CONSTRAINT, "UNIQUE", () -> node.execute("INSERT INTO t VALUES (1, 2)"));
    assertFails(Code.SQL, "no such table", () -> node.query("SELECT * FROM absent"));
    assertFails(Code.SQL, "", () -> node.query("DELETE FROM t"));
    assertFails(Code.SQL, "", () -> node.execute("DELETE FROM t; DELETE FROM t"));
    assertFails(Code.SQL, "random", () -> node.subscribe("SELECT random() FROM t"));
    assertThatThrownBy(() -> node.execute("DELETE FROM t WHERE id = ?"))
        .hasMessageContaining("expected 1, got 0");
    assertThatThrownBy(() -> node.query("SELECT ?", Instant.EPOCH))
        .hasMessageContaining("java.time.Instant");
    assertThat(node.query("SELECT * FROM t")).hasSize(1);
  }

  @Test
  void cancelsStatementAtTheTimeout() {
    try (var impatient =
        VerdigrisNode.builder(directory.resolve("b")).timeout(Duration.ofMillis(200)).start()) {
      assertFails(Code.TIMEOUT, "", () -> impatient.query(ENDLESS + " WHERE i < 0"));
    }
  }

  @Test
  void rollsBackTransactionWhoseCallbackExceedsTheTimeout() {
    node.close();
    node = VerdigrisNode.builder(directory.resolve("a")).timeout(Duration.ofSeconds(2)).start();

    assertFails(
        Code.TIMEOUT,
        "",
        () ->
            node.transaction(tx -> {
              tx.execute("INSERT INTO t VALUES (1, 1)");
              await()
                  .atMost(TIMEOUT)
                  .pollInSameThread()
                  .untilAsserted(() -> assertFails(Code.TIMEOUT, "", () -> tx.query("SELECT 1")));
              return true;
            }));
    assertThat(node.query("SELECT * FROM t")).isEmpty();
  }

  @Test
  void closeReleasesRunningQueriesAndWaitingSubscribers() throws Exception {
    var running = new CountDownLatch(1);
    var query =
        CompletableFuture.runAsync(
            () -> node.forEachRow(_ -> running.countDown(), ENDLESS), Thread::startVirtualThread);
    LiveQuery live = node.subscribe("SELECT * FROM t");
    assertThat(live.take()).isInstanceOf(LiveEvent.Snapshot.class);
    var subscriber = new FutureTask<>(live::take);
    Thread.startVirtualThread(subscriber);
    running.await();

    node.close();

    assertThatThrownBy(query::join).hasRootCauseMessage("the node is closed");
    assertThat(subscriber.get()).isNull();
    assertFails(Code.UNAVAILABLE, "closed", () -> node.query("SELECT 1"));
  }

  @Test
  void liveQueryReportsWritesOfAnotherNode() throws InterruptedException {
    try (var peer =
            VerdigrisNode.builder(directory.resolve("b")).bootstrap(node.gossipAddress()).start();
        LiveQuery live = node.subscribe("SELECT v FROM t")) {
      await().atMost(TIMEOUT).until(() -> peer.digest().equals(node.digest()));
      assertThat(live.take()).isInstanceOf(LiveEvent.Snapshot.class);
      assertThat(live.poll(Duration.ZERO)).isNull();
      var events = new ArrayList<String>();
      for (String write :
          List.of("INSERT INTO t VALUES (1, 'a')", "UPDATE t SET v = 'b'", "DELETE FROM t")) {
        peer.execute(write);
        events.add(String.valueOf(live.take()));
      }

      assertThat(events)
          .containsExactly(
              "Inserted[rowId=1, row=[a]]",
              "Updated[rowId=1, row=[b]]",
              "Deleted[rowId=1, row=[b]]");
      assertThat(node.members())
          .containsExactly(new Member(peer.actorId(), peer.gossipAddress(), Member.State.ALIVE));
    }
  }

  @Test
  void liveQueryFailsWhenItsTableIsDropped() throws InterruptedException {
    try (LiveQuery live = node.subscribe("SELECT v FROM t")) {
      assertThat(live.take()).isInstanceOf(LiveEvent.Snapshot.class);
      node.execute("DROP TABLE t");

      assertFails(Code.SQL, "no such table", live::take);
    }
  }

  @Test
  void dataAndActorSurviveARestart() {
    node.execute("INSERT INTO t VALUES (1, 'kept')");
    var actor = node.actorId();
    assertFails(
        Code.UNAVAILABLE,
        "cannot start",
        () -> VerdigrisNode.builder(directory.resolve("a")).start());

    node.close();
    node = VerdigrisNode.builder(directory.resolve("a")).start();

    assertThat(node.actorId()).isEqualTo(actor);
    assertThat(node.query("SELECT v FROM t").getFirst().getString("v")).isEqualTo("kept");
  }

  @Test
  void builderRejectsUnauthenticatedNetworkListenerAndInvalidSchema() throws IOException {
    NodeBuilder exposed =
        VerdigrisNode.builder(directory.resolve("b")).listen(new InetSocketAddress(0));
    Path schema = Files.writeString(directory.resolve("schema.sql"), "CREATE TABEL x (id)");

    assertThatThrownBy(exposed::start).hasMessageContaining("without TLS");
    assertThat(directory.resolve("b")).doesNotExist();
    assertFails(
        Code.UNAVAILABLE,
        "schema.sql",
        () -> VerdigrisNode.builder(directory.resolve("c")).schemaFiles(schema).start());
  }
}
