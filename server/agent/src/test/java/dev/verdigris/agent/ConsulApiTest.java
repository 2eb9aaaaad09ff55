package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.io.ReservedPort;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The Consul API of a real node. `testing/discovery` has the cases that Consul also passes.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsulApiTest {
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private Path directory;
  private int port;
  private Agent agent;

  @BeforeAll
  void startOnFreePort(@TempDir Path temporary) throws Exception {
    directory = temporary;
    port = ReservedPort.reserve().number();
    start();
  }

  private void start() throws Exception {
    agent = Agent.start(config("consul_api_addr = '127.0.0.1:" + port + "'"));
    await().atMost(Duration.ofMinutes(1)).until(() -> get("kv/?keys").statusCode() == 200);
  }

  private Config config(String discoveryKeys) {
    String text =
        """
        db.path = '%1$s/state.db'
        admin.uds_path = '%1$s/admin.sock'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        telemetry.prometheus.bind_addr = '127.0.0.1:0'
        [discovery]
        node_name = 'a'
        dns_addr = []
        """;
    return Config.parse(text.formatted(directory) + discoveryKeys, "test", Map.of());
  }

  @AfterAll
  void stop() {
    agent.close();
    client.shutdownNow();
  }

  private CompletableFuture<HttpResponse<String>> send(
      int toPort, String method, String path, String body) {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + toPort + path))
            .header("Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body));
    return client.sendAsync(request.build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> get(String path) {
    return send(port, "GET", "/v1/" + path, "").join();
  }

  private HttpResponse<String> put(String path, String body) {
    return send(port, "PUT", "/v1/" + path, body).join();
  }

  private static long index(HttpResponse<String> response) {
    return response.headers().firstValueAsLong("X-Consul-Index").orElseThrow();
  }

  private void awaitWatchers(int count) {
    int metricsPort = Objects.requireNonNull(agent.metricsAddress()).getPort();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            send(metricsPort, "GET", "/metrics", "")
                .join()
                .body()
                .contains("\nverdigris_consul_api_watchers " + count));
  }

  @Test
  void restartEndsABlockingQueryAndKeepsDataAndTheOrderOfIndexes() throws Exception {
    assertThat(put("agent/service/register", "{\"Name\": \"web\"}").statusCode()).isEqualTo(200);
    assertThat(put("kv/kept", "value").body()).isEqualTo("true");
    long serviceIndex = index(get("health/service/web"));
    long keyIndex = index(get("kv/kept"));
    String query = "health/service/web?index=" + serviceIndex;
    try (var watcher = new Socket(InetAddress.getLoopbackAddress(), port)) {
      watcher
          .getOutputStream()
          .write(("GET /v1/" + query + " HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      watcher.setSoTimeout(60_000);
      awaitWatchers(1);
      agent.close();
      assertThat(watcher.getInputStream().read()).isEqualTo(-1);
    }
    start();
    HttpResponse<String> resumed = get(query);
    assertThat(index(resumed)).isGreaterThan(serviceIndex);
    assertThat(resumed.body()).contains("\"Service\":\"web\"");
    assertThat(get("kv/kept?raw&index=" + keyIndex).body()).isEqualTo("value");
  }

  @Test
  void modifyIndexFitsAnIntegerAndServesAsTheIndexOfABlockingQuery() {
    put("kv/small", "1");
    int first = modifyIndex(get("kv/small"));
    CompletableFuture<HttpResponse<String>> watcher =
        send(port, "GET", "/v1/kv/small?index=" + first, "");
    awaitWatchers(1);

    put("kv/small", "2");

    assertThat(modifyIndex(watcher.join())).isGreaterThan(first);
    assertThat(get("kv/small?raw&index=" + first).body()).isEqualTo("2");
  }

  private static int modifyIndex(HttpResponse<String> key) {
    return Integer.parseInt(key.body().replaceFirst("(?s).*\"ModifyIndex\":(\\d+).*", "$1"));
  }

  @Test
  void preparedQueryIsReturnedWithAllFieldsInAlphabeticalOrder() {
    String id = "00000000-0000-4000-8000-000000000001";
    String fields =
        """
        "Name":"geo-","Service":{"Connect":false,"Failover":{"Datacenters":["dc2"],"NearestN":2},\
        "IgnoreCheckIDs":["c"],"Near":"_agent","NodeMeta":{"a":"1"},"OnlyPassing":true,"Service":"web",\
        "ServiceMeta":{"b":"2"},"Tags":["t"]},"Session":"",\
        "Template":{"Regexp":"^geo","RemoveEmptyTags":true,"Type":"name_prefix_match"},"Token":""}\
        """;
    String dns = "\"DNS\":{\"TTL\":\"5s\"},";
    send(port, "POST", "/v1/query?id=" + id, "{" + dns + fields).join();
    String stored =
        "{\"CreateIndex\":1," + dns + "\"ID\":\"" + id + "\",\"ModifyIndex\":1," + fields;

    assertThat(withIndexesOfOne("query/" + id)).isEqualTo("[" + stored + "]");
    assertThat(withIndexesOfOne("query")).contains(stored);
    assertThat(withIndexesOfOne("query/geo-a/explain"))
        .contains(
            "\"Query\":{\"CreateIndex\":1,",
            "\"Index\":1",
            "\"LastContact\":0",
            "\"KnownLeader\":true",
            "\"ConsistencyLevel\":\"\"");
    send(port, "DELETE", "/v1/query/" + id, "").join();
  }

  private String withIndexesOfOne(String path) {
    return get(path).body().strip().replaceAll("Index\":\\d+", "Index\":1");
  }

  @Test
  void preparedQueryDoesNotCountItsIgnoredChecks() {
    put("agent/service/register", "{\"Name\": \"noisy\", \"Check\": {\"TTL\": \"1h\"}}");
    String query =
        "{\"Name\": \"%s\", \"Service\": {\"Service\": \"noisy\", \"IgnoreCheckIDs\": [\"%s\"]}}";
    send(port, "POST", "/v1/query", query.formatted("lenient", "service:noisy")).join();
    send(port, "POST", "/v1/query", query.formatted("strict", "other")).join();

    assertThat(get("query/lenient/execute").body()).contains("\"ID\":\"noisy\"");
    assertThat(get("query/strict/execute").body()).contains("\"Nodes\":[]");
    put("agent/service/deregister/noisy", "");
  }

  @Test
  void sqlWriteWakesAWatcherOfTheKey() {
    CompletableFuture<HttpResponse<String>> watcher =
        send(port, "GET", "/v1/kv/sql/a?raw&index=" + index(get("kv/sql/a")), "");
    awaitWatchers(1);
    String insert = "[\"INSERT INTO discovery_kv (key, value) VALUES ('sql/a', 'text')\"]";
    int apiPort = agent.apiAddresses().getFirst().getPort();
    assertThat(send(apiPort, "POST", "/v1/transactions", insert).join().statusCode())
        .isEqualTo(200);
    assertThat(watcher.join().body()).isEqualTo("text");
  }

  @Test
  void readShowsEachWriteAndAnEqualWriteKeepsTheIndex() {
    for (String value : List.of("1", "", "2")) {
      put("kv/own", value);
      assertThat(get("kv/own?raw").body()).isEqualTo(value);
    }
    long index = index(get("kv/own"));
    put("kv/own", "2");
    assertThat(index(get("kv/own?wait=50ms&index=" + index))).isEqualTo(index);
    put("kv/own?flags=1", "2");
    assertThat(index(get("kv/own"))).isGreaterThan(index);
  }

  @Test
  void prefixIsLiteralAndKeysAreInByteOrder() {
    for (String key :
        List.of(
            "p%25_/%F0%9F%98%80", "p%25_/%EF%BF%BD", "p%25_/B", "p%25_/a", "pxy/a", "P%25_/a")) {
      put("kv/" + key, "");
    }
    assertThat(get("kv/p%25_/?keys").body()).startsWith("[\"p%_/B\",\"p%_/a\",\"p%_/\ufffd\",");
    send(port, "DELETE", "/v1/kv/p%25_?recurse", "").join();
    assertThat(get("kv/p?keys").body()).isEqualTo("[\"pxy/a\"]");
    assertThat(get("kv/P%25_/a").statusCode()).isEqualTo(200);
  }

  @Test
  void limitsTheValuesInOneResponse() {
    String value = "x".repeat(512 * 1024);
    for (int i = 0; i < 33; i++) {
      assertThat(put("kv/large/" + i, value).statusCode()).isEqualTo(200);
    }
    assertThat(get("kv/large/?recurse").body()).contains("larger than 16 MiB");
    assertThat(get("kv/large/7?raw").body()).isEqualTo(value);
    send(port, "DELETE", "/v1/kv/large/?recurse", "").join();
    assertThat(get("kv/large/?recurse").statusCode()).isEqualTo(404);
  }

  @Test
  void rejectedWritesChangeNothing() {
    put("kv/guarded/a", "old");
    for (String path :
        List.of(
            "kv/guarded/a?cas=1",
            "kv/guarded/a?flags=-1",
            "kv/guarded/%00",
            "kv/guarded/" + "x".repeat(1024),
            "kv/")) {
      assertThat(put(path, "new").statusCode()).as(path).isEqualTo(400);
    }
    assertThat(put("kv/guarded/a?dc=dc2", "new").statusCode()).as("as in Consul").isEqualTo(500);
    assertThat(send(port, "DELETE", "/v1/kv/guarded?recurse&cas=1", "").join().statusCode())
        .isEqualTo(400);
    assertThat(get("kv/guarded?keys").body()).isEqualTo("[\"guarded/a\"]");
    assertThat(get("kv/guarded/a?raw").body()).isEqualTo("old");

    for (String rest :
        List.of(
            "\"Service\": {\"Service\": \"x\", \"Port\": 70000}",
            "\"Check\": {\"Name\": \"x\", \"Status\": \"fine\"}")) {
      String body = "{\"Node\": \"outside\", \"Address\": \"127.0.0.1\", " + rest + "}";
      assertThat(put("catalog/register", body).statusCode()).as(rest).isEqualTo(400);
    }
    assertThat(get("catalog/node/outside").body()).isEqualTo("null");
  }

  @Test
  void selfHasTheFieldsThatConsulInfoAndMembersPrint() {
    assertThat(get("agent/self").body())
        .containsPattern("\"Stats\":\\{\"agent\":\\{\"checks\":\"0\",\"services\":\"\\d+\"}")
        .containsPattern("\"Tags\":\\{\"build\":\"[^\"]+\"");
  }

  @Test
  void browserRequestExplainsThatThereIsNoWebUi() {
    for (String path : List.of("/", "/ui", "/ui/dc1/services")) {
      HttpResponse<String> response = send(port, "GET", path, "").join();
      assertThat(response.statusCode()).isEqualTo(404);
      assertThat(response.body()).contains("no web UI", "verdigris service list");
    }
  }

  @Test
  void addressOutsideLoopbackNeedsATokenOrAnExplicitSetting() {
    String address = "consul_api_addr = ['127.0.0.1:8500', '0.0.0.0:8501']\n";
    assertThatThrownBy(() -> config(address))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("verdigris access token");
    assertThat(config(address + "consul_api_anonymous = 'read'").warnings())
        .noneMatch(each -> each.contains("consul_api"));
    assertThat(config(address + "consul_api_anonymous = 'write'").warnings())
        .anyMatch(each -> each.contains("can register services"));
  }
}
