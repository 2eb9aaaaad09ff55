package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests `/v1/subscriptions`. Case numbers are explained in [TransactionsTest].
@Order(2)
@Timeout(120)
class SubscriptionsTest {
  private static final String ALL = "\"SELECT * FROM tests\"";
  private static final String COLUMNS = "{\"columns\":[\"id\",\"text\"]}";

  /// The `application_id` of stored results that survive a power failure.
  private static final int SYNCED_FILE = 4;

  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.start();
    write("INSERT INTO tests(id,text) VALUES(1,'a')");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void write(String sql) {
    assertThat(node.transact("[\"" + sql + "\"]").statusCode()).isEqualTo(200);
  }

  private StreamClient subscribe(String query, String body) {
    return StreamClient.post(node, SubscriptionHandler.PATH + query, body);
  }

  @Test
  void resumeWhileLiveQueriesAreStoppedGets503InsteadOf404() {
    try (StreamClient client = subscribe("", ALL)) {
      String target = "/v1/subscriptions/" + client.header("corro-query-id") + "?from=0";
      node.live.close();

      assertThat(node.send(HttpRequest.newBuilder(node.uri(target))).statusCode()).isEqualTo(503);
    }
  }

  @ParameterizedTest
  @CsvSource({"'', true", "?heartbeat=60, false"})
  void changesAreSyncedOnlyForClientsWithoutHeartbeat(String options, boolean isSynced) {
    Path file = node.directory.resolve("subscriptions/live.db");
    try (StreamClient client = subscribe(options, ALL);
        Connection results = Connection.open(file, OpenMode.READ_ONLY)) {
      assertThat(client.header("corro-query-id")).isNotNull();
      assertThat(results.query("PRAGMA application_id").number() == SYNCED_FILE)
          .isEqualTo(isSynced);
    }
  }

  private static String row(int row, int id, String text) {
    return "{\"row\":[" + row + ",[" + id + ",\"" + text + "\"]]}";
  }

  private static String end(int change) {
    return "{\"eoq\":{\"time\":0,\"change_id\":" + change + "}}";
  }

  private static String change(String kind, int row, int id, String text, int change) {
    return "{\"change\":[\""
        + kind
        + "\","
        + row
        + ",["
        + id
        + ",\""
        + text
        + "\"],"
        + change
        + "]}";
  }

  @Test
  void cases68To72SendsRowsThenEveryChange() {
    try (StreamClient first = subscribe("", ALL)) {
      assertThat(first.response.statusCode()).isEqualTo(200);
      assertThat(first.header("content-type")).isEqualTo("application/x-ndjson");
      assertThat(UUID.fromString(first.header("corro-query-id")).version()).isEqualTo(4);
      assertThat(first.header("corro-query-hash")).isEqualTo("76a5c52ec86779ce");
      assertThat(first.next(3)).containsExactly(COLUMNS, row(1, 1, "a"), end(0));

      write("INSERT INTO tests VALUES(2,'b')");
      assertThat(first.next(1)).containsExactly(change("insert", 2, 2, "b", 1));
      write("UPDATE tests SET text='new' WHERE id=1");
      assertThat(first.next(1)).containsExactly(change("update", 1, 1, "new", 2));
      write("DELETE FROM tests WHERE id=2");
      assertThat(first.next(1)).containsExactly(change("delete", 2, 2, "b", 3));

      try (StreamClient second = subscribe("", ALL)) {
        assertThat(second.header("corro-query-id")).isEqualTo(first.header("corro-query-id"));
        assertThat(second.next(3)).containsExactly(COLUMNS, row(1, 1, "new"), end(3));
      }
    }
  }

  @Test
  void newSubscriptionIncludesAddedColumn() {
    try (StreamClient before = subscribe("", ALL)) {
      assertThat(before.next(3)).contains(COLUMNS);
      node.addColumn("tests", "note TEXT DEFAULT 'n'");
      try (StreamClient after = subscribe("", "\"SELECT *, 1 AS one FROM tests\"")) {
        assertThat(after.next(3))
            .startsWith(
                "{\"columns\":[\"id\",\"text\",\"note\",\"one\"]}",
                "{\"row\":[1,[1,\"a\",\"n\",1]]}");
      }
    }
  }

  @Test
  void connectionIsReusableAfterStreamEndsNormally() throws IOException {
    String request = RawClient.post(SubscriptionHandler.PATH, "\"SELECT * FROM tests\"");
    try (var client = new RawClient(node.address())) {
      client.send(request);
      client.readUntil("eoq");
      node.addColumn("tests", "note TEXT DEFAULT 'n'");
      assertThat(client.readUntil("\r\n0\r\n\r\n")).contains("error");
      client.send(request);
      assertThat(client.readUntil("eoq")).startsWith("HTTP/1.1 200").contains("note");
    }
  }

