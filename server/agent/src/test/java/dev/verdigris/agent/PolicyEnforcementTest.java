package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.agent.users.UserRequest.Changes;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the paths to the catalog that Consul lacks. `testing/discovery` compares the others with it.
@Timeout(120)
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PolicyEnforcementTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String BLOG =
      "service write blog\nnode_prefix read \nkey_prefix write blog%2F";
  private static final String SECRET = "192.0.2.77";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private AccessNode node;
  private int port;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    port = ReservedPort.reserve().number();
    node =
        new AccessNode(
            directory,
            """
            access.required = true
            bridge.region = 'dc1'
            consul.migration = 'moved'
            telemetry.prometheus.bind_addr = '127.0.0.1:0'
            discovery = { node_name = 'host', dns_addr = [], consul_api_addr = '127.0.0.1:%d' }
            """
                .formatted(port));
    node.addUser("root", "admin", null, null);
    node.addUser("writer", "write", null, null);
    addUser("blog", BLOG);
    await()
        .atMost(TIMEOUT)
        .until(() -> consul("root", "PUT", "kv/secret", SECRET).statusCode() == 200);
    String payments =
        "{\"Name\": \"payments\", \"Address\": \"%s\", \"Check\": {\"TTL\": \"1h\", \"Notes\":"
            + " \"%1$s\"}}";
    assertThat(
            consul("root", "PUT", "agent/service/register", payments.formatted(SECRET))
                .statusCode())
        .isEqualTo(200);
    await().atMost(TIMEOUT).until(() -> get("root", "health/checks/payments").contains(SECRET));
  }

  @AfterAll
  void stop() {
    http.shutdownNow();
    node.close();
  }

  @Test
  void cachedResponsesAreNotSharedWithAUserWhoMayNotSeeThem() {
    for (String path :
        List.of(
            "health/service/payments",
            "health/state/any",
            "catalog/service/payments",
            "catalog/node/host",
            "prometheus/targets",
            "kv/?recurse",
            "kv/secret?raw")) {
      String secret = path.endsWith("recurse") ? "secret" : SECRET;
      assertThat(get("root", path)).as(path).contains(secret);
      assertThat(get("blog", path)).as(path).doesNotContain(secret);
      assertThat(get("root", path)).as(path).contains(secret);
    }
  }

  @Test
  void blockingQueryUsesThePolicyThatAppliesWhenItEnds() {
    addUser("watcher", "key_prefix read ");
    for (String path : List.of("kv/watched?raw", "kv/watched?recurse")) {
      setPolicy("watcher", "key_prefix read ");
      consul("root", "PUT", "kv/watched", "old");
      String index =
          consul("watcher", "GET", path, "").headers().firstValue("X-Consul-Index").orElseThrow();
      CompletableFuture<HttpResponse<String>> waiting =
          send("watcher", "GET", path + "&index=" + index, "");
      await().atMost(TIMEOUT).until(() -> metrics().contains("verdigris_consul_api_watchers 1"));

      setPolicy("watcher", "");
      consul("root", "PUT", "kv/watched", "new");

      assertThat(waiting.join().statusCode()).isEqualTo(path.endsWith("raw") ? 403 : 404);
    }
  }

  @Test
  void refusalNamesThePermissionAndIsCounted() throws Exception {
    HttpResponse<String> response =
        consul(
            "blog", "PUT", "agent/service/register", "{\"ID\": \"payments\", \"Name\": \"blog\"}");
    assertThat(response.statusCode()).isEqualTo(403);
    assertThat(response.body()).contains("blog lacks permission 'service:write' on \"payments\"");
    assertThat(query("blog", "SELECT * FROM discovery_kv")).isEqualTo(403);
    assertRefusedOverPostgres("blog", "SELECT * FROM discovery_kv");

    for (String protocol : List.of("consul", "http", "postgres")) {
      assertThat(metrics())
          .containsPattern("permission_denials_total\\{protocol=\"" + protocol + "\"} [1-9]");
    }
  }

  @Test
  void reloadLeaveAndForceLeaveAreRefusedWithoutTheirPermissions() {
    addUser("operator", "agent write host");

    for (String user : List.of("writer", "blog")) {
      for (String path : List.of("agent/reload", "agent/leave", "agent/force-leave/gone")) {
        assertThat(consul(user, "PUT", path, "").statusCode()).as(user + " " + path).isEqualTo(403);
      }
    }
    assertThat(consul("operator", "PUT", "agent/force-leave/gone", "").body())
        .contains("needs the role admin");
    assertThat(consul("root", "PUT", "agent/force-leave/gone", "").statusCode()).isEqualTo(404);
  }

  @Test
  void creatingAQueryWithAnExistingIdNeedsToWriteTheReplacedQuery() {
    addUser("author", "query_prefix write mine");
    String id = "00000000-0000-4000-8000-000000000001";
    String query = "{\"Name\": \"%s\", \"Service\": {\"Service\": \"blog\"}}";
    assertThat(consul("root", "POST", "query?id=" + id, query.formatted("theirs")).statusCode())
        .isEqualTo(200);

    assertThat(consul("author", "POST", "query?id=" + id, query.formatted("mine")).body())
        .contains("'query:write' on \"theirs\"");
    assertThat(get("root", "query/" + id)).contains("theirs");
    assertThat(consul("root", "DELETE", "query/" + id, "").statusCode()).isEqualTo(200);
  }

  @Test
  void explainingAServiceNeedsToReadAllNodes() throws Exception {
    addUser("auditor", "service read payments\nnode read host");

    assertThat(node.status("POST", "/v1/discovery/explain?service=payments", "auditor", "{}"))
        .isEqualTo(403);
  }

  @Test
  void historyShowsAnInstanceOnlyWithAccessToItsServiceAndItsNode() throws Exception {
    addUser("both", "service read payments\nnode read host");
    addUser("nodeless", "service read payments");

    for (String user : List.of("both", "nodeless", "blog")) {
      try (InputStream body = node.send("POST", "/v1/discovery/history", user, "{}").body()) {
        String page = new String(body.readAllBytes(), StandardCharsets.UTF_8);
        assertThat(page).contains("entries");
        assertThat(page.contains(SECRET)).as(user).isEqualTo(user.equals("both"));
      }
    }
    assertThat(node.status("POST", "/v1/discovery/history?since=x", "both", "{}")).isEqualTo(400);
  }

  @Test
  void historyNamesTheUserOfEachCommittedDeletionOfKeys() throws Exception {
    for (String key : List.of("dir/1", "dir/2", "txn", "http", "pg", "kept")) {
      consul("root", "PUT", "kv/blog/" + key, "x");
    }
    String delete = "DELETE FROM discovery_kv WHERE key = 'blog/%s'";

    consul("blog", "DELETE", "kv/blog/dir?recurse", "");
    consul("root", "PUT", "txn", "[{\"KV\": {\"Verb\": \"delete\", \"Key\": \"blog/txn\"}}]");
    assertThat(transact("writer", delete.formatted("http"))).isEqualTo(200);
    try (Connection connection = node.logIn("writer", "writer");
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute(delete.formatted("kept"));
      connection.rollback();
      statement.execute(delete.formatted("pg"));
      var savepoint = connection.setSavepoint();
      statement.execute(delete.formatted("kept"));
      connection.rollback(savepoint);
      connection.commit();
    }

    assertThat(post("root", "history"))
        .contains(
            "blog from 127.0.0.1 deleted blog/dir/*: 2 keys: blog/dir/1, blog/dir/2",
            "root from 127.0.0.1 deleted blog/txn",
            "writer from 127.0.0.1 deleted blog/http",
            "root from 127.0.0.1 registered payments on host")
        .containsOnlyOnce("writer from 127.0.0.1 deleted blog/pg")
        .doesNotContain("blog/kept");
    assertThat(post("blog", "history")).doesNotContain("delete_keys");
  }

  @Test
  void historyNamesTheUserWhoEditsTheCatalogWithSql() throws Exception {
    consul("root", "PUT", "catalog/register", "{\"Node\": \"nas\", \"Address\": \"192.0.2.9\"}");

    assertThat(transact("root", "DELETE FROM discovery_nodes WHERE name = 'nas'")).isEqualTo(200);

    assertThat(post("root", "history"))
        .contains("root from 127.0.0.1 used SQL on discovery_nodes: deleted nas");
  }

  @Test
  void outputOfACheckIsRedactedEverywhere() throws Exception {
    consul("root", "PUT", "agent/check/fail/service:payments?note=postgres://app:hunter2@db", "");

    assertThat(
            List.of(
                post("root", "history"),
                post("root", "explain?service=payments"),
                get("root", "health/checks/payments")))
        .allSatisfy(
            each -> assertThat(each).contains("postgres://REDACTED@db").doesNotContain("hunter2"));
    assertThat(post("root", "explain?exceptions")).contains("check service:payments is critical");
  }

  @Test
  void aliasCheckNeedsToReadItsTarget() {
    String alias = "{\"Name\": \"blog\", \"Check\": {\"AliasService\": \"payments\"}}";

    assertThat(consul("blog", "PUT", "agent/service/register", alias).body())
        .contains("'service:read' on \"payments\"");
  }

  @Test
  void requestWithoutATokenGetsThePolicyOfTheAnonymousUser() {
    assertThat(consul("", "GET", "catalog/nodes", "").statusCode()).isEqualTo(403);
    addUser("anonymous", "node_prefix read ");

    assertThat(get("", "catalog/nodes")).contains("host");
    assertThat(get("", "catalog/services")).isEqualTo("{}");
    assertThat(consul("", "PUT", "agent/maintenance?enable=true", "").statusCode()).isEqualTo(403);
    node.admin(new UserRequest.Remove("anonymous"));
  }

  @Test
  void sqlAndTheConsoleDoNotBypassAPolicy() throws Exception {
    for (String table :
        List.of("discovery_instances", "DISCOVERY_KV", "discovery_checks", "crsql_changes")) {
      String sql = "SELECT * FROM " + table;
      assertThat(query("writer", sql)).as(table).isEqualTo(200);
      assertThat(query("blog", sql)).as(table).isEqualTo(403);
      assertThat(node.status("POST", "/v1/subscriptions", "blog", '"' + sql + '"'))
          .as(table)
          .isEqualTo(403);
      assertRefusedOverPostgres("blog", sql);
    }
    assertThat(transact("blog", "INSERT INTO discovery_kv (key) VALUES ('a')")).isEqualTo(403);
    assertRefusedOverPostgres("blog", "INSERT INTO discovery_nodes (name) VALUES ('new')");
    for (String path :
        List.of(
            "/v1/updates/discovery_kv",
            "/v1/discovery/explain?service=payments",
            "/v1/discovery/history?service=payments",
            "/v1/discovery/explain?exceptions",
            "/v1/discovery/sql-instances",
            "/ui/api/blame?table=discovery_kv&key=secret")) {
      assertThat(node.status("POST", path, "writer", "{}")).as(path).isEqualTo(200);
      assertThat(node.status("POST", path, "blog", "{}")).as(path).isEqualTo(403);
    }
    assertThat(query("blog", "SELECT 1")).isEqualTo(200);
  }

  @Test
  void viewOfHostsNeedsAPolicyThatReadsAllNodes() throws Exception {
    String sql = "SELECT name FROM verdigris_hosts";
    node.addUser("router", "read", null, null);

    setPolicy("router", "node_prefix read web");
    assertThat(query("router", sql)).isEqualTo(403);
    setPolicy("router", "node_prefix read ");
    assertThat(query("router", sql)).isEqualTo(200);
  }

  @Test
  void liveQueryEndsWhenItsUserGetsAPolicy() throws Exception {
    node.addUser("subscriber", "read", null, null);
    try (InputStream events =
        node.send("POST", "/v1/subscriptions", "subscriber", "\"SELECT name FROM discovery_nodes\"")
            .body()) {
      assertThat(events.read()).isPositive();
      setPolicy("subscriber", BLOG);

      assertThat(CompletableFuture.runAsync(() -> drain(events))).succeedsWithin(TIMEOUT);
    }
  }

  private static void drain(InputStream events) {
    try {
      events.readAllBytes();
    } catch (IOException _) {
      // The node may also reset the connection.
    }
  }

  @Test
  void writerMayChangeExternalNodesButNothingThatAnAgentOwns() throws Exception {
    for (String sql :
        List.of(
            "INSERT INTO discovery_deregistrations VALUES ('host', 'payments', 1)",
            "INSERT INTO discovery_checks (node, id) VALUES ('HOST', 'down')",
            "INSERT INTO consul_checks (node, id) VALUES ('host', 'down')",
            "INSERT INTO consul_services (node, id) VALUES ('host', 'payments')",
            "UPDATE discovery_services SET port = 1",
            "UPDATE discovery_services SET node = 'printer'",
            "UPDATE discovery_nodes SET actor = ''",
            "REPLACE INTO discovery_nodes (name) VALUES ('host')",
            "DELETE FROM discovery_nodes")) {
      assertThat(transact("writer", sql)).as(sql).isEqualTo(403);
      assertRefusedOverPostgres("writer", sql);
    }
    for (String sql :
        List.of(
            "INSERT INTO discovery_nodes (name, address) VALUES ('printer', '192.0.2.9')",
            "INSERT INTO discovery_services (node, id, name) VALUES ('printer', 'p', 'ipp')",
            "UPDATE discovery_services SET port = 631 WHERE node = 'printer'")) {
      assertThat(transact("writer", sql)).as(sql).isEqualTo(200);
    }
    assertThat(transact("writer", "UPDATE discovery_services SET node = 'host' WHERE id = 'p'"))
        .isEqualTo(403);
    assertThat(transact("root", "INSERT INTO discovery_deregistrations VALUES ('host', 'none', 1)"))
        .isEqualTo(200);
    await().atMost(TIMEOUT).until(() -> get("root", "catalog/service/ipp").contains("631"));
    assertThat(get("root", "catalog/service/payments")).contains(SECRET);
  }

  @Test
  void writerMayNotChangePreparedQueriesOrExports() throws Exception {
    String query = "{\"Name\": \"pay\", \"Service\": {\"Service\": \"payments\"}}";
    assertThat(consul("writer", "POST", "query", query).statusCode()).isEqualTo(403);
    assertThat(consul("root", "POST", "query", query).statusCode()).isEqualTo(200);

    for (String sql :
        List.of(
            "UPDATE discovery_queries SET definition = replace(definition, 'payments', 'blog')",
            "DELETE FROM discovery_queries",
            "INSERT INTO discovery_queries (id, written) VALUES ('new', 1)",
            "INSERT INTO discovery_exports (node, service) VALUES ('n', 's')",
            "INSERT INTO discovery_detail_exports (node, service, item) VALUES ('n', 's', 'i')",
            "INSERT INTO discovery_interests (region, service) VALUES ('r', '')")) {
      assertThat(transact("writer", sql)).as(sql).isEqualTo(403);
      assertRefusedOverPostgres("writer", sql);
    }
    assertThat(get("root", "query/pay/execute")).contains("\"Service\":\"payments\"");
    assertThat(query("writer", "SELECT * FROM bridge_regions")).isEqualTo(200);
    assertThat(query("blog", "SELECT * FROM bridge_breakers")).isEqualTo(403);
    assertThat(transact("root", "DELETE FROM discovery_queries")).isEqualTo(200);
  }

  @Test
  void tablesThatGatewaysWriteFollowTheRoleAndGrants() throws Exception {
    node.addUser("gateway", "write", null, List.of("bridge_*", "discovery_*"));
    node.addUser("app", "write", null, List.of("app_*"));
    String sql = "INSERT INTO discovery_remote_services (region, service) VALUES ('gone', 's')";

    assertThat(transact("app", sql)).isEqualTo(403);
    assertThat(transact("writer", sql.replace("gone", "other"))).isEqualTo(200);
    assertThat(transact("gateway", sql)).isEqualTo(200);
    assertThat(transact("gateway", "INSERT INTO discovery_queries (id, written) VALUES ('q', 1)"))
        .isEqualTo(403);
  }

  @Test
  void removedUserIsRejectedByANodeWhoseWriterIsStalled(@TempDir Path directory) throws Exception {
    node.addUser("leaked", "read", null, null);
    String settings = "access.required = true\ngossip.bootstrap = ['127.0.0.1:%d']\n";
    try (var peer =
        new AccessNode(directory, settings.formatted(node.agent.gossipAddress().getPort()))) {
      await().atMost(TIMEOUT).until(() -> peer.queryStatus("leaked") == 200);
      await().atMost(TIMEOUT).until(() -> peer.queryStatus("writer") == 200);
      var stalled = new Semaphore(0);
      var resumed = new Semaphore(0);
      Thread.ofPlatform()
          .start(() ->
              peer.agent
                  .store()
                  .transact(
                      Deadline.NONE,
                      _ -> {
                        stalled.release();
                        resumed.acquireUninterruptibly();
                        return true;
                      }));
      try {
        stalled.acquire();
        node.admin(new UserRequest.Remove("leaked"));

        await().atMost(TIMEOUT).until(() -> peer.queryStatus("leaked") == 401);
        assertThat(peer.agent.store().protectedRecords().read("users")).containsKey("name/leaked");
        assertThat(peer.queryStatus("writer")).isEqualTo(200);
      } finally {
        resumed.release();
      }
    }
  }

  private void addUser(String name, String policy) {
    String password = PasswordHash.of(name, new byte[PasswordHash.SALT_BYTES], 1).text();
    node.admin(
        new UserRequest.Add(
            name,
            new Changes(
                "write",
                null,
                null,
                null,
                false,
                TokenHash.of(name).text(),
                password,
                null,
                null,
                policy,
                false)));
  }

  private void setPolicy(String name, String policy) {
    node.admin(
        new UserRequest.Set(
            name,
            new Changes(null, null, null, null, false, null, null, null, null, policy, false)));
  }

  private int query(String user, String sql) throws IOException, InterruptedException {
    return node.status("POST", "/v1/queries", user, '"' + sql + '"');
  }

  private String post(String user, String route) throws IOException, InterruptedException {
    try (InputStream body = node.send("POST", "/v1/discovery/" + route, user, "{}").body()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private int transact(String user, String sql) throws IOException, InterruptedException {
    return node.status("POST", "/v1/transactions", user, "[\"" + sql + "\"]");
  }

  private void assertRefusedOverPostgres(String user, String sql) throws SQLException {
    try (Connection connection = node.logIn(user, user);
        Statement statement = connection.createStatement()) {
      assertThatThrownBy(() -> statement.execute(sql))
          .as(sql)
          .isInstanceOfSatisfying(
              SQLException.class,
              error -> assertThat(error.getSQLState()).as(error.getMessage()).isEqualTo("42501"));
    }
  }

  private String metrics() throws IOException, InterruptedException {
    int metrics = Objects.requireNonNull(node.agent.metricsAddress()).getPort();
    URI uri = URI.create("http://127.0.0.1:" + metrics + "/metrics");
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private String get(String user, String path) {
    return consul(user, "GET", path, "").body();
  }

  private HttpResponse<String> consul(String user, String method, String path, String body) {
    return send(user, method, path, body).join();
  }

  private CompletableFuture<HttpResponse<String>> send(
      String user, String method, String path, String body) {
    return http.sendAsync(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("X-Consul-Token", user)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
