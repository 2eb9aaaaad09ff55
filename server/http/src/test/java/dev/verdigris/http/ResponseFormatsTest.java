package dev.verdigris.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Structured errors, rows as objects, lossless values and Server-Sent Events.
@Timeout(120)
class ResponseFormatsTest {
  private static final String STRUCTURED = "?errors=structured";
  private static final String ALL_ROWS = "SELECT id, text FROM tests";
  private static final AtomicInteger IDS = new AtomicInteger();

  private static HttpNode node;

  @BeforeAll
  static void start() throws IOException {
    node = HttpNode.start();
    assertThat(
            node.transact(
                    """
                    ["CREATE TABLE parent(id INTEGER PRIMARY KEY, n NOT NULL CHECK (n > 0))",
                     "CREATE TABLE child(id INTEGER PRIMARY KEY, parent REFERENCES parent ON DELETE RESTRICT)",
                     "INSERT INTO parent VALUES (1, 1)", "INSERT INTO child VALUES (1, 1)"]\
                    """)
                .statusCode())
        .isEqualTo(200);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          INSERT INTO parent VALUES (1, 1)    | 409 | unique_violation
          INSERT INTO parent VALUES (2, NULL) | 409 | not_null_violation
          INSERT INTO parent VALUES (2, 0)    | 409 | check_violation
          INSERT INTO child VALUES (2, 9)     | 409 | foreign_key_violation
          DELETE FROM parent                  | 409 | foreign_key_violation
          INSERT INTO nowhere VALUES (1)      | 400 | invalid_sql
          COMMIT                              | 400 | invalid_sql
          DELETE FROM tests WHERE id = ?      | 400 | invalid_request
          """)
  void failedStatementHasCodeStatusAndIndex(String sql, int status, String code) {
    var response =
        node.post(
            "/v1/transactions" + STRUCTURED, "[\"DELETE FROM tests WHERE 0\",\"" + sql + "\"]");
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body())
        .startsWith("{\"error\":{\"code\":\"" + code + "\",\"message\":\"")
        .endsWith("\",\"statement\":1,\"committed\":false}}\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/nowhere?                 | 1                | 404 | not_found
          /v1/health?                  | 1                | 405 | invalid_request
          /v1/queries?                 | {                | 400 | invalid_request
          /v1/queries?                 | 1                | 400 | invalid_request
          /v1/queries?rows=maps&       | "SELECT 1"       | 400 | invalid_request
          /v1/queries?                 | "SELEC"          | 400 | invalid_sql
          /v1/subscriptions?from=3&    | "SELECT 7 FROM tests" | 410 | changes_expired
          /v1/queries?values=lossless& | ["SELECT ?",[{"$int":"1.5"}]] | 400 | invalid_request
          /v1/queries?values=lossless& | ["SELECT ?",[{"$real":"NaN"}]] | 400 | invalid_request
          /v1/queries?values=lossless& | ["SELECT ?",[{"$blob":"","a":1}]] | 400 | invalid_request
          """)
  void rejectedRequestIsStructured(String target, String body, int status, String code) {
    var response = node.post(target + "errors=structured", body);
    assertThat(response.statusCode()).isEqualTo(status);
    assertThat(response.body()).startsWith("{\"error\":{\"code\":\"" + code + "\"");
  }

