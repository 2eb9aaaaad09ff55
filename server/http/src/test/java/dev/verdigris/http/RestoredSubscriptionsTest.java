package dev.verdigris.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the responses of a node whose stored subscription went back to change 1, after a client
/// had received change 2. The node has assigned that change ID again.
@Timeout(120)
class RestoredSubscriptionsTest {
  private static final String BY_TEXT = "/v1/subscriptions?query=SELECT+id+FROM+tests";

  private HttpNode node;
  private String id = "";

  @BeforeEach
  void restoreOlderImage() throws IOException {
    Path image = Files.createTempDirectory("verdigris-http");
    try (HttpNode before = HttpNode.start();
        var client = StreamClient.get(before, BY_TEXT);
        Connection results = Connection.open(results(before.directory), OpenMode.READ_ONLY)) {
      id = client.header("corro-query-id");
      client.next(2);
      before.transact("[\"INSERT INTO tests(id) VALUES (1)\"]");
      client.next(1);
      Files.createDirectory(requireNonNull(results(image).getParent()));
      results.exec("VACUUM INTO '" + results(image) + "'");
      before.transact("[\"INSERT INTO tests(id) VALUES (2)\"]");
      client.next(1);
    }
    node = HttpNode.in(image);
    node.live.awaitPublished(); // Its database is empty, so change 2 deletes the first row.
  }

  private static Path results(Path directory) {
    return directory.resolve("subscriptions/live.db");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private int status(String target) {
    return node.send(HttpRequest.newBuilder(node.uri(target))).statusCode();
  }

  private StreamClient eventSource(long after) {
    return new StreamClient(
        node,
        HttpRequest.newBuilder(node.uri(BY_TEXT))
            .header("accept", "text/event-stream")
            .header("last-event-id", id + ":" + after)
            .build());
  }

  @Test
  void resumeAfterLostChangeGetsAFinalStatus() {
    assertThat(status(BY_TEXT + "&from=2")).isEqualTo(400);
    assertThat(status("/v1/subscriptions/" + id + "?from=2")).isEqualTo(404);
  }

  @Test
  void eventSourceResumesAtStoredChangeAndKeepsItsId() {
    try (StreamClient stream = eventSource(1)) {
      assertThat(stream.next(3))
          .containsExactly("event: change", "data: [\"delete\",1,[1],2]", "id: " + id + ":2");
      assertThat(stream.header("corro-query-id")).isEqualTo(id);
    }
  }

  @Test
  void clientResumesAtOnceAfterClosingAnIdleStream() {
    try (var stream = StreamClient.get(node, "/v1/subscriptions/" + id + "?from=1")) {
      stream.next(1);
    }

    try (var stream = StreamClient.get(node, "/v1/subscriptions/" + id + "?from=2")) {
      assertThat(stream.header("corro-query-id")).isEqualTo(id);
    }
  }

  @Test
  void eventSourceStartsAgainAfterLostChange() {
    try (StreamClient stream = eventSource(2)) {
      assertThat(stream.next(1)).containsExactly("event: columns");
    }
  }
}
