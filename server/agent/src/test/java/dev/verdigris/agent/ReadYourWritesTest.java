package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Position tokens and `replicas`, through the HTTP API of real nodes.
@Timeout(180)
class ReadYourWritesTest {
  private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);";
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final String PATIENT = "timeout=90";
  private static final String HASTY = "timeout=1";

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private Path directory;

  @AfterEach
  void closeClient() {
    client.shutdownNow();
  }

  @Test
  void readsWithTokensNeverMissAcrossPartitionsAndRestarts() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      for (int id = 1; id <= 50; id++) {
        String token = token(insert(cluster.agent(id % 2), id, ""));
        assertThat(select(cluster.agent(1 - id % 2), id, token, PATIENT).body()).contains(row(id));
      }
      assertThat(insert(cluster.agent(0), 51, "replicas=1&" + PATIENT).statusCode()).isEqualTo(200);
      assertThat(select(cluster.agent(1), 51, "", PATIENT).body()).contains(row(51));
      assertThat(insert(cluster.agent(1), 52, "replicas=all&" + PATIENT).statusCode())
          .isEqualTo(200);
      assertThat(select(cluster.agent(0), 52, "", PATIENT).body()).contains(row(52));

      cluster.partition(List.of(0), List.of(1));
      // On a busy machine, the short timeout can expire before the commit.
      HttpResponse<String> unconfirmed =
          await()
              .atMost(TIMEOUT)
              .until(
                  () -> insert(cluster.agent(0), 53, "replicas=1&" + HASTY),
                  response -> !response.body().contains("\"committed\":false"));
      assertThat(unconfirmed.statusCode()).isEqualTo(504);
      assertThat(unconfirmed.body())
          .contains("\"replication_timeout\"", "only 0 of 1", "\"committed\":true");
      String token = token(unconfirmed);
      assertThat(select(cluster.agent(1), 53, token, HASTY).body())
          .contains("\"position_timeout\"");

      cluster.stop(0);
      cluster.heal();
      cluster.start(0);
      assertThat(select(cluster.agent(0), 53, token, PATIENT).body()).contains(row(53));
      assertThat(select(cluster.agent(1), 53, token, PATIENT).body()).contains(row(53));
    }
  }

  @Test
  void tokenOfARestoredDiskIsNotSatisfiedByTheOtherWriteWithItsNumber() throws Exception {
    try (var cluster = new TestCluster(2, directory, SCHEMA)) {
      Path database = directory.resolve("0/db.sqlite");
      cluster.stop(0);
      Path copy = Files.copy(database, directory.resolve("copy"));
      cluster.start(0);
      String original = token(insert(cluster.agent(0), 1, "replicas=1&" + PATIENT));
      cluster.stop(0);
      Files.copy(copy, database, StandardCopyOption.REPLACE_EXISTING);
      cluster.partition(List.of(0), List.of(1));
      cluster.start(0);
      String restored = token(insert(cluster.agent(0), 2, ""));
      assertThat(restored).endsWith(original.substring(original.indexOf('.')));

      cluster.heal();

      assertThat(select(cluster.agent(1), 2, restored, PATIENT).body()).contains(row(2));
      // The restored node closes its API while it becomes a new actor.
      HttpResponse<String> read =
          await()
              .atMost(TIMEOUT)
              .ignoreExceptions()
              .until(
                  () -> select(cluster.agent(0), 1, original, PATIENT),
                  response -> response.statusCode() != 503);
      assertThat(read.body()).contains(row(1));
    }
  }

  private static String row(int id) {
    return "{\"row\":[1,[" + id + "]]}";
  }

  private static String token(HttpResponse<String> response) {
    return response
        .headers()
        .firstValue("verdigris-position")
        .orElseThrow(() -> new AssertionError(response.body()));
  }

  private HttpResponse<String> insert(Agent node, int id, String options)
      throws IOException, InterruptedException {
    return post(node, "transactions?" + options, "[\"INSERT INTO t VALUES (" + id + ")\"]");
  }

  private HttpResponse<String> select(Agent node, int id, String token, String options)
      throws IOException, InterruptedException {
    return post(
        node,
        "queries?after=" + token + "&" + options,
        "\"SELECT id FROM t WHERE id = " + id + "\"");
  }

  private HttpResponse<String> post(Agent node, String target, String body)
      throws IOException, InterruptedException {
    InetSocketAddress api = node.apiAddresses().getFirst();
    return client.send(
        HttpRequest.newBuilder(
                URI.create("http://" + api.getHostString() + ":" + api.getPort() + "/v1/" + target))
            .header("content-type", "application/json")
            .header("verdigris-errors", "structured")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
