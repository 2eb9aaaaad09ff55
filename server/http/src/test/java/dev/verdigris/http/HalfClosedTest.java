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

/// Clients that shut down their sending side as soon as the request is out, as `nc -N` does; and
/// those that have closed, which looks the same.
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

  private RawClient sent(String request) throws IOException {
    var client = new RawClient(node.address());
    client.send(request);
    client.endInput();
    return client;
  }

  /// All that a client reads until the server closes.
  private String answers(String requests) throws IOException {
    try (RawClient client = sent(requests)) {
      return client.untilEnd("\0");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTP/1.1", "HTTP/1.0"})
  void theyGetTheirAnswersAndThenTheEnd(String version) throws IOException {
    assertThat(answers(RawClient.post(Transactions.PATH, INSERT).replace("HTTP/1.1", version)))
        .startsWith("HTTP/1.1 200 ")
        .contains("\"rows_affected\":1");
    assertThat(
            answers(
                RawClient.post(Queries.PATH, "\"SELECT text FROM tests\"")
                    .replace("HTTP/1.1", version)))
        .startsWith("HTTP/1.1 200 ")
        .contains("[\"a\"]");
  }

  @Test
  void allRequestsThatWereOutAreAnswered() throws IOException {
    String query = RawClient.post(Queries.PATH, "\"SELECT count(*) FROM tests\"");
    assertThat(answers(RawClient.post(Transactions.PATH, INSERT) + query + query))
        .containsSubsequence("\"rows_affected\":1", "[1,[1]]", "[1,[1]]");
  }

  @Test
  void aRequestThatBreaksOffIsRefused() throws IOException {
    String request = RawClient.post(Transactions.PATH, INSERT);
    try (RawClient client = sent(request.substring(0, request.length() - 3))) {
      assertThat(client.response()).startsWith("HTTP/1.1 400 ").contains("it breaks off");
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void whoeverWaitsForLongIsAskedWhetherItListens() throws Exception {
    var isBusy = new CountDownLatch(1);
    var goOn = new CountDownLatch(1);
    Thread busy =
        Thread.ofVirtual()
            .start(
                () ->
                    node.store.transactAlone(
                        Deadline.NONE,
                        _ -> {
                          isBusy.countDown();
                          HttpNode.await().until(() -> goOn.getCount() == 0);
                          return true;
                        }));
    isBusy.await();
    try (RawClient client = sent(RawClient.post(Transactions.PATH, INSERT))) {
      assertThat(client.response()).isEqualTo("HTTP/1.1 102 Processing\r\n\r\n");
      goOn.countDown();
      String answer = client.response();
      while (answer.startsWith("HTTP/1.1 102 ")) {
        answer = client.response();
      }
      assertThat(answer).startsWith("HTTP/1.1 200 ").contains("\"rows_affected\":1");
    }
    busy.join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueryWhoseClientHasClosedIsStopped(boolean afterTheBeginning) throws IOException {
    try (var client = new RawClient(node.address())) {
      client.send(
          RawClient.post(
              Queries.PATH + "?timeout=0",
              "\"SELECT count(*) FROM generate_series(1,9223372036854775807)\""));
      if (afterTheBeginning) {
        assertThat(client.untilEnd("{\"columns\":[\"count(*)\"]}\n\r\n")).isNotEmpty();
      }
    }
    assertThat(node.queryOnReader("\"SELECT 1\"").statusCode())
        .as("there is one reader")
        .isEqualTo(200);
  }

  @Test
  void aStreamGoesOnUntilItsClientHasClosed() throws IOException {
    try (RawClient client = sent(RawClient.post(Subscriptions.PATH, "\"SELECT * FROM tests\""))) {
      assertThat(client.untilEnd("\"eoq\"")).startsWith("HTTP/1.1 200 ");
      assertThat(client.untilEnd("\r\n1\r\n\n\r\n")).as("an empty line").isNotEmpty();
      node.transact(INSERT);
      assertThat(client.untilEnd("\"insert\",1,[1,\"a\"]")).isNotEmpty();
      assertThat(node.live.list().getFirst().followers()).isOne();
    }
    HttpNode.await().until(() -> node.live.list().getFirst().followers() == 0);
    HttpNode.await().until(() -> node.server.openConnections() <= 1);
  }
}
