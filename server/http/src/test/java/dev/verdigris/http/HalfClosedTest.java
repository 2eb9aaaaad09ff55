package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests clients that shut down their sending side right after the request, as `nc -N` does, and
/// clients that have disconnected, which look the same to the server.
@Timeout(60)
class HalfClosedTest {
  private static final String INSERT = "[\"INSERT INTO tests VALUES(1,'a')\"]";

  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.withOneReader(HttpLimits.DEFAULT);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private RawClient sendAndHalfClose(String request) throws IOException {
    var client = new RawClient(node.address());
    client.send(request);
    client.shutdownOutput();
    return client;
  }

  /// Returns everything that the client reads until the server closes the connection.
  private String responses(String requests) throws IOException {
    try (RawClient client = sendAndHalfClose(requests)) {
      return client.readUntil("\0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP/1.1", "HTTP/1.0"})
  void halfClosedClientReceivesResponseBeforeClose(String version) throws IOException {
    assertThat(
            responses(RawClient.post(TransactionHandler.PATH, INSERT).replace("HTTP/1.1", version)))
        .startsWith("HTTP/1.1 200 ")
        .contains("\"rows_affected\":1");
    assertThat(
            responses(
                RawClient.post(QueryHandler.PATH, "\"SELECT text FROM tests\"")
                    .replace("HTTP/1.1", version)))
        .startsWith("HTTP/1.1 200 ")
        .contains("[\"a\"]");
  }

  @Test
  void handlesAllRequestsPipelinedBeforeHalfClose() throws IOException {
    String query = RawClient.post(QueryHandler.PATH, "\"SELECT count(*) FROM tests\"");
    assertThat(responses(RawClient.post(TransactionHandler.PATH, INSERT) + query + query))
        .containsSubsequence("\"rows_affected\":1", "[1,[1]]", "[1,[1]]");
  }

  @Test
  void rejectsTruncatedRequest() throws IOException {
    String request = RawClient.post(TransactionHandler.PATH, INSERT);
    try (RawClient client = sendAndHalfClose(request.substring(0, request.length() - 3))) {
      assertThat(client.response()).startsWith("HTTP/1.1 400 ").contains("the body is truncated");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void probesWaitingClientWithInterimResponse() throws Exception {
    var isBusy = new CountDownLatch(1);
    var release = new CountDownLatch(1);
    Thread busy =
        Thread.ofVirtual()
            .start(() ->
                node.store.transactUngrouped(
                    Deadline.NONE,
                    _ -> {
                      isBusy.countDown();
                      HttpNode.await().until(() -> release.getCount() == 0);
                      return true;
                    }));
    isBusy.await();
    try (RawClient client = sendAndHalfClose(RawClient.post(TransactionHandler.PATH, INSERT))) {
      assertThat(client.response()).isEqualTo("HTTP/1.1 102 Processing\r\n\r\n");
      release.countDown();
      String response = client.response();
      while (response.startsWith("HTTP/1.1 102 ")) {
        response = client.response();
      }
      assertThat(response).startsWith("HTTP/1.1 200 ").contains("\"rows_affected\":1");
    }
    busy.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cancelsQueryWhenClientCloses(boolean afterResponseStarted) throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(
          RawClient.post(
              QueryHandler.PATH + "?timeout=0",
              "\"SELECT count(*) FROM generate_series(1,9223372036854775807)\""));
      if (afterResponseStarted) {
        assertThat(client.readUntil("{\"columns\":[\"count(*)\"]}\n\r\n")).isNotEmpty();
      }
    }
    HttpNode.await().until(() -> node.store.statements().list().isEmpty());
    assertThat(node.queryOnReader("\"SELECT 1\"").statusCode())
        .as("there is one reader")
        .isEqualTo(200);
  }

  @Test
  void streamContinuesUntilClientFullyCloses() throws IOException {
    try (RawClient client =
        sendAndHalfClose(RawClient.post(SubscriptionHandler.PATH, "\"SELECT * FROM tests\""))) {
      assertThat(client.readUntil("\"eoq\"")).startsWith("HTTP/1.1 200 ");
      assertThat(client.readUntil("\r\n1\r\n\n\r\n")).as("an empty line").isNotEmpty();
      node.transact(INSERT);
      assertThat(client.readUntil("\"insert\",1,[1,\"a\"]")).isNotEmpty();
      assertThat(node.live.list().getFirst().subscribers()).isOne();
    }
    HttpNode.await().until(() -> node.live.list().getFirst().subscribers() == 0);
    HttpNode.await().until(() -> node.server.openConnections() <= 1);
  }
}
