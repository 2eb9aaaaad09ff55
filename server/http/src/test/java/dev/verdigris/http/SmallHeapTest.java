package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a node with a small heap that exits on the first [OutOfMemoryError], as it does under the
/// launcher.
@Order(1)
@Timeout(300)
@Tag("long")
class SmallHeapTest {
  private static final int CLIENTS = 4;

  private static final String TEN_MEGABYTES = "x".repeat(10_000_000);
  private static final String BLOB = "1" + ",1".repeat(4_000_000);

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static Process process;
  private static int port;

  @BeforeAll
  static void start() throws IOException {
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                SmallHeapTest.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    var out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    port = Integer.parseInt(out.readLine());
  }

  @AfterAll
  static void stop() throws IOException, InterruptedException {
    process.getOutputStream().close();
    process.waitFor();
  }

  /// Runs the server until standard input is closed.
  public static void main(String[] args) throws IOException {
    try (HttpNode node = HttpNode.start()) {
      System.out.println(node.address().getPort());
      while (System.in.read() >= 0) {
        // Ignore the input.
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1/transactions [\"INSERT INTO tests VALUES (1, '%text%')\"]",
        "/v1/transactions [[\"INSERT INTO tests VALUES (1, ?)\", [\"%text%\"]]]",
        "/v1/transactions [[\"INSERT OR REPLACE INTO wide(id1, id2, blob) VALUES (1, 2, ?)\","
            + " [[%blob%]]]]",
        "/v1/transactions [\"INSERT OR REPLACE INTO tests(id) VALUES (1)"
            + " RETURNING hex(zeroblob(2000000))\"]",
        "/v1/queries \"SELECT blob, * FROM wide\"",
        "/v1/queries \"SELECT zeroblob(60000000)\"",
        "/v1/queries \"SELECT hex(zeroblob(7000000)) FROM generate_series(1, 2)\"",
        "/v1/queries [\"SELECT length(?)\", [\"%text%\"]]",
        "/v1/subscriptions [\"SELECT * FROM tests WHERE text = ?\", [\"%text%\"]]",
        "/v1/table_stats {\"tables\": [\"%text%\"]}"
      })
  void survivesConcurrentLargeRequests(String request) throws Exception {
    String target = request.substring(0, request.indexOf(' '));
    String body =
        request
            .substring(request.indexOf(' ') + 1)
            .replace("%text%", TEN_MEGABYTES)
            .replace("%blob%", BLOB);
    var responses = new ArrayList<CompletableFuture<Integer>>();
    for (int i = 0; i < CLIENTS; i++) {
      responses.add(post(target, body));
    }
    for (CompletableFuture<Integer> response : responses) {
      assertThat(response.get()).isIn(200, 413, 500, 503);
    }
    assertThat(post("/v1/queries", "\"SELECT 1\"").get()).isEqualTo(200);
    assertThat(process.isAlive()).isTrue();
  }

  private static CompletableFuture<Integer> post(String target, String body) {
    return CLIENT
        .sendAsync(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .header("content-type", "application/json")
                .POST(BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.discarding())
        .thenApply(response -> response.statusCode());
  }
}