  @Test
  void expandsParametersWithoutRoundingOrTruncation() {
    node.transact("[[\"INSERT INTO tests VALUES (5, ?)\", [\"a\\u0000b\"]]]");
    String sql =
        "\"SELECT id FROM tests" + " WHERE text = ?2 AND 0.1 + 0.2 = ?1 AND id < ?3 AND id > ?4\"";
    try (StreamClient subscriber =
        subscribe("", "[" + sql + ",[0.30000000000000004,\"a\\u0000b\",9e999,-9e999]]")) {
      assertThat(subscriber.next(3)).contains("{\"row\":[1,[5]]}");
    }
  }

  @Test
  void cases73And74ExpandedSqlIdentifiesQuery() {
    try (StreamClient lower = subscribe("", "\"select * from tests\"");
        StreamClient spaced = subscribe("", "\"select  * from tests\"");
        StreamClient bound = subscribe("", "[\"SELECT * FROM tests WHERE id=?\",[1]]");
        StreamClient named =
            subscribe("", "[\"SELECT * FROM tests WHERE id=:id\",{\":id\":1,\":no\":2}]");
        StreamClient literal = subscribe("", "\"SELECT * FROM tests WHERE id=1\"")) {
      assertThat(lower.header("corro-query-hash")).isEqualTo("2ae3ae574c3252c6");
      assertThat(spaced.header("corro-query-id")).isNotEqualTo(lower.header("corro-query-id"));
      assertThat(Stream.of(bound, named).map(each -> each.header("corro-query-id")))
          .containsOnly(literal.header("corro-query-id"));
    }
  }

  @Test
  void case75CannotResumeUnknownSubscription() {
    for (String from : List.of("?from=0", "?from=5", "?from=0&skip_rows=true")) {
      HttpResponse<String> rejected = node.post(SubscriptionHandler.PATH + from, ALL);
      assertThat(rejected.statusCode()).isEqualTo(400);
      assertThat(rejected.body())
          .isEqualTo(
              "{\"error\":\"a `from` query param was supplied,"
                  + " but no existing subscription found\"}\n");
    }
    try (StreamClient retry = subscribe("", ALL)) {
      assertThat(retry.next(1)).containsExactly(COLUMNS);
    }
  }

  @Test
  void cases76To81StreamStartsAtRequestedPosition() {
    try (StreamClient changes = subscribe("?skip_rows=true", ALL)) {
      write("INSERT INTO tests VALUES(2,'b')");
      write("INSERT INTO tests VALUES(3,'c')");
      write("INSERT INTO tests VALUES(4,'d')");
      List<String> all = changes.next(3);
      assertThat(all)
          .containsExactly(
              change("insert", 2, 2, "b", 1),
              change("insert", 3, 3, "c", 2),
              change("insert", 4, 4, "d", 3));
      String one = "/v1/subscriptions/" + changes.header("corro-query-id");
      try (StreamClient after1 = subscribe("?from=1", ALL);
          StreamClient skipping = subscribe("?from=1&skip_rows=true", ALL);
          StreamClient zero = subscribe("?from=0", ALL);
          StreamClient byId = StreamClient.get(node, one);
          StreamClient byIdAfter2 = StreamClient.get(node, one + "?from=2")) {
        assertThat(after1.next(2)).isEqualTo(all.subList(1, 3));
        assertThat(skipping.next(2)).isEqualTo(all.subList(1, 3));
        assertThat(zero.next(6)).startsWith(COLUMNS, row(1, 1, "a")).endsWith(end(3));
        assertThat(byId.next(6)).startsWith(COLUMNS, row(1, 1, "a")).endsWith(end(3));
        assertThat(byId.header("corro-query-hash")).isEqualTo("76a5c52ec86779ce");
        assertThat(byIdAfter2.next(1)).isEqualTo(all.subList(2, 3));

        write("INSERT INTO tests VALUES(5,'e')");
        for (StreamClient each : List.of(changes, after1, skipping, zero, byId, byIdAfter2)) {
          assertThat(each.next(1)).containsExactly(change("insert", 5, 5, "e", 4));
        }
      }
    }
  }

