package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.transport.ConnectionSetup;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests behaviour that all routes share: protocol, authentication, routing and limits. Case
/// numbers are explained in [TransactionsTest].
class TransportTest {
  private static final String OK = "[\"SELECT 1 WHERE 0\"]";
  private static final String JSON = "application/json";

  private static HttpNode node;

  @BeforeAll
  static void start() throws IOException {
    node = HttpNode.start();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpRequest.Builder tx(HttpNode node, String body) {
    return HttpRequest.newBuilder(node.uri(TransactionHandler.PATH))
        .POST(BodyPublishers.ofString(body));
  }

  private static HttpRequest.Builder jsonTx(HttpNode node) {
    return tx(node, OK).header("content-type", JSON);
  }

  @Test
  void case1ConnectionIsPersistent() throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(RawClient.post(TransactionHandler.PATH, OK));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK").contains("\"results\":");
      client.send(RawClient.post(TransactionHandler.PATH, OK));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void respondsToPipelinedRequestsInOrder() throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(
          RawClient.post(TransactionHandler.PATH, OK)
              + RawClient.post("/nope", "x")
              + RawClient.post(QueryHandler.PATH, "\"SELECT 7\""));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
      assertThat(client.response()).startsWith("HTTP/1.1 404 Not Found");
      assertThat(client.readUntil("eoq")).contains("{\"row\":[1,[7]]}");
    }
  }

  @Test
  void acceptsChunkedBodyAfter100Continue() throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(
          String.join(
              "\r\n",
              "POST /v1/transactions HTTP/1.1",
              "host: x",
              "expect: 100-continue",
              "content-type: application/json",
              "transfer-encoding: chunked",
              "",
              ""));
      assertThat(client.response()).startsWith("HTTP/1.1 100 Continue");
      client.send("5\r\n[\"SEL\r\n");
      client.send("f\r\nECT 1 WHERE 0\"]\r\n0\r\n\r\n");
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
    }
  }

  @Test
  void closesHttp10ConnectionAfterResponse() throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(
          String.join(
              "\r\n",
              "POST /v1/queries HTTP/1.0",
              "content-type: application/json",
              "content-length: 10",
              "",
              "\"SELECT 1\""));
      assertThat(client.readUntil("}}\n"))
          .startsWith("HTTP/1.1 200 OK")
          .contains("{\"row\":[1,[1]]}", "{\"eoq\"")
          .doesNotContain("chunked");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void rejectsMalformedHttp() throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send("\u0001\u0002\u0003 what?\r\n\r\n");
      assertThat(client.response()).startsWith("HTTP/1.1 400 Bad Request");
      assertThat(client.isAtEnd()).isTrue();
    }
    try (var client = new RawClient(node.address())) {
      client.send("GET / HTTP/1.1\r\nx: " + "y".repeat(ConnectionSetup.HEADER_BYTES_MAX));
      assertThat(client.response()).startsWith("HTTP/1.1 431 ");
    }
    try (var client = new RawClient(node.address())) {
      client.send("GET /" + "y".repeat(ConnectionSetup.LINE_BYTES_MAX) + " HTTP/1.1\r\n");
      assertThat(client.response()).startsWith("HTTP/1.1 414 ");
    }
  }

  @Test
  void rejectsMalformedHttpAfterPreviousResponse() throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
      assertThat(client.response()).startsWith("HTTP/1.1 200 OK");
      client.send("what?\r\n\r\n");
      client.readUntil("\r\n0\r\n\r\n");
      assertThat(client.response()).startsWith("HTTP/1.1 400 Bad Request");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void rejectedClientCanSendFullBodyBeforeReadingResponse() throws IOException {
    String chunk = "x".repeat(1 << 20);
    try (var client = new RawClient(node.address())) {
      client.send(
          "POST /nope HTTP/1.1\r\nhost: x\r\ncontent-length: " + 20 * chunk.length() + "\r\n\r\n");
      for (int i = 0; i < 20; i++) {
        client.send(chunk);
      }
      assertThat(client.response()).startsWith("HTTP/1.1 404 Not Found");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void cases4And5RejectsUnknownPathsAndMethods() {
    HttpResponse<String> unknown = node.send(HttpRequest.newBuilder(node.uri("/nope")));
    assertThat(unknown.statusCode()).isEqualTo(404);
    assertThat(unknown.body()).isEmpty();
    assertThat(node.post("/v1/transactions/", OK).statusCode()).isEqualTo(404);

    HttpResponse<String> wrong =
        node.send(HttpRequest.newBuilder(node.uri(TransactionHandler.PATH)));
    assertThat(wrong.statusCode()).isEqualTo(405);
    assertThat(wrong.headers().firstValue("allow")).hasValue("POST");
    assertThat(wrong.body()).isEmpty();
  }

  @Test
  void cases6To8RequiresValidBearerToken() throws IOException {
    try (HttpNode secured = HttpNode.withToken("s3cret")) {
      HttpResponse<String> without = secured.send(jsonTx(secured));
      assertThat(without.statusCode()).isEqualTo(401);
      assertThat(without.body()).startsWith("{\"error\":\"authentication failed");
      assertThat(
              secured.send(jsonTx(secured).header("authorization", "bearer s3cret")).statusCode())
          .isEqualTo(200);
      assertThat(secured.send(jsonTx(secured).header("authorization", "Bearer s3cre")).statusCode())
          .isEqualTo(401);
      assertThat(secured.send(jsonTx(secured).header("authorization", "Basic s3cret")).statusCode())
          .isEqualTo(401);
      assertThat(secured.send(HttpRequest.newBuilder(secured.uri("/nope"))).statusCode())
          .isEqualTo(401);
    }
  }

  @Test
  void case9IgnoresAuthorizationHeaderWhenNoTokenIsConfigured() {
    assertThat(node.send(jsonTx(node).header("authorization", "Basic eA==")).statusCode())
        .isEqualTo(200);
  }

  @Test
  void cases10To12ChecksRequestedEndpointName() throws IOException {
    try (HttpNode us = HttpNode.named("us")) {
      HttpResponse<String> eu = us.send(jsonTx(us).header(RequestHead.ENDPOINT_HEADER, "eu"));
      assertThat(eu.statusCode()).isEqualTo(421);
      assertThat(eu.body()).isEmpty();
      assertThat(us.send(jsonTx(us)).statusCode()).isEqualTo(200);
      assertThat(us.send(jsonTx(us).header(RequestHead.ENDPOINT_HEADER, "us")).statusCode())
          .isEqualTo(200);
    }
    assertThat(node.send(jsonTx(node).header(RequestHead.ENDPOINT_HEADER, "eu")).statusCode())
        .isEqualTo(200);
  }

  static Stream<Arguments> requestParsingCases() {
    return Stream.of(
        Arguments.of(13, "", null, OK, 415, "Expected request with `Content-Type"),
        Arguments.of(13, "", "text/plain", OK, 415, "Expected request with `Content-Type"),
        Arguments.of(14, "", "application/json; charset=utf-8", OK, 200, "{"),
        Arguments.of(14, "", "application/vnd.x+json", OK, 200, "{"),
        Arguments.of(
            15,
            "",
            JSON,
            "[",
            400,
            "Failed to parse the request body as JSON: Unexpected end-of-input:"
                + " expected close marker for Array at line 1 column 2"),
        Arguments.of(15, "", JSON, "", 400, "Failed to parse the request body as JSON"),
        Arguments.of(
            15, "", JSON, "[[\"x\",[1e400]]]", 400, "Failed to parse the request body as JSON"),
        Arguments.of(
            16, "", JSON, "{\"query\":\"select 1\"}", 422, "Failed to deserialize the JSON body"),
        Arguments.of(
            17,
            "",
            JSON,
            "[\"a\",{\"x\":1}]",
            422,
            "Failed to deserialize the JSON body into the target type: [1]: data did"
                + " not match any variant of untagged enum Statement"),
        Arguments.of(17, "", JSON, "[[\"a\",\"b\"]]", 422, "Failed to deserialize"),
        Arguments.of(17, "", JSON, "[[\"a\",null]]", 422, "Failed to deserialize"),
        Arguments.of(17, "", JSON, "[[\"a\",[],{}]]", 422, "Failed to deserialize"),
        Arguments.of(
            18, "?timeout=abc", JSON, OK, 400, "Failed to deserialize query string: timeout"),
        Arguments.of(18, "?timeout=", JSON, OK, 400, "Failed to deserialize query string: timeout"),
        Arguments.of(
            18,
            "?timeout=1&timeout=2",
            JSON,
            OK,
            400,
            "Failed to deserialize query string: duplicate field"),
        Arguments.of(0, "?timeout=18446744073709551615&x=y", JSON, OK, 200, "{"),
        Arguments.of(0, "", JSON, OK + " trailing", 200, "{"));
  }

  @ParameterizedTest(name = "case {0}: {1} {2} {3}")
  @MethodSource("requestParsingCases")
  void parsesRequestAsInConformanceCase(
      int number, String query, String contentType, String body, int status, String prefix) {
    var request =
        HttpRequest.newBuilder(node.uri(TransactionHandler.PATH + query))
            .POST(BodyPublishers.ofString(body));
    if (contentType != null) {
      request.header("content-type", contentType);
    }
    HttpResponse<String> response = node.send(request);

    assertThat(response.statusCode()).as("case %d: %s", number, response.body()).isEqualTo(status);
    assertThat(response.body()).startsWith(prefix);
    assertThat(response.headers().firstValue("content-type"))
        .hasValue(status == 200 ? JSON : "text/plain; charset=utf-8");
  }

  @Test
  void case19RejectsRequestAboveConcurrencyLimit() throws Exception {
    var release = new CountDownLatch(1);
    var writerBlocked = new CountDownLatch(1);
    try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
        HttpNode busy = HttpNode.start()) {
      var _ =
          requests.submit(() ->
              busy.store.transact(
                  Deadline.NONE,
                  _ -> {
                    writerBlocked.countDown();
                    awaitQuietly(release);
                    return true;
                  }));
      writerBlocked.await();
      var waiting =
          Stream.generate(() -> requests.submit(() -> busy.transact(OK))).limit(128).toList();
      try {
        HttpNode.await().until(() -> busy.server.freePermits(TransactionHandler.PATH) == 0);
        HttpResponse<String> shed = busy.transact(OK);
        assertThat(shed.statusCode()).isEqualTo(503);
        assertThat(shed.body()).isEqualTo("max concurrency limit reached");
      } finally {
        release.countDown();
      }
      for (var request : waiting) {
        assertThat(request.get().statusCode()).isEqualTo(200);
      }
    }
  }

  @Test
  void queuedTransactionFailsAtItsTimeout() throws Exception {
    var release = new CountDownLatch(1);
    var writerBlocked = new CountDownLatch(1);
    try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();
        HttpNode busy = HttpNode.start()) {
      var _ =
          requests.submit(() ->
              busy.store.transact(
                  Deadline.NONE,
                  _ -> {
                    writerBlocked.countDown();
                    awaitQuietly(release);
                    return true;
                  }));
      writerBlocked.await();
      try {
        HttpResponse<String> late =
            busy.post(
                TransactionHandler.PATH + "?timeout=1", "[\"INSERT INTO tests(id) VALUES(1)\"]");
        assertThat(late.statusCode()).isEqualTo(503);
        assertThat(late.body()).startsWith("{\"results\":[{\"error\":\"rusqlite: ");
      } finally {
        release.countDown();
      }
      assertThat(QueriesTest.rows(busy.query("\"SELECT * FROM tests\"").body())).isEmpty();
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void case20AcceptsBodyOf64Mebibytes() {
    String row = "(x'" + "00".repeat(1 << 20) + "')"; // Each row is 2 MiB of text.
    var sql = new StringBuilder("[\"INSERT INTO big VALUES").append(row);
    for (int i = 1; i < 32; i++) {
      sql.append(',').append(row);
    }
    node.transact("[\"CREATE TABLE big(b)\"]");
    HttpResponse<String> response = node.transact(sql.append("\"]").toString());

    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    assertThat(response.body()).contains("\"rows_affected\":32,");
  }
}
