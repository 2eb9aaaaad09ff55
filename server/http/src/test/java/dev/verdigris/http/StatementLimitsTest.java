package dev.verdigris.http;

import static dev.verdigris.http.HttpNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.NativeMemory;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StatementInfo.State;
import dev.verdigris.store.StatementLimits;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.TrackedStatement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatementLimitsTest {
  private static final String ENDLESS =
      "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT count(*) FROM c";

  /// The leading space prevents an inline attempt, after which the write would be queued again.
  private static final String ENDLESS_WRITE = "[\" INSERT INTO tests(id) " + ENDLESS + "\"]";

  private static final String WRITE = "[\"INSERT INTO tests(id) VALUES (7)\"]";

  /// Needs 800 MB for one row, without a loop in which SQLite would check for interruption.
  private static final String HUGE_VALUES =
      IntStream.range(0, 100)
          .mapToObj(i -> "zeroblob(" + (8_000_000 + i) + " + id) || ''")
          .collect(Collectors.joining(", ", "length(max(", "))"));

  private HttpNode node;
  private StatementRegistry statements;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.withOneReader(HttpLimits.DEFAULT);
    statements = node.store.statements();
  }

  @AfterEach
  void stop() {
    statements.list().forEach(statement -> statements.cancel(statement.id()));
    node.close();
  }

  static boolean canMeasureMemory() {
    return NativeMemory.allocatedBytes() != NativeMemory.UNKNOWN;
  }

  private void limit(long readMillis, long writeMillis, long memoryMib) {
    statements.setLimits(
        new StatementLimits(
            Duration.ofMillis(readMillis),
            Duration.ofMillis(writeMillis),
            Duration.ofMillis(50),
            memoryMib << 20));
  }

  private RawClient send(String path, String body) throws IOException {
    var client = new RawClient(node.address());
    client.send(RawClient.post(path, body));
    return client;
  }

  private List<StatementInfo> awaitStates(State... states) {
    return await()
        .until(
            statements::list,
            list -> list.stream().map(StatementInfo::state).toList().equals(List.of(states)));
  }

  @Test
  void shortQueriesPassEndlessOnesOfTheSameUser() throws IOException {
    String path = QueryHandler.PATH + "?timeout=0";
    try (RawClient _ = send(path, '"' + ENDLESS + '"');
        RawClient _ = send(path, '"' + ENDLESS + '"')) {
      await().until(() -> statements.list().size() == 2);
      String patient = QueryHandler.PATH + "?timeout=30";
      String rows = "\"SELECT value FROM generate_series(1, 5000)\"";
      assertThat(node.post(patient, rows).body().lines())
          .hasSize(5002)
          .contains("{\"row\":[5000,[5000]]}");
      assertThat(node.post(patient, "\"SELECT nothing_at_all\"").statusCode()).isEqualTo(400);
      var failed =
          node.post(
              patient,
              "\"SELECT abs(-9223372036854765808 - value) FROM generate_series(1, 10000)\"");
      assertThat(failed.statusCode()).isEqualTo(200);
      assertThat(failed.body()).contains("{\"row\":[9999,", "integer overflow");
      assertThat(statements.list()).hasSizeGreaterThanOrEqualTo(2); // Neither has been ended.
    }
  }

  @Test
  void endlessWriteFailsAtTheLimitWhileAQueuedWriteSucceeds() throws IOException {
    try (RawClient endless = send(TransactionHandler.PATH, ENDLESS_WRITE)) {
      awaitStates(State.WRITING);
      try (RawClient queued = send(TransactionHandler.PATH, WRITE)) {
        awaitStates(State.WRITING, State.WAITING);
        await().until(() -> statements.list().getLast().elapsed().toMillis() > 1_000);

        limit(0, 1_000, 1_024);

        assertThat(endless.response()).contains("time limit of 1 s", "limits.write_timeout_secs");
        assertThat(queued.response()).contains("200 OK");
      }
    }
    await().until(() -> statements.slowCount() >= 1);
  }

  @Test
  void clientCannotExtendTheReadLimit() {
    limit(100, 0, 1_024);

    assertThat(node.post(QueryHandler.PATH + "?timeout=0", '"' + ENDLESS + '"').body())
        .contains("limits.read_timeout_secs");
    assertThat(statements.stoppedCount(StatementRegistry.StopCause.TIME_LIMIT)).isOne();
  }

  @Test
  void runningAndWaitingQueriesAreListedAndCanBeCanceled() throws IOException {
    try (RawClient running = send(QueryHandler.PATH, '"' + ENDLESS + '"')) {
      awaitStates(State.READING);
      // On a busy machine, it may begin as a trial on a spare reader.
      await().until(() -> statements.list().getFirst().running().toMillis() > 1_500);
      // A short query would not wait, but run on a spare reader.
      String second = '"' + ENDLESS + "\\n  LIMIT 1\"";
      try (RawClient waiting = send(QueryHandler.PATH + "?timeout=60", second)) {
        List<StatementInfo> listed = awaitStates(State.READING, State.WAITING);
        assertThat(listed).map(StatementInfo::sql).containsExactly(ENDLESS, ENDLESS + " LIMIT 1");
        assertThat(listed.getFirst().origin().client()).startsWith("127.0.0.1:");

        assertThat(statements.cancel(listed.getLast().id())).isTrue();
        assertThat(waiting.response()).contains("canceled by an administrator");
        assertThat(statements.cancel(listed.getFirst().id())).isTrue();
        assertThat(running.readUntil("administrator")).contains("the statement was canceled");
      }
    }
    awaitStates();
    assertThat(statements.cancel(1)).isFalse();
  }

  @Test
  void otherUserReadsWhileOneOccupiesAllReaders() throws IOException {
    try (RawClient _ = send(QueryHandler.PATH + "?timeout=0", '"' + ENDLESS + '"');
        TrackedStatement other =
            statements.begin(new StatementOrigin(StatementOrigin.Source.HTTP, "bob", null), "")) {
      awaitStates(State.READING);

      long one =
          node.store.query(
              Deadline.after(Duration.ofSeconds(30)).tracking(other),
              session -> {
                try (var row = session.prepare("SELECT 1")) {
                  row.step();
                  return row.columnLong(0);
                }
              });

      assertThat(one).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/transactions, WRITING",
    "/v1/subscriptions, READING",
    "/v1/subscriptions?skip_rows=true, READING"
  })
  @Tag("long")
  void statementStopsWhenItsClientDisconnects(String path, State state) throws IOException {
    String body = state == State.WRITING ? ENDLESS_WRITE : '"' + ENDLESS + " LEFT JOIN tests\"";
    try (RawClient client = send(path, body)) {
      awaitStates(state);
      client.reset();
    }

    awaitStates();
    await().until(() -> node.live.list().isEmpty());
  }

  @Test
  @EnabledIf("canMeasureMemory")
  void oversizedStatementsFailAloneAndLeaveTheirConnectionsUsable() throws IOException {
    node.transact(WRITE);
    limit(0, 0, 32);

    assertThat(node.query("\"SELECT " + HUGE_VALUES + " FROM tests\"").body())
        .contains("memory budget of 32 MiB");
    assertThat(node.queryOnReader("\"SELECT length(hex(zeroblob(50000)))\"").body())
        .contains("[100000]");
    try (RawClient _ = send(QueryHandler.PATH, '"' + ENDLESS + '"')) {
      awaitStates(State.READING);
      assertThat(node.transact("[\"UPDATE tests SET text = " + HUGE_VALUES + "\"]").body())
          .contains("memory budget of 32 MiB");
      assertThat(node.transact("[\"UPDATE tests SET text = hex(zeroblob(99999))\"]").statusCode())
          .isEqualTo(200);
      awaitStates(State.READING);
    }
  }

  @Test
  @EnabledIf("canMeasureMemory")
  void liveQueryEndsWhenAChangedRowExceedsTheBudget() {
    limit(0, 0, 32);
    try (var stream =
        StreamClient.post(
            node, SubscriptionHandler.PATH, "\"SELECT id, " + HUGE_VALUES + " AS n FROM tests\"")) {
      assertThat(stream.next(2).getLast()).contains("eoq");

      node.transact(WRITE);

      assertThat(stream.next(1).getFirst()).contains("memory budget of 32 MiB");
    }
  }
}