  @Test
  void cases82And83RejectsUnknownOrMalformedId() {
    HttpResponse<String> absent = get("/v1/subscriptions/67e55044-10b1-426f-9247-bb680e5fe0c8");
    assertThat(absent.statusCode()).isEqualTo(404);
    assertThat(absent.headers().firstValue("content-type")).contains("application/json");
    assertThat(absent.body())
        .isEqualTo(
            "{\"error\":\"could not find subscription with id"
                + " 67e55044-10b1-426f-9247-bb680e5fe0c8\"}\n");
    assertThat(get("/v1/subscriptions/%7B67E5504410B1426F9247BB680E5FE0C8%7D").body())
        .as("in another form")
        .isEqualTo(absent.body());
    HttpResponse<String> malformed = get("/v1/subscriptions/abc");
    assertThat(malformed.statusCode()).isEqualTo(400);
    assertThat(malformed.body()).startsWith("Invalid URL: Cannot parse `id` with value `abc`: ");
    assertThat(get("/v1/subscriptions/").statusCode()).isEqualTo(404);
    assertThat(get("/v1/subscriptions/a/b").statusCode()).isEqualTo(404);
  }

  private HttpResponse<String> get(String target) {
    return node.send(HttpRequest.newBuilder(node.uri(target)));
  }

  static Stream<Arguments> unsupportedQueries() {
    return Stream.of(
        Arguments.of(89, "SELECT * FROM nope", "no such table: nope"),
        Arguments.of(90, "SELECT 1", "at least 1 table is required"),
        Arguments.of(91, "DELETE FROM tests", "unsupported statement"),
        Arguments.of(91, "EXPLAIN SELECT * FROM tests", "one statement is required for matching"),
        Arguments.of(
            92, "SELECT name FROM sqlite_schema", "table not found in schema: sqlite_schema"),
        Arguments.of(
            93, "SELECT id FROM tests JOIN tests t ON t.id=tests.id", "ambiguous column name: id"),
        Arguments.of(0, "SELECT * FROM tests; SELECT 1", "Multiple statements provided"),
        Arguments.of(0, "SELEC 1", "near \\\"SELEC\\\": syntax error"));
  }

  @ParameterizedTest(name = "case {0}: {1}")
  @MethodSource("unsupportedQueries")
  void rejectsUnsupportedQuery(int number, String sql, String message) {
    HttpResponse<String> rejected = node.post(SubscriptionHandler.PATH, "\"" + sql + "\"");
    assertThat(rejected.body()).as("case %d", number).startsWith("{\"error\":\"").contains(message);
    assertThat(rejected.statusCode()).isEqualTo(400);
  }

  @Test
  void rejectsExtraParameterAndBindsMissingOneAsNull() {
    assertThat(node.post(SubscriptionHandler.PATH, "[\"SELECT * FROM tests WHERE id=?\",[1,2]]"))
        .satisfies(rejected -> assertThat(rejected.statusCode()).isEqualTo(400));
    try (StreamClient none = subscribe("", "\"SELECT * FROM tests WHERE id=?\"")) {
      assertThat(none.next(2)).containsExactly(COLUMNS, end(0));
    }
  }

  /// This happens when the client was previously subscribed on another node.
  @Test
  void resumingFromUnknownChangeRequiresResubscribing() {
    try (StreamClient changes = subscribe("", ALL)) {
      changes.next(3);
      String one = "/v1/subscriptions/" + changes.header("corro-query-id");
      try (StreamClient ahead = subscribe("?from=99", ALL);
          StreamClient aheadById = StreamClient.get(node, one + "?from=99&skip_rows=true")) {
        for (StreamClient each : List.of(ahead, aheadById)) {
          assertThat(each.next(1))
              .containsExactly(
                  "{\"error\":\"change 99 is unknown to this subscription, whose last change is 0:"
                      + " subscribe again without `from`\"}");
          assertThat(each.isAtEnd()).isTrue();
        }
      }
    }
  }

  @Test
  void rejectsMalformedQueryString() {
    for (String query : List.of("?from=x", "?skip_rows=1", "?from=1&from=2", "?heartbeat=-1")) {
      HttpResponse<String> rejected = node.post(SubscriptionHandler.PATH + query, ALL);
      assertThat(rejected.statusCode()).isEqualTo(400);
      assertThat(rejected.body()).startsWith("Failed to deserialize query string: ");
    }
  }

