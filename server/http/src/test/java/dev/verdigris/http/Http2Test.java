package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.http.HttpLimits.Connections;
import dev.verdigris.http.HttpLimits.Requests;
import dev.verdigris.http.HttpLimits.Results;
import dev.verdigris.http.HttpLimits.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the API over cleartext HTTP/2 with prior knowledge.
class Http2Test {
  private HttpNode node;
  private Http2Client client;

  @BeforeEach
  void start() throws Exception {
    // On a loaded machine, a large result takes longer than the default drain timeout.
    var connections = new Connections(100, Duration.ofMinutes(5), Duration.ofMinutes(2));
    node =
        HttpNode.start(
            new HttpLimits(connections, Requests.DEFAULT, Results.DEFAULT, Streams.DEFAULT));
    client = new Http2Client(node.address());
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private static String body(Http2Client.Stream stream) throws Exception {
    return stream.body.get(60, TimeUnit.SECONDS);
  }

  @Test
  void case2TransactionsAndQueriesBehaveAsOverHttp1() throws Exception {
    var tx = client.post(TransactionHandler.PATH, "[\"INSERT INTO tests VALUES(1,'a')\"]", true);
    assertThat(body(tx))
        .startsWith("{\"results\":[{\"rows_affected\":1,")
        .contains("\"version\":1,\"actor_id\":\"" + HttpNode.ACTOR + "\"}");
    assertThat(tx.status.get()).isEqualTo("200");
    var query = client.post(QueryHandler.PATH, "\"SELECT * FROM tests\"", true);
    assertThat(body(query))
        .startsWith("{\"columns\":[\"id\",\"text\"]}\n{\"row\":[1,[1,\"a\"]]}\n{\"eoq\":");
    assertThat(client.post("/nope", "x", true).status.get(60, TimeUnit.SECONDS)).isEqualTo("404");
  }

  @Test
  void case3AcknowledgesPing() throws Exception {
    client.ping(0x1122334455667788L);

    assertThat(client.pong.get(60, TimeUnit.SECONDS)).isEqualTo(0x1122334455667788L);
  }

  @Test
  void transfersBodiesLargerThanFlowControlWindow() throws Exception {
    String text = "x".repeat(1 << 20);
    var tx =
        client.post(
            TransactionHandler.PATH,
            "[[\"INSERT INTO tests VALUES(1,?)\",[\"" + text + "\"]]]",
            true);
    assertThat(body(tx)).contains("\"rows_affected\":1,");
    var query =
        client.post(QueryHandler.PATH, "\"SELECT text FROM tests, generate_series(1,8)\"", true);
    assertThat(body(query)).hasSizeGreaterThan(8 << 20).contains("\"eoq\"");
  }

  @Test
  void unreadStreamsDoNotBlockTheirConnection() throws Exception {
    List<Http2Client.Stream> stalled = new ArrayList<>();
    for (int i = 0; i < 5; i++) { // Together, the stream windows exceed the connection window.
      stalled.add(client.post(QueryHandler.PATH, HttpNode.LARGE, false));
    }
    assertThat(node.query("\"SELECT 1\"").statusCode()).isEqualTo(200);
    for (var stream : stalled) {
      stream.reset();
    }
    assertThat(body(client.post(QueryHandler.PATH, "\"SELECT 1\"", true))).contains("\"eoq\"");
  }

  @Test
  void resettingStreamCancelsItsQuery() throws Exception {
    for (int i = 0; i < 8; i++) { // Twice the number of read connections.
      var stream =
          client.post(
              QueryHandler.PATH + "?timeout=0",
              "\"SELECT value FROM generate_series(1,9223372036854775807) WHERE value < 3\"",
              true);
      assertThat(stream.status.get(60, TimeUnit.SECONDS)).isEqualTo("200");
      stream.reset();
    }
    assertThat(body(client.post(QueryHandler.PATH, "\"SELECT 1\"", true))).contains("\"eoq\"");
  }

  @Test
  void liveQueriesShareConnectionAndCloseIndependently() throws Exception {
    List<Http2Client.Stream> streams = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      streams.add(client.post(SubscriptionHandler.PATH, "\"SELECT * FROM tests\"", true));
    }
    HttpNode.await()
        .until(() -> streams.stream().allMatch(each -> each.text().contains("\"eoq\"")));
    streams.getFirst().reset();
    HttpNode.await().until(() -> node.live.list().getFirst().subscribers() == 2);
    node.transact("[\"INSERT INTO tests VALUES(1,'a')\"]");
    String change = "{\"change\":[\"insert\",1,[1,\"a\"],1]}\n";
    HttpNode.await()
        .until(() -> streams.stream().skip(1).allMatch(each -> each.text().endsWith(change)));
    UUID id = node.live.list().getFirst().id();
    streams.add(client.get("/v1/subscriptions/" + id));
    HttpNode.await().until(() -> streams.getLast().text().contains("\"change_id\":1}}"));
    node.server.close();
    assertThat(streams.getLast().body)
        .as("aborted, so that the client reconnects")
        .failsWithin(Duration.ofSeconds(60));
  }

  @Test
  void shutdownSendsGoAwayAndFinishesActiveRequests() throws Exception {
    var query =
        client.post(QueryHandler.PATH, "\"SELECT value FROM generate_series(1,500000)\"", true);
    query.status.get(60, TimeUnit.SECONDS);
    node.server.close();

    assertThat(body(query)).contains("{\"row\":[500000,[500000]]}").contains("\"eoq\"");
    assertThat(client.goAway.get(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void cancellingStartedResponsesKeepsTheConnection() throws Exception {
    for (int i = 0; i < 2_100; i++) {
      var stream = client.post("/v1/updates/tests", "", true);
      assertThat(stream.status.get(60, TimeUnit.SECONDS)).isEqualTo("200");
      stream.reset();
    }

    assertThat(body(client.post(QueryHandler.PATH, "\"SELECT 1\"", true))).contains("eoq");
    assertThat(client.goAway).isNotDone();
  }

  @Test
  void floodOfUnansweredCancellationsClosesTheConnection() throws Exception {
    // On a busy machine, the first requests are too slow for the limit.
    HttpNode.await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> {
          client.startAndCancel(QueryHandler.PATH, 5_000);
          return client.goAway.isDone();
        });

    HttpNode.await().until(() -> node.server.openConnections() == 0);
  }

  @Test
  void shutdownSendsGoAwayBeforeItResetsSubscriptions() throws Exception {
    var stream = client.post(SubscriptionHandler.PATH, "\"SELECT * FROM tests\"", true);
    HttpNode.await().until(() -> stream.text().contains("eoq"));
    var wasToldFirst = stream.body.handle((_, reset) -> reset != null && client.goAway.isDone());
    node.server.close();

    assertThat(wasToldFirst.get(60, TimeUnit.SECONDS)).isTrue();
  }
}
