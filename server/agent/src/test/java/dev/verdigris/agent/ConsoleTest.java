package dev.verdigris.agent;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.admin.AdminCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the web console serves to whom. `testing/console` tests its pages in a browser.
@Timeout(120)
class ConsoleTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> ROUTES =
      List.of(
          "session",
          "status",
          "members",
          "tables",
          "blame",
          "statements",
          "memory",
          "cancel",
          "live-queries");

  private static AccessNode node;

  private record Reply(int status, HttpHeaders headers, String body) {}

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    Path schema = directory.resolve("schema.sql");
    Files.writeString(
        schema,
        """
        CREATE TABLE orders (id INTEGER NOT NULL PRIMARY KEY, item TEXT);
        CREATE TABLE secrets (id INTEGER NOT NULL PRIMARY KEY, pin TEXT UNIQUE);
        """);
    node =
        new AccessNode(directory, "access.required = true\ndb.schema_paths = ['" + schema + "']");
    node.addUser("root", "admin", null, null);
    node.addUser("writer", "write", null, null);
    node.addUser("shop", "read", List.of("orders"), null);
    String statements =
        """
        ["INSERT INTO orders VALUES (1, 'kettle')", "INSERT INTO secrets VALUES (1, '1234')",
         "CREATE VIEW items AS SELECT item FROM orders", "CREATE VIEW pins AS SELECT pin FROM secrets"]
        """;
    assertThat(node.status("POST", "/v1/transactions", "root", statements)).isEqualTo(200);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void servesThePageAndItsLibrariesWithoutToken() throws Exception {
    assertThat(get(node, "/ui").headers().firstValue("location")).contains("ui/");
    Reply page = get(node, "/ui/");
    assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
        .contains("default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for")
        .doesNotContain("unsafe", "*", "http");
    List<String> files =
        Pattern.compile("[a-z-]+\\.(?:js|css|svg)")
            .matcher(page.body())
            .results()
            .map(match -> match.group())
            .toList();
    assertThat(files).contains("main.js", "preact.js", "preact-hooks.js", "uplot.js", "uplot.css");
    for (String file : files) {
      Reply reply = get(node, "/ui/" + file);
      assertThat(reply.status()).as(file).isEqualTo(200);
      assertThat(reply.headers().firstValue("x-content-type-options")).contains("nosniff");
    }
    assertThat(get(node, "/ui/api/access").body()).isEqualTo("{\"token_required\":true}");
  }

  @Test
  void servesNoOtherResource() throws Exception {
    for (String name : List.of("absent.js", "..%2fAssets.class", "%2e%2e", "web/main.js")) {
      assertThat(get(node, "/ui/" + name).status()).as(name).isIn(401, 404);
    }
  }

  @Test
  void everyDataRouteNeedsValidToken() throws Exception {
    for (String route : ROUTES) {
      assertThat(call(route, "").status()).as(route).isEqualTo(401);
      assertThat(call(route, "wrong").status()).as(route).isEqualTo(401);
    }
    assertThat(call("session", "shop").body()).contains("\"user\":\"shop\"", "\"role\":\"read\"");
    assertThat(call("status", "shop").body()).contains("\"alive\":1");
    assertThat(call("members", "shop").body()).contains("\"members\":[]");
  }

  @Test
  void listsOnlyTablesAndViewsThatGrantsAllow() throws Exception {
    assertThat(call("tables", "shop").body())
        .contains("\"name\":\"orders\"", "\"name\":\"items\"")
        .doesNotContain("secrets", "pins", "verdigris_conflicts");
    assertThat(call("tables", "writer").body())
        .contains("\"name\":\"secrets\"", "\"name\":\"pins\"")
        .doesNotContain("__vg_", "__corro", "crsql");
  }

  @Test
  void blameNeedsGrantAndRevealsNothingWithoutOne() throws Exception {
    assertThat(call("blame?table=orders&key=1", "shop").body())
        .contains("\"column\":\"item\"", "\"local\":true");
    assertThat(call("blame?table=secrets&key=1", "writer").status()).isEqualTo(200);
    for (String row : List.of("secrets&key=1", "SECRETS&key=1", "secrets&key=2", "absent&key=1")) {
      assertThat(call("blame?table=" + row, "shop").status()).as(row).isEqualTo(403);
    }
    assertThat(call("blame?table=orders&key=2", "shop").status()).isEqualTo(404);
    for (String query : List.of("", "table=orders", "table=items&key=1", "table=__vg_book&key=1")) {
      assertThat(call("blame?" + query, "root").status()).as(query).isEqualTo(400);
    }
  }

  @Test
  void usersSeeTheirOwnStatementsAndOnlyAdminsCancel() throws Exception {
    String endless =
        "\"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n\"";
    var query =
        new FutureTask<>(() -> read(node.send("POST", "/v1/queries?timeout=0", "shop", endless)));
    Thread.ofVirtual().start(query);
    String listed =
        await()
            .atMost(TIMEOUT)
            .until(() -> call("statements", "shop").body(), body -> body.contains("RECURSIVE"));
    Matcher id = Pattern.compile("\"id\":(\\d+)").matcher(listed);
    assertThat(id.find()).isTrue();
    String cancel = "cancel?id=" + id.group(1);

    assertThat(call("statements", "writer").body()).startsWith("[").doesNotContain("RECURSIVE");
    assertThat(call(cancel, "shop").status()).isEqualTo(403);
    assertThat(call(cancel, "writer").status()).isEqualTo(403);
    assertThat(call("cancel?id=x", "root").status()).isEqualTo(400);
    assertThat(call("statements", "root").body()).contains("RECURSIVE");
    assertThat(call(cancel, "root").body()).isEqualTo("{\"canceled\":true}");
    assertThat(query.get().body()).contains("cancel");
  }

  @Test
  void onlyAdminsSeeLiveQueries() throws Exception {
    String sql = "SELECT id FROM secrets WHERE pin = '1234'";
    try (var _ = node.send("POST", "/v1/subscriptions", "writer", '"' + sql + '"').body()) {
      await().atMost(TIMEOUT).until(() -> call("live-queries", "root").body().contains("1234"));
      assertThat(call("live-queries", "writer").status()).isEqualTo(403);
    }
  }

  @Test
  void nodeWithoutTokensTrustsOnlyPagesThatRebindingCannotImitate(@TempDir Path directory)
      throws Exception {
    try (var open = new AccessNode(directory, "api.cors_origins = ['http://listed.test:1']")) {
      for (String path : List.of("/ui/api/tables", "/v1/queries")) {
        for (String host :
            List.of("127.0.0.1:1", "10.1.2.3", "[::1]:1", "localhost:1", "listed.test:1")) {
          assertThat(post(open, path, host, "http://" + host)).as(host).isEqualTo(200);
        }
        assertThat(post(open, path, "db.test", "https://db.test")).isEqualTo(200);
        for (String host : List.of("db.test:1", "127.0.0.1.db.test:1", "localhost.db.test")) {
          assertThat(post(open, path, host, "http://" + host)).as(host).isEqualTo(403);
        }
        for (String origin : List.of("http://127.0.0.1:2", "https://db.test", "null")) {
          assertThat(post(open, path, "127.0.0.1:1", origin)).as(origin).isEqualTo(403);
        }
      }
      for (String route : ROUTES) {
        // A browser would send a GET without an origin.
        assertThat(get(open, "/ui/api/" + route).status()).as(route).isEqualTo(405);
      }

      open.writeConfig("console.enabled = false");
      open.admin(new AdminCommand.Reload(false));
      assertThat(get(open, "/ui/").status()).isEqualTo(404);
      assertThat(open.status("POST", "/ui/api/tables", "", "")).isEqualTo(404);
      assertThat(open.queryStatus("")).isEqualTo(200);
    }
  }

  /// Returns the status of a request. Uses a socket, because `HttpClient` cannot set `Host`.
  private static int post(AccessNode target, String path, String host, String origin)
      throws IOException {
    try (var socket =
        new Socket(InetAddress.ofLiteral("127.0.0.1"), target.uri("http").getPort())) {
      String request =
          String.join(
              "\r\n",
              "POST " + path + " HTTP/1.1",
              "host: " + host,
              "origin: " + origin,
              "content-type: application/json",
              "content-length: 10",
              "connection: close",
              "",
              "\"SELECT 1\"");
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      String start = new String(socket.getInputStream().readNBytes(12), US_ASCII);
      return Integer.parseInt(start.substring("HTTP/1.1 ".length()));
    }
  }

  private static Reply get(AccessNode target, String path) throws Exception {
    return read(target.send("GET", path, "", ""));
  }

  private static Reply call(String route, String token) throws Exception {
    return read(node.send("POST", "/ui/api/" + route, token, ""));
  }

  private static Reply read(HttpResponse<InputStream> response) throws IOException {
    try (InputStream body = response.body()) {
      return new Reply(
          response.statusCode(), response.headers(), new String(body.readAllBytes(), UTF_8));
    }
  }
}
