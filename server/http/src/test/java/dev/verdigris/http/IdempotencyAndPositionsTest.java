package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.verdigris.http.message.Response;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Position;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.IdempotencyKeys;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Idempotency keys, and what position tokens do on a single node.
@Timeout(120)
class IdempotencyAndPositionsTest {
  private static final String INSERT =
      "[\"INSERT INTO tests VALUES ((SELECT count(*) FROM tests), 'a') RETURNING id\"]";
  private static final String COUNT = "\"SELECT count(*) FROM tests\"";
  private static final String FOREIGN_TOKEN = new Position(new ActorId(1, 2), 3, 4).toToken();

  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> transact(String key, String body) {
    return node.send(
        HttpRequest.newBuilder(node.uri("/v1/transactions?errors=structured"))
            .header("content-type", "application/json")
            .header("idempotency-key", key)
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private static String token(HttpResponse<String> response) {
    return response.headers().firstValue(Response.POSITION_HEADER).orElseThrow();
  }

  @Test
  void concurrentRepeatsTakeEffectOnceAndGetTheFirstResponse() {
    List<HttpResponse<String>> responses;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      responses =
          IntStream.range(0, 8)
              .mapToObj(_ -> CompletableFuture.supplyAsync(() -> transact("k", INSERT), threads))
              .toList()
              .stream()
              .map(CompletableFuture::join)
              .toList();
    }
    assertThat(node.query(COUNT).body()).contains("[1,[1]]");
    assertThat(
            responses.stream()
                .map(each -> each.statusCode() + token(each) + each.body())
                .distinct())
        .hasSize(1);
    assertThat(responses)
        .filteredOn(
            each -> each.headers().firstValue(IdempotentRequest.REPLAYED_HEADER).isPresent())
        .hasSize(7);
    assertThat(transact("k", "[\"DELETE FROM tests\"]").body())
        .contains("\"idempotency_key_reused\"");
    assertThat(transact("k".repeat(256), INSERT).statusCode()).isEqualTo(400);
    assertThat(node.query("\"SELECT * FROM __vg_idempotency\"").body()).contains("is protected");
  }

  @Test
  void failedTransactionDoesNotUseUpItsKey() {
    assertThat(transact("k", "[\"INSERT INTO nowhere VALUES (1)\"]").statusCode()).isEqualTo(400);
    assertThat(transact("k", INSERT).statusCode()).isEqualTo(200);
  }

  @Test
  void keyIsAcceptedAfterTheFirstKeyWasRolledBack() {
    var key = new IdempotencyKeys.Key("ann", "k");
    var entry = new IdempotencyKeys.Entry("request", "result", null);
    assertThatIllegalStateException()
        .isThrownBy(() ->
            node.store.transactUngrouped(
                Deadline.NONE,
                session -> {
                  session.saveIdempotencyKey(key, entry, Instant.now());
                  throw new IllegalStateException("roll back");
                }))
        .withMessage("roll back");
    assertThat(transact("k", INSERT).statusCode())
        .as("after the creation of the table was rolled back")
        .isEqualTo(200);
  }

  @Test
  void transactionThatCannotReachItsPositionDoesNothing() {
    var response =
        node.post("/v1/transactions?errors=structured&timeout=1&after=" + FOREIGN_TOKEN, INSERT);
    assertThat(response.statusCode()).isEqualTo(504);
    assertThat(response.body()).contains("\"position_timeout\"");
    assertThat(node.query(COUNT).body()).contains("[1,[0]]");
    for (String tokens :
        List.of("x.1", FOREIGN_TOKEN + "9".repeat(18), (FOREIGN_TOKEN + ",").repeat(65))) {
      assertThat(node.post("/v1/queries?errors=structured&after=" + tokens, COUNT).body())
          .contains("\"invalid_position\"");
    }
  }

  @Test
  void sharedLiveQueryShowsTheWriteOfATokenInItsFirstRows() {
    // The window function forces full re-evaluations, which are slow and pause in between.
    String sql =
        "\"SELECT DISTINCT count(*) OVER () FROM tests WHERE length(hex(zeroblob(5000000 + id))) >"
            + " 0\"";
    try (var first = StreamClient.post(node, "/v1/subscriptions", sql)) {
      assertThat(first.next(2).getLast()).contains("eoq");
      for (int rows = 1; rows <= 5; rows++) {
        try (var next =
            StreamClient.post(
                node, "/v1/subscriptions?timeout=90&after=" + token(node.transact(INSERT)), sql)) {
          assertThat(next.next(2).getLast()).endsWith(",[" + rows + "]]}");
        }
      }
    }
  }
}
