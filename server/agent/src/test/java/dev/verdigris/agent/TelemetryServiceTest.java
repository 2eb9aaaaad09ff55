package dev.verdigris.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the metrics and traces that two nodes export after one of them has handled writes.
class TelemetryServiceTest {
  /// Matches the trace ID, span ID, optional parent ID and name of a span in OTLP's protobuf
  /// encoding.
  private static final Pattern SPAN =
      Pattern.compile(
          "\\n\\x10(.{16})\\x12\\x08(.{8})"
              + "(?:\"\\x08(.{8}))?\\*.(POST /v1/transactions|commit|merge)",
          Pattern.DOTALL);

  private static final String CLIENT_TRACE_ID = "0af7651916cd43dd8448eb211c80319c";
  private static final String CLIENT_SPAN_ID = "b7ad6b7169203331";

  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  @TempDir private static Path directory;

  private static final List<Span> SPANS = new CopyOnWriteArrayList<>();

  private static HttpServer collector;
  private static Agent writer;
  private static Agent reader;

  /// The IDs are hexadecimal; `parent` is empty for a root span.
  private record Span(String trace, String id, String parent, String name) {}

  @BeforeAll
  static void startNodesAndWrite() throws Exception {
    collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    collector.createContext("/v1/traces", TelemetryServiceTest::collect);
    collector.start();
    Files.writeString(
        directory.resolve("schema.sql"),
        "CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL, x TEXT);");
    writer = start("writer", "[]");
    reader = start("reader", "['127.0.0.1:" + writer.gossipAddress().getPort() + "']");
    post("/v1/transactions", "[\"INSERT INTO t VALUES (1, 'x')\"]");
    post(
        "/v1/transactions",
        "[\"INSERT INTO t VALUES (2, 'y')\"]",
        "traceparent",
        "00-" + CLIENT_TRACE_ID + "-" + CLIENT_SPAN_ID + "-01");
    post("/v1/transactions", "[\"INSERT INTO nowhere VALUES (1)\"]");
    post("/v1/queries", "\"SELECT * FROM t\"");
  }

  private static Agent start(String name, String peers) throws Exception {
    return Agent.start(
        Config.parse(
            """
            db.path = '%1$s/%2$s/state.db'
            db.schema_paths = ['%1$s/schema.sql']
            api.bind_addr = '127.0.0.1:0'
            gossip.bind_addr = '127.0.0.1:0'
            gossip.plaintext = true
            gossip.bootstrap = %3$s
            admin.uds_path = '%1$s/%2$s/admin.sock'
            telemetry.prometheus.addr = '127.0.0.1:0'
            telemetry.open-telemetry.exporter.endpoint = 'http://127.0.0.1:%4$d'
            """
                .formatted(directory, name, peers, collector.getAddress().getPort()),
            name,
            Map.of()));
  }

  private static void collect(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
    SPAN.matcher(body)
        .results()
        .forEach(span ->
            SPANS.add(
                new Span(
                    hex(span.group(1)), hex(span.group(2)), hex(span.group(3)), span.group(4))));
    exchange.sendResponseHeaders(200, -1);
    exchange.close();
  }

  private static String hex(String bytes) {
    return bytes == null ? "" : HexFormat.of().formatHex(bytes.getBytes(ISO_8859_1));
  }

  private static void post(String path, String body, String... header) throws Exception {
    send(
        HttpRequest.newBuilder(uri(writer.apiAddresses().getFirst(), path))
            .headers(header.length > 0 ? header : new String[] {"accept", "*/*"})
            .header("content-type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static URI uri(InetSocketAddress address, String path) {
    return URI.create("http://127.0.0.1:" + address.getPort() + path);
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static HttpResponse<String> send(Agent agent, String path, String method)
      throws IOException, InterruptedException {
    var address = Objects.requireNonNull(agent.metricsAddress());
    return send(
        HttpRequest.newBuilder(uri(address, path))
            .method(method, HttpRequest.BodyPublishers.noBody()));
  }

  private static String scrape(Agent agent) throws IOException, InterruptedException {
    HttpResponse<String> response = send(agent, "/metrics", "GET");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("content-type"))
        .contains("text/plain; version=0.0.4; charset=utf-8");
    return response.body();
  }

  @AfterAll
  static void stop() {
    reader.close();
    writer.close();
    collector.stop(0);
  }

  @Test
  void writerCountsRequestsAndPeerCountsReceivedChanges() throws Exception {
    assertThat(scrape(writer))
        .contains(
            "\ncorro_api_connection_count{protocol=\"http\"} 3",
            "\ncorro_agent_changes_processing_time_seconds_count{source=\"local\"} 2",
            "\ncorro_api_queries_processing_time_seconds_count{result=\"success\"} 1",
            "\nverdigris_transactions_total 2",
            "\nverdigris_healthy 1");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(scrape(reader))
                .contains(
                    "\ncorro_gossip_members 1",
                    "\ncorro_agent_changes_commit_lag_seconds_count 2",
                    "\ncorro_agent_changes_processing_time_seconds_count{source=\"remote\"} "));
  }

  @Test
  void writeAndRemoteMergeShareATrace() {
    Span write = span("POST /v1/transactions", "");
    Span merge = span("merge", write.id());
    assertThat(merge.trace()).isEqualTo(write.trace());
  }

  @Test
  void writeJoinsClientTraceAndMergeJoinsCommitTrace() {
    Span write = span("POST /v1/transactions", CLIENT_SPAN_ID);
    assertThat(write.trace()).isEqualTo(CLIENT_TRACE_ID);
    Span commit = span("commit", "");
    assertThat(span("merge", commit.id()).trace()).isEqualTo(commit.trace());
  }

  private static Span span(String name, String parent) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                SPANS.stream()
                    .filter(span -> span.name().equals(name) && span.parent().equals(parent))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  @Test
  void servesMetricsOnEveryPathExceptHealth() throws Exception {
    assertThat(send(writer, "/", "GET").body()).contains("\ncorro_build_info{version=");
    assertThat(send(writer, "/health", "GET").body()).isEqualTo("OK");
    assertThat(send(writer, "/metrics", "HEAD").statusCode()).isEqualTo(200);
    assertThat(send(writer, "/metrics", "POST").statusCode()).isEqualTo(405);
  }
}
