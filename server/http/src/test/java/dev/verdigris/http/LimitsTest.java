package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.HttpLimits.Connections;
import dev.verdigris.http.HttpLimits.Requests;
import dev.verdigris.http.HttpLimits.Results;
import dev.verdigris.http.HttpLimits.Streams;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests what a client observes at the connection and request limits and during shutdown.
class LimitsTest {
  private static final Requests SMALL_REQUESTS =
      new Requests(128, 64 * 1024, 600 * 1024, Duration.ofMillis(10), Duration.ofSeconds(2));

  @Test
  void rejectsOversizedRequestAndAcceptsNextOne() throws IOException {
    try (HttpNode node =
        HttpNode.start(
            new HttpLimits(
                Connections.DEFAULT, SMALL_REQUESTS, Results.DEFAULT, Streams.DEFAULT))) {
      HttpResponse<String> large = node.transact("[\"SELECT '" + "x".repeat(100_000) + "'\"]");
      assertThat(large.statusCode()).isEqualTo(413);
      assertThat(node.transact("[\"SELECT 1 WHERE 0\"]").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void sendsRetryAfterWhenMemoryIsExhausted() throws IOException {
    var longTimeouts =
        new Requests(128, 64 * 1024, 600 * 1024, Duration.ofMillis(10), Duration.ofMinutes(5));
    try (HttpNode node =
            HttpNode.start(
                new HttpLimits(
                    Connections.DEFAULT, longTimeouts, Results.DEFAULT, Streams.DEFAULT));
        var slow = new RawClient(node.address())) {
      slow.send(
          String.join(
              "\r\n",
              "POST /v1/transactions HTTP/1.1",
              "host: x",
              "content-type: application/json",
              "content-length: 60000",
              "",
              "[\"SELECT"));
      String body = "[\"SELECT '" + "x".repeat(60_000) + "' WHERE 0\"]";
      HttpNode.await()
          .until(() ->
              node.transact(body).headers().firstValue("retry-after").equals(Optional.of("1")));
      assertThat(node.transact("[\"SELECT 1 WHERE 0\"]").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void rejectsStalledBody() throws IOException {
    try (HttpNode node =
            HttpNode.start(
                new HttpLimits(
                    Connections.DEFAULT, SMALL_REQUESTS, Results.DEFAULT, Streams.DEFAULT));
        var client = new RawClient(node.address())) {
      client.send(
          String.join(
              "\r\n",
              "POST /v1/transactions HTTP/1.1",
              "host: x",
              "content-type: application/json",
              "content-length: 100",
              "",
              "[\"SELECT"));
      assertThat(client.response())
          .startsWith("HTTP/1.1 400 ")
          .contains("connection: close")
          .contains("Failed to buffer the request body");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void closesIdleConnections() throws IOException {
    var limits = new Connections(100, Duration.ofSeconds(2), Duration.ofSeconds(1));
    try (HttpNode node =
            HttpNode.start(
                new HttpLimits(limits, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT));
        var silent = new RawClient(node.address());
        var slow = new RawClient(node.address())) {
      slow.send("POST /v1/trans");
      assertThat(silent.isAtEnd()).isTrue();
      assertThat(slow.isAtEnd()).isTrue();
    }
  }

  @Test
  void rejectsConnectionsAtLimitUntilOneCloses() throws IOException {
    var limits = new Connections(1, Duration.ofMinutes(1), Duration.ofSeconds(1));
    try (HttpNode node =
        HttpNode.start(
            new HttpLimits(limits, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT))) {
      try (var only = new RawClient(node.address())) {
        only.send(RawClient.post(QueryHandler.PATH, "\"SELECT 1\""));
        assertThat(only.response()).startsWith("HTTP/1.1 200 OK");
        try (var second = new RawClient(node.address())) {
          assertThat(second.isAtEnd()).isTrue();
        }
      }
      HttpNode.await().until(() -> node.server.openConnections() == 0);
      assertThat(node.query("\"SELECT 1\"").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void shutdownFinishesActiveRequestsAndClosesIdleConnections() throws IOException {
    var limits = new Connections(100, Duration.ofMinutes(1), Duration.ofMinutes(1));
    try (HttpNode node =
            HttpNode.start(
                new HttpLimits(limits, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT));
        var busy = new RawClient(node.address());
        var idle = new RawClient(node.address())) {
      busy.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
      assertThat(busy.response()).startsWith("HTTP/1.1 200 OK");
      Thread closing = Thread.ofVirtual().start(node.server::close);
      assertThat(idle.isAtEnd()).isTrue();
      assertThat(busy.readUntil("0\r\n\r\n")).contains("\"eoq\"");
      assertThat(busy.isAtEnd()).isTrue();
      HttpNode.await().until(() -> !closing.isAlive());
    }
  }

  @Test
  void requestDuringShutdownIsHandledWithConnectionClose() throws IOException {
    var limits =
        new Connections(100, Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(1));
    String query = RawClient.post(QueryHandler.PATH, "\"SELECT 1\"");
    try (HttpNode node =
            HttpNode.start(
                new HttpLimits(limits, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT));
        var client = new RawClient(node.address())) {
      client.send(query);
      assertThat(readFullResponse(client)).startsWith("HTTP/1.1 200 OK");
      InetSocketAddress address = node.address();
      Thread closing = Thread.ofVirtual().start(node.server::close);
      HttpNode.await().until(() -> rejectsNewConnections(address));
      client.send(query);
      assertThat(readFullResponse(client))
          .startsWith("HTTP/1.1 200 OK")
          .contains("connection: close");
      assertThat(client.isAtEnd()).isTrue();
      HttpNode.await().until(() -> !closing.isAlive());
    }
  }

  /// Reads a complete response. On a busy machine it is chunked instead of having a length.
  private static String readFullResponse(RawClient client) throws IOException {
    String response = client.response();
    return response.contains("content-length")
        ? response
        : response + client.readUntil("\r\n0\r\n\r\n");
  }

  private static boolean rejectsNewConnections(InetSocketAddress address) {
    try (var another = new RawClient(address)) {
      return another.isAtEnd();
    } catch (IOException _) {
      return true;
    }
  }

  @Test
  @Timeout(60)
  void shutdownDoesNotWaitForStalledClient() throws IOException {
    var limits = new Connections(100, Duration.ofMinutes(1), Duration.ofMillis(200));
    var longTimeouts = new Results(8, 1L << 30, 1L << 30, Duration.ofHours(1), Duration.ofHours(1));
    try (HttpNode node =
            HttpNode.start(
                new HttpLimits(limits, Requests.DEFAULT, longTimeouts, Streams.DEFAULT));
        var stalled = new RawClient(node.address())) {
      stalled.send(RawClient.post(QueryHandler.PATH, HttpNode.LARGE));
      assertThat(stalled.response()).startsWith("HTTP/1.1 200 OK");
      node.server.close();
      assertThat(node.server.openConnections()).isZero();
    }
  }
}