  @Test
  void errorAfterTheFirstLineIsStructured() {
    var response =
        node.post(
            "/v1/queries?timeout=1&errors=structured",
            "\"SELECT count(*) FROM generate_series(1,9223372036854775807)\"");
    assertThat(response.body().lines().toList().getLast())
        .startsWith("{\"error\":{\"code\":\"timeout\"")
        .contains("the request's timeout has passed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /v1/transactions?        | "SELECT 1"       | the body must be an array of statements
          /v1/transactions?        | ["SELECT ?",[1]] | the body must be an array of statements
          /v1/queries?             | {"sql":"SELECT"} | a statement is
          /v1/queries?timeout=0.5& | "SELECT 1"       | timeout must be a non-negative integer
          """)
  void malformedRequestIsToldTheExpectedForm(String target, String body, String message) {
    var response = node.post(target + "errors=structured", body);
    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("invalid_request", message).doesNotContain("enum");
  }

  @Test
  void queryReturnsObjectsAndLosslessValues() {
    String body =
        """
        ["SELECT ? a, ? a, ? b, ? c, ? d, ? e, typeof(?) f, '],\\"' g, 1.2345678901234567 h, NULL i",
         [{"$int":"-9007199254740992"},9007199254740991,{"$blob":"AP8QIA=="},[],{"$real":"-Infinity"},{"k":{}},{"$real":"1"}]]\
        """;
    assertThat(node.post("/v1/queries?rows=objects&values=lossless", body).body())
        .contains(
            """
            {"row":[1,{"a":{"$int":"-9007199254740992"},"a:1":9007199254740991,"b":{"$blob":"AP8QIA=="},\
            "c":{"$blob":""},"d":{"$real":"-Infinity"},"e":"{\\"k\\":{}}","f":"real","g":"],\\"",\
            "h":1.2345678901234567,"i":null}]}
            """);
    assertThat(node.query("[\"SELECT ?, 9e999\",[{\"$int\":\"1\"}]]").body())
        .contains("{\"row\":[1,[\"{\\\"$int\\\":\\\"1\\\"}\",null]]}");
  }

  @Test
  void largeBlobIsConvertedInParts() {
    var bytes = new byte[200_000];
    new Random(1).nextBytes(bytes);
    String blob = "{\"$blob\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"}";
    assertThat(node.post("/v1/queries?values=lossless", "[\"SELECT ?, 2\",[" + blob + "]]").body())
        .contains("{\"row\":[1,[" + blob + ",2]]}\n");
  }

  @Test
  void returningAndLiveQueryUseTheRequestedFormat() {
    String options = "?rows=objects&values=lossless";
    String row = "{\"id1\":{\"$blob\":\"AQ==\"},\"float\":{\"$real\":\"Infinity\"}}";
    try (var stream =
        StreamClient.post(
            node,
            "/v1/subscriptions" + options + "&skip_rows=true",
            "\"SELECT id1, float FROM wide\"")) {
      var response =
          node.post(
              "/v1/transactions" + options,
              "[\"INSERT INTO wide (id1, id2, float) VALUES (x'01', '', 9e999) RETURNING id1,"
                  + " float\"]");
      assertThat(response.body()).contains("\"rows\":[" + row + "]");
      assertThat(stream.next(1)).containsExactly("{\"change\":[\"insert\",1," + row + ",1]}");
    }
  }

  @Test
  void eventSourceResumesAfterItsLastEventId() {
    int id = IDS.incrementAndGet();
    String queryId;
    try (var stream = eventSource(id, "")) {
      queryId = stream.header("corro-query-id");
      assertThat(stream.header("content-type")).isEqualTo("text/event-stream");
      assertThat(stream.next(8))
          .containsExactly(
              "event: columns",
              "data: [\"id\",\"text\"]",
              "id:",
              "",
              "event: eoq",
              "data: {\"time\":0,\"change_id\":0}",
              "id: " + queryId + ":0",
              "");
    }
    node.transact("[\"INSERT INTO tests VALUES (" + id + ", 'a\\nb')\"]");
    try (var stream = eventSource(id, queryId + ":0")) {
      assertThat(stream.next(4))
          .containsExactly(
              "event: change",
              "data: [\"insert\",1,[" + id + ",\"a\\nb\"],1]",
              "id: " + queryId + ":1",
              "");
    }
  }

  @Test
  void batchesAndSortKeysSurviveRowFormatsAndResumption() {
    int id = IDS.incrementAndGet();
    String target =
        "/v1/subscriptions?batches=true&rows=objects&query=SELECT+id+FROM+tests+WHERE+id+%3D+"
            + id
            + "+ORDER+BY+text";
    String queryId;
    try (var stream = eventSource(target, "")) {
      queryId = stream.header("corro-query-id");
      assertThat(stream.header("verdigris-batches")).isEqualTo("true");
      assertThat(stream.next(12))
          .endsWith("event: eob", "data: {\"change_id\":0}", "id: " + queryId + ":0", "");
    }
    node.transact("[\"INSERT INTO tests VALUES (" + id + ", 'a')\"]");
    try (var stream = eventSource(target, queryId + ":0")) {
      List<String> lines = stream.next(8);
      if (lines.getFirst().equals("event: eob")) { // The insert was not published yet.
        lines = Stream.concat(lines.stream().skip(4), stream.next(4).stream()).toList();
      }
      assertThat(lines)
          .containsExactly(
              "event: change",
              "data: [\"insert\",1,{\"id\":" + id + "},1,\"20610000\"]",
              "id: " + queryId + ":1",
              "",
              "event: eob",
              "data: {\"change_id\":1}",
              "id: " + queryId + ":1",
              "");
    }
  }

  @Test
  void eventSourceStartsAgainIfItCannotResume() {
    int id = IDS.incrementAndGet();
    String queryId;
    try (var stream = eventSource(id, UUID.randomUUID() + ":1")) {
      queryId = stream.header("corro-query-id");
      assertThat(stream.next(1)).containsExactly("event: columns");
    }
    try (var stream = eventSource(id, queryId + ":99")) {
      assertThat(stream.next(1)).containsExactly("event: columns");
    }
  }

  @Test
  void accessTokenIsAcceptedOnlyForSubscriptions() throws IOException {
    try (HttpNode guarded = HttpNode.withToken("secret")) {
      try (var stream = StreamClient.get(guarded, url(1) + "&access_token=secret")) {
        assertThat(stream.response.statusCode()).isEqualTo(200);
      }
      var response =
          guarded.post("/v1/queries?access_token=secret&errors=structured", "\"SELECT 1\"");
      assertThat(response.statusCode()).isEqualTo(401);
      assertThat(response.headers().firstValue("www-authenticate"))
          .hasValue("Bearer realm=\"verdigris\"");
      assertThat(response.body()).contains("\"unauthenticated\"");
    }
  }

  @Test
  void openApiRejectsSubscribingByGetThroughAnUnlistedHostName() throws IOException {
    try (var socket = new Socket(node.address().getAddress(), node.address().getPort())) {
      socket
          .getOutputStream()
          .write(("GET " + url(1) + " HTTP/1.1\r\nhost: app.example\r\n\r\n").getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
          .isEqualTo("HTTP/1.1 403");
    }
  }

  private static String url(int id) {
    return "/v1/subscriptions?query="
        + URLEncoder.encode(ALL_ROWS + " WHERE id = ?", UTF_8)
        + "&params=%5B"
        + id
        + "%5D";
  }

  private static StreamClient eventSource(int id, String lastEventId) {
    return eventSource(url(id), lastEventId);
  }

  private static StreamClient eventSource(String target, String lastEventId) {
    return new StreamClient(
        node,
        HttpRequest.newBuilder(node.uri(target + "&heartbeat=0"))
            .header("accept", "text/event-stream")
            .header("last-event-id", lastEventId)
            .build());
  }
}