  @Test
  void case85PausedClientMissesNoChanges() throws IOException {
    try (var slow = new RawClient(node.address())) {
      slow.send(RawClient.post(SubscriptionHandler.PATH, ALL));
      slow.readUntil("\"change_id\":0}}\n");
      write(
          "INSERT INTO tests SELECT value, 'some text that fills all the buffers there are'"
              + " FROM generate_series(2,41000)");
      write("INSERT INTO tests VALUES(50000,'last')");
      assertThat(
              slow.readUntil("\"last\"],41000]}\n")
                  .lines()
                  .filter(line -> line.startsWith("{\"change\":"))
                  .count())
          .isEqualTo(41_000);
    }
  }

  @Test
  @Tag("long")
  void disconnectsStalledSubscriber() throws IOException {
    var limits = new HttpLimits.Streams(10, Duration.ofSeconds(2), Duration.ofHours(1));
    try (HttpNode shortTimeoutNode =
            HttpNode.start(
                new HttpLimits(
                    HttpLimits.Connections.DEFAULT,
                    HttpLimits.Requests.DEFAULT,
                    HttpLimits.Results.DEFAULT,
                    limits));
        var stalled = new RawClient(shortTimeoutNode.address())) {
      stalled.send(RawClient.post(SubscriptionHandler.PATH, ALL));
      stalled.readUntil("\"change_id\":0}}\n");
      assertThat(shortTimeoutNode.live.list().getFirst().subscribers()).isOne();
      shortTimeoutNode.transact(
          "[\"INSERT INTO tests SELECT value, hex(zeroblob(500))"
              + " FROM generate_series(1,20000)\"]");
      HttpNode.await().until(() -> shortTimeoutNode.live.list().getFirst().subscribers() == 0);
    }
  }

  @Test
  void headRequestLeavesNoStreamOpen() {
    try (StreamClient subscriber = subscribe("", ALL)) {
      String one = "/v1/subscriptions/" + subscriber.header("corro-query-id");
      HttpResponse<String> head =
          node.send(
              HttpRequest.newBuilder(node.uri(one))
                  .method("HEAD", HttpRequest.BodyPublishers.noBody()));
      assertThat(head.headers().firstValue("corro-query-hash")).isPresent();
      HttpNode.await().until(() -> node.live.list().getFirst().subscribers() == 1);
    }
  }

  @Test
  void sendsHeartbeatsOnlyWhenRequested() {
    try (StreamClient withHeartbeat = subscribe("?heartbeat=1", ALL);
        StreamClient silent = subscribe("", ALL)) {
      assertThat(withHeartbeat.header("verdigris-heartbeat")).isEqualTo("1");
      assertThat(silent.header("verdigris-heartbeat")).isEmpty();
      assertThat(withHeartbeat.next(5)).endsWith(end(0), "", "");
      write("INSERT INTO tests VALUES(2,'b')");
      assertThat(silent.next(4)).endsWith(end(0), change("insert", 2, 2, "b", 1));
    }
  }

  @Test
  void closesStreamsOfDisconnectedClients() {
    try (StreamClient subscriber = subscribe("", ALL)) {
      subscriber.next(3);
      assertThat(node.live.list())
          .singleElement()
          .satisfies(query -> assertThat(query.subscribers()).isOne());
    }
    HttpNode.await().until(() -> node.live.list().getFirst().subscribers() == 0);
    HttpNode.await().until(() -> node.server.openConnections() <= 1);
  }

  @Test
  void shutdownEndsStreamsWithTheirLastChunk() {
    try (StreamClient subscriber = subscribe("", ALL)) {
      subscriber.next(3);
      node.server.close();
      assertThat(subscriber.isAtEnd()).isTrue();
    }
  }

  @Test
  void rejectsStreamsAtLimitUntilOneCloses() throws IOException {
    var limits =
        new HttpLimits.Streams(
            1,
            HttpLimits.Streams.DEFAULT.stallTimeout(),
            HttpLimits.Streams.DEFAULT.heartbeatMax());
    try (HttpNode small =
        HttpNode.start(
            new HttpLimits(
                HttpLimits.Connections.DEFAULT,
                HttpLimits.Requests.DEFAULT,
                HttpLimits.Results.DEFAULT,
                limits))) {
      try (StreamClient only = StreamClient.post(small, SubscriptionHandler.PATH, ALL)) {
        only.next(2);
        HttpResponse<String> rejected = small.post("/v1/updates/tests", "");
        assertThat(rejected.statusCode()).isEqualTo(503);
        assertThat(rejected.body()).isEqualTo("too many streams are open");
      }
      HttpNode.await()
          .until(() -> {
            try (StreamClient next = StreamClient.post(small, SubscriptionHandler.PATH, ALL)) {
              return next.response.statusCode() == 200;
            }
          });
    }
  }
}
