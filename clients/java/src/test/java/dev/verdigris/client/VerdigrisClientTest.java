package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("a process that another test starts keeps closed sockets bound for a moment")
class VerdigrisClientTest {
  /// This port is never assigned as an ephemeral one.
  private static final URI UNREACHABLE = URI.create("http://127.0.0.1:1");

  private HttpServer server;
  private final List<String> requests = new ArrayList<>();
  private @Nullable String errorsHeader;
  private int status = 200;
  private String response = "";

  @BeforeEach
  void listen() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String body =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          errorsHeader = exchange.getRequestHeaders().getFirst("verdigris-errors");
          requests.add(
              exchange.getRequestURI()
                  + " "
                  + exchange.getRequestHeaders().getFirst("authorization")
                  + " "
                  + body);
          byte[] bytes = response.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
          try (var out = exchange.getResponseBody()) {
            out.write(bytes);
          }
        });
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
  }

  private VerdigrisClient client(@Nullable String token) {
    return new VerdigrisClient(
        URI.create("http://127.0.0.1:" + server.getAddress().getPort()), token);
  }

  private record Rows(List<String> names, List<List<@Nullable Object>> rows) implements RowSink {
    @Override
    public void columns(List<String> columns) {
      names.addAll(columns);
    }

    @Override
    public void row(List<@Nullable Object> values) {
      rows.add(values);
    }
  }

  private Rows query() {
    var rows = new Rows(new ArrayList<>(), new ArrayList<>());
    client(null).query(Statement.of("SELECT 1"), Duration.ofSeconds(2), rows);
    return rows;
  }

  @Test
  void transactionSendsStatementsAndToken() {
    response =
        """
        {"results":[{"rows_affected":2,"time":0.1},{"rows_affected":0,"time":0.1}],\
        "time":0.25,"version":7,"actor_id":"ab"}\
        """;
    TransactionResult result =
        client("secret")
            .transact(
                List.of(
                    Statement.of("DELETE FROM t"),
                    Statement.of("INSERT INTO t VALUES(?,?,?)", 1L, null, new byte[] {1, -1})),
                null);
    assertThat(result).isEqualTo(new TransactionResult(List.of(2L, 0L), 0.25, 7L, "ab"));
    assertThat(requests)
        .containsExactly(
            "/v1/transactions Bearer secret "
                + "[\"DELETE FROM t\",[\"INSERT INTO t VALUES(?,?,?)\",[1,null,[1,255]]]]");
  }

  @Test
  void transactionResultIncludesReturnedRows() {
    response =
        """
        {"results":[{"rows_affected":2,"time":0.1,"last_insert_rowid":9007199254740993,\
        "columns":["id","b"],"rows":[[1,2],[9007199254740993,[0,255]]]},\
        {"rows_affected":0,"time":0.1,"columns":["c"],"rows":[]},\
        {"rows_affected":1,"time":0.1}],"time":0.25,"version":7,"actor_id":"ab"}\
        """;
    List<Returned> returned = client(null).transact(List.of(), null).returned();
    assertThat(returned)
        .usingRecursiveComparison()
        .isEqualTo(
            List.of(
                new Returned(
                    List.of("id", "b"),
                    List.of(List.of(1L, 2L), List.of(9007199254740993L, new byte[] {0, -1})),
                    9007199254740993L),
                new Returned(List.of("c"), List.of(), null),
                Returned.NOTHING));
  }

  @Test
  void queryStreamsTypedRows() {
    response =
        """
        {"columns":["a","b","c","d","e"]}
        {"row":[1,[null,9223372036854775807,1.0,"é",[1,255]]]}
        {"eoq":{"time":0.5}}
        """;
    Rows result = query();
    assertThat(result.names()).containsExactly("a", "b", "c", "d", "e");
    assertThat(result.rows()).hasSize(1);
    assertThat(result.rows().getFirst())
        .containsExactly(null, Long.MAX_VALUE, 1.0, "é", new byte[] {1, -1});
    assertThat(requests).containsExactly("/v1/queries?timeout=2 null \"SELECT 1\"");
  }

  @Test
  void decodesOnlyNestedArraysAsBlobs() {
    response =
        """
        {"columns":["a","b"]}
        {"row":[1,[255,0]]}
        {"row":[2,[7,256]]}
        {"row":[3,[7,[]]]}
        {"eoq":{"time":0.5}}
        """;
    assertThat(query().rows())
        .usingRecursiveComparison()
        .isEqualTo(List.of(List.of(255L, 0L), List.of(7L, 256L), List.of(7L, new byte[0])));
  }

  @Test
  void throwsErrorThatEndsStream() {
    response = "{\"columns\":[]}\n{\"error\":\"interrupted\"}\n";
    assertThatThrownBy(this::query).isInstanceOf(ClientException.class).hasMessage("interrupted");
  }

  @Test
  void requestsPlainSqliteErrors() {
    response = "{\"columns\":[]}\n{\"eoq\":{\"time\":0.5}}\n";
    query();
    assertThat(errorsHeader).isEqualTo("plain");
  }

  @Test
  void queryFailsWhenResponseIsIncomplete() {
    response = "{\"columns\":[]}\n{\"row\":[1,[1]]}\n";
    assertThatThrownBy(this::query).hasMessageContaining("ended before");
  }

  @Test
  void exceptionContainsErrorMessageFromNode() {
    status = 400;
    response = "{\"error\":\"no such table: nope\"}";
    assertThatThrownBy(this::query).hasMessage("no such table: nope");
    response = "{\"results\":[{\"error\":\"broken\"}],\"time\":0.0,\"version\":null}";
    assertThatThrownBy(() -> client(null).transact(List.of(), null)).hasMessage("broken");
    status = 503;
    response = "max concurrency limit reached";
    assertThatThrownBy(this::query).hasMessage("HTTP status 503: max concurrency limit reached");
    status = 401;
    response = "";
    assertThatThrownBy(this::query)
        .hasMessageContaining("bearer token")
        .satisfies(e -> assertThat(((ClientException) e).status()).isEqualTo(401));
  }

  @Test
  void roundsTimeoutUpToWholeSeconds() {
    response = "{\"results\":[],\"time\":0.0,\"version\":null,\"actor_id\":\"ab\"}";
    client(null).transact(List.of(), Duration.ofMillis(500));
    client(null).transact(List.of(), Duration.ofMillis(1_001));
    // sent unchanged, for the node to reject
    client(null).transact(List.of(), Duration.ofSeconds(-99));
    assertThat(requests)
        .containsExactly(
            "/v1/transactions?timeout=1 null []",
            "/v1/transactions?timeout=2 null []",
            "/v1/transactions?timeout=-99 null []");
  }

  @Test
  void rejectsNanParameter() {
    var insert = Statement.of("INSERT INTO t VALUES(?)", Double.NaN);
    assertThatThrownBy(() -> client(null).transact(List.of(insert), null))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("NaN");
    assertThat(requests).isEmpty();
  }

  @Test
  void infinityRoundTrips() {
    response =
        "{\"columns\":[\"a\",\"b\"]}\n{\"row\":[1,[9e999,-9e999]]}\n"
            + "{\"eoq\":{\"time\":0.0}}\n";
    var rows = new Rows(new ArrayList<>(), new ArrayList<>());
    client(null)
        .query(
            Statement.of("SELECT ?, ?", Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY),
            Duration.ofSeconds(2),
            rows);
    assertThat(rows.rows())
        .containsExactly(List.of(Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY));
    assertThat(requests.getFirst()).endsWith("[\"SELECT ?, ?\",[9e999,-9e999]]");
  }

  @Test
  @Timeout(120)
  void queryTimesOutWhenNodeStopsResponding() throws IOException {
    try (var node = new ScriptedNode()) {
      node.sendsAndStaysOpen("{\"columns\":[]}\n");
      var client = new VerdigrisClient(List.of(node.uri()), null, Duration.ofMillis(99));
      var rows = new Rows(new ArrayList<>(), new ArrayList<>());
      assertThatThrownBy(() -> client.query(Statement.of("SELECT 1"), Duration.ofMillis(1), rows))
          .hasMessageContaining("timed out")
          .satisfies(e -> assertThat(((ClientException) e).status()).isZero());
    }
  }

  @Test
  void reportsUnreachableNode() {
    var client = new VerdigrisClient(UNREACHABLE, null);
    var rows = new Rows(new ArrayList<>(), new ArrayList<>());
    assertThatThrownBy(() -> client.query(Statement.of("SELECT 1"), null, rows))
        .hasMessageContaining("cannot communicate with http://127.0.0.1:")
        .satisfies(e -> assertThat(((ClientException) e).status()).isZero());
  }

  @Test
  void failsOverWhenFirstNodeIsUnreachable() throws IOException {
    response = "{\"columns\":[]}\n{\"eoq\":{\"time\":0.5}}\n";
    URI reachable = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    var rows = new Rows(new ArrayList<>(), new ArrayList<>());
    assertThat(
            new VerdigrisClient(List.of(UNREACHABLE, reachable), null)
                .query(Statement.of("SELECT 1"), null, rows))
        .isEqualTo(0.5);
  }

  /// The connection to the first node is pooled, and the client may notice that it is dead only
  /// when using it.
  @Test
  void failsOverWhenNodeStopsAfterResponding() throws IOException {
    response = "{\"columns\":[]}\n{\"eoq\":{\"time\":0.5}}\n";
    try (var next = new ScriptedNode()) {
      next.sendsAndFinishes("{\"columns\":[]}\n{\"eoq\":{\"time\":0.7}}\n");
      var client =
          new VerdigrisClient(
              List.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort()), next.uri()),
              null);
      var rows = new Rows(new ArrayList<>(), new ArrayList<>());
      assertThat(client.query(Statement.of("SELECT 1"), null, rows)).isEqualTo(0.5);
      server.stop(0);
      assertThat(client.query(Statement.of("SELECT 1"), null, rows)).isEqualTo(0.7);
    }
  }
}
