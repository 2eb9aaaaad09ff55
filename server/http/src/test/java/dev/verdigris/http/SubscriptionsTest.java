package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// `/v1/subscriptions`, case by case.
@Order(2)
@Timeout(120)
class SubscriptionsTest {
  private static final String ALL = "\"SELECT * FROM tests\"";
  private static final String COLUMNS = "{\"columns\":[\"id\",\"text\"]}";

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

  private Follower subscribe(String query, String body) {
    return Follower.post(node, Subscriptions.PATH + query, body);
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
  void cases68To72RowsAndThenEveryChange() {
    try (Follower first = subscribe("", ALL)) {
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

      try (Follower second = subscribe("", ALL)) {
        assertThat(second.header("corro-query-id")).isEqualTo(first.header("corro-query-id"));
        assertThat(second.next(3)).containsExactly(COLUMNS, row(1, 1, "new"), end(3));
      }
    }
  }

  @Test
  void aQueryFollowedAfterAColumnWasAddedHasIt() {
    try (Follower before = subscribe("", ALL)) {
      assertThat(before.next(3)).contains(COLUMNS);
      node.addColumn("tests", "note TEXT DEFAULT 'n'");
      try (Follower after = subscribe("", "\"SELECT *, 1 AS one FROM tests\"")) {
        assertThat(after.next(3))
            .startsWith(
                "{\"columns\":[\"id\",\"text\",\"note\",\"one\"]}",
                "{\"row\":[1,[1,\"a\",\"n\",1]]}");
      }
    }
  }

  @Test
  void aStreamThatEndsInOrderLeavesItsConnectionForTheNextRequest() throws IOException {
    String ask = RawClient.post(Subscriptions.PATH, "\"SELECT * FROM tests\"");
    try (var client = new RawClient(node.address())) {
      client.send(ask);
      client.untilEnd("eoq");
      node.addColumn("tests", "note TEXT DEFAULT 'n'");
      assertThat(client.untilEnd("\r\n0\r\n\r\n")).contains("error");
      client.send(ask);
      assertThat(client.untilEnd("eoq")).startsWith("HTTP/1.1 200").contains("note");
    }
  }

  @Test
  void valuesThatSqliteWouldRoundOrCutAreFilledInAsTheyAre() {
    node.transact("[[\"INSERT INTO tests VALUES (5, ?)\", [\"a\\u0000b\"]]]");
    String sql =
        "\"SELECT id FROM tests" + " WHERE text = ?2 AND 0.1 + 0.2 = ?1 AND id < ?3 AND id > ?4\"";
    try (Follower follower =
        subscribe("", "[" + sql + ",[0.30000000000000004,\"a\\u0000b\",9e999,-9e999]]")) {
      assertThat(follower.next(3)).contains("{\"row\":[1,[5]]}");
    }
  }

  @Test
  void cases73And74TheTextWithItsParametersFilledInIsTheQuery() {
    try (Follower lower = subscribe("", "\"select * from tests\"");
        Follower spaced = subscribe("", "\"select  * from tests\"");
        Follower bound = subscribe("", "[\"SELECT * FROM tests WHERE id=?\",[1]]");
        Follower named =
            subscribe("", "[\"SELECT * FROM tests WHERE id=:id\",{\":id\":1,\":no\":2}]");
        Follower literal = subscribe("", "\"SELECT * FROM tests WHERE id=1\"")) {
      assertThat(lower.header("corro-query-hash")).isEqualTo("2ae3ae574c3252c6");
      assertThat(spaced.header("corro-query-id")).isNotEqualTo(lower.header("corro-query-id"));
      assertThat(Stream.of(bound, named).map(each -> each.header("corro-query-id")))
          .containsOnly(literal.header("corro-query-id"));
    }
  }

  @Test
  void case75WhatNobodyFollowsCannotBeResumed() {
    for (String from : List.of("?from=0", "?from=5", "?from=0&skip_rows=true")) {
      HttpResponse<String> refused = node.post(Subscriptions.PATH + from, ALL);
      assertThat(refused.statusCode()).isEqualTo(400);
      assertThat(refused.body())
          .isEqualTo(
              "{\"error\":\"a `from` query param was supplied,"
                  + " but no existing subscription found\"}\n");
    }
    try (Follower retry = subscribe("", ALL)) {
      assertThat(retry.next(1)).containsExactly(COLUMNS);
    }
  }

  @Test
  void cases76To81AStreamBeginsWhereItIsAskedTo() {
    try (Follower changes = subscribe("?skip_rows=true", ALL)) {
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
      try (Follower after1 = subscribe("?from=1", ALL);
          Follower skipping = subscribe("?from=1&skip_rows=true", ALL);
          Follower zero = subscribe("?from=0", ALL);
          Follower byId = Follower.get(node, one);
          Follower byIdAfter2 = Follower.get(node, one + "?from=2")) {
        assertThat(after1.next(2)).isEqualTo(all.subList(1, 3));
        assertThat(skipping.next(2)).isEqualTo(all.subList(1, 3));
        assertThat(zero.next(6)).startsWith(COLUMNS, row(1, 1, "a")).endsWith(end(3));
        assertThat(byId.next(6)).startsWith(COLUMNS, row(1, 1, "a")).endsWith(end(3));
        assertThat(byId.header("corro-query-hash")).isEqualTo("76a5c52ec86779ce");
        assertThat(byIdAfter2.next(1)).isEqualTo(all.subList(2, 3));

        write("INSERT INTO tests VALUES(5,'e')");
        for (Follower each : List.of(changes, after1, skipping, zero, byId, byIdAfter2)) {
          assertThat(each.next(1)).containsExactly(change("insert", 5, 5, "e", 4));
        }
      }
    }
  }

  @Test
  void cases82And83AnIdMustBeOneAndExist() {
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

  static Stream<Arguments> refused() {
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
  @MethodSource("refused")
  void refusesWhatCannotBeFollowed(int number, String sql, String message) {
    HttpResponse<String> refused = node.post(Subscriptions.PATH, "\"" + sql + "\"");
    assertThat(refused.body()).as("case %d", number).startsWith("{\"error\":\"").contains(message);
    assertThat(refused.statusCode()).isEqualTo(400);
  }

  @Test
  void aValueTooManyIsRefusedAndOneTooFewIsNull() {
    assertThat(node.post(Subscriptions.PATH, "[\"SELECT * FROM tests WHERE id=?\",[1,2]]"))
        .satisfies(refused -> assertThat(refused.statusCode()).isEqualTo(400));
    try (Follower none = subscribe("", "\"SELECT * FROM tests WHERE id=?\"")) {
      assertThat(none.next(2)).containsExactly(COLUMNS, end(0));
    }
  }

  /// As when it has followed the query at another node.
  @Test
  void aClientWithAChangeThatWasNeverToldHereHasToBeginAgain() {
    try (Follower changes = subscribe("", ALL)) {
      changes.next(3);
      String one = "/v1/subscriptions/" + changes.header("corro-query-id");
      try (Follower ahead = subscribe("?from=99", ALL);
          Follower aheadById = Follower.get(node, one + "?from=99&skip_rows=true")) {
        for (Follower each : List.of(ahead, aheadById)) {
          assertThat(each.next(1))
              .containsExactly(
                  "{\"error\":\"change 99 was not told"
                      + " by this subscription, whose last one is 0: subscribe again without"
                      + " `from`\"}");
          assertThat(each.isAtEnd()).isTrue();
        }
      }
    }
  }

  @Test
  void aMalformedQueryStringIsRefused() {
    for (String query : List.of("?from=x", "?skip_rows=1", "?from=1&from=2", "?heartbeat=-1")) {
      HttpResponse<String> refused = node.post(Subscriptions.PATH + query, ALL);
      assertThat(refused.statusCode()).isEqualTo(400);
      assertThat(refused.body()).startsWith("Failed to deserialize query string: ");
    }
  }

  @Test
  void case85AClientThatStopsReadingMissesNothing() throws IOException {
    try (var slow = new RawClient(node.address())) {
      slow.send(RawClient.post(Subscriptions.PATH, ALL));
      slow.untilEnd("\"change_id\":0}}\n");
      write(
          "INSERT INTO tests SELECT value, 'some text that fills all the buffers there are'"
              + " FROM generate_series(2,41000)");
      write("INSERT INTO tests VALUES(50000,'last')");
      assertThat(
              slow.untilEnd("\"last\"],41000]}\n")
                  .lines()
                  .filter(line -> line.startsWith("{\"change\":"))
                  .count())
          .isEqualTo(41_000);
    }
  }

  @Test
  void aClientThatTakesNothingForTooLongIsCutOff() throws IOException {
    var limits = new HttpLimits.Streams(10, Duration.ofSeconds(2), Duration.ofHours(1));
    try (HttpNode impatient =
            HttpNode.start(
                new HttpLimits(
                    HttpLimits.Connections.DEFAULT,
                    HttpLimits.Requests.DEFAULT,
                    HttpLimits.Results.DEFAULT,
                    limits));
        var stalled = new RawClient(impatient.address())) {
      stalled.send(RawClient.post(Subscriptions.PATH, ALL));
      stalled.untilEnd("\"change_id\":0}}\n");
      assertThat(impatient.live.list().getFirst().followers()).isOne();
      impatient.transact(
          "[\"INSERT INTO tests SELECT value, hex(zeroblob(500))"
              + " FROM generate_series(1,20000)\"]");
      HttpNode.await().until(() -> impatient.live.list().getFirst().followers() == 0);
    }
  }

  @Test
  void headOfASubscriptionOpensNoStream() {
    try (Follower follower = subscribe("", ALL)) {
      String one = "/v1/subscriptions/" + follower.header("corro-query-id");
      HttpResponse<String> head =
          node.send(
              HttpRequest.newBuilder(node.uri(one))
                  .method("HEAD", HttpRequest.BodyPublishers.noBody()));
      assertThat(head.headers().firstValue("corro-query-hash")).isPresent();
      assertThat(node.live.list().getFirst().followers()).isOne();
    }
  }

  @Test
  void heartbeatsComeIfTheyAreAskedFor() {
    try (Follower beating = subscribe("?heartbeat=1", ALL);
        Follower silent = subscribe("", ALL)) {
      assertThat(beating.header("verdigris-heartbeat")).isEqualTo("1");
      assertThat(silent.header("verdigris-heartbeat")).isEmpty();
      assertThat(beating.next(5)).endsWith(end(0), "", "");
      write("INSERT INTO tests VALUES(2,'b')");
      assertThat(silent.next(4)).endsWith(end(0), change("insert", 2, 2, "b", 1));
    }
  }

  @Test
  void streamsOfClientsThatAreGoneAreClosed() {
    try (Follower follower = subscribe("", ALL)) {
      follower.next(3);
      assertThat(node.live.list())
          .singleElement()
          .satisfies(query -> assertThat(query.followers()).isOne());
    }
    HttpNode.await().until(() -> node.live.list().getFirst().followers() == 0);
    HttpNode.await().until(() -> node.server.openConnections() <= 1);
  }

  @Test
  void aServerThatClosesCutsItsStreamsAtOnce() {
    try (Follower follower = subscribe("", ALL)) {
      follower.next(3);
      node.server.close();
      assertThatThrownBy(follower::isAtEnd)
          .as("or the client would not come back")
          .isInstanceOf(UncheckedIOException.class);
    }
  }

  @Test
  void thereAreOnlySoManyStreams() throws IOException {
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
      try (Follower only = Follower.post(small, Subscriptions.PATH, ALL)) {
        only.next(2);
        HttpResponse<String> refused = small.post("/v1/updates/tests", "");
        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.body()).isEqualTo("too many streams are open");
      }
      HttpNode.await()
          .until(
              () -> {
                try (Follower next = Follower.post(small, Subscriptions.PATH, ALL)) {
                  return next.response.statusCode() == 200;
                }
              });
    }
  }
}
