package dev.verdigris.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a session's choice of node, retries and positions, as `docs/guides/clients.md` describes
/// them. The conformance suite has the cases that need real nodes or long waits.
@Timeout(120)
class SessionRequestsTest {
  private record Reply(int status, String body, Map<String, String> headers) {
    static Reply error(int status, String code, String moreFields) {
      return new Reply(
          status,
          "{\"error\":{\"code\":\"%s\",\"message\":\"%1$s\"%s}}".formatted(code, moreFields),
          Map.of());
    }

    Reply withHeader(String name, String value) {
      return new Reply(status, body, Map.of(name, value));
    }
  }

  private static final String POSITION = "verdigris-position";
  private static final List<Statement> WRITE = List.of(Statement.of("DELETE FROM t"));
  private static final Reply COMMITTED =
      new Reply(200, "{\"results\":[{\"rows_affected\":1,\"time\":0}],\"time\":0}", Map.of());
  private static final Reply BAD_GATEWAY = new Reply(502, "<h1>Bad Gateway</h1>", Map.of());
  private static final Reply NO_RESPONSE = new Reply(0, "", Map.of());
  private static final Reply CATCHING_UP =
      new Reply(503, "{\"ready\":false,\"problems\":[{\"code\":\"not_caught_up\"}]}", Map.of());

  /// Responds to queries with its name, and to transactions as scripted or else with a commit.
  private static final class FakeNode {
    final Queue<Reply> transactionReplies = new ConcurrentLinkedQueue<>();
    final List<String> transactions = new CopyOnWriteArrayList<>();
    final List<String> keys = new CopyOnWriteArrayList<>();
    final List<String> queries = new CopyOnWriteArrayList<>();
    final HttpServer server;
    volatile Reply readiness = new Reply(200, "{\"ready\":true}", Map.of());
    volatile Reply rows;

    FakeNode(String name) throws IOException {
      String lines = "{\"columns\":[\"n\"]}\n{\"row\":[1,[\"%s\"]]}\n{\"eoq\":{\"time\":0}}\n";
      rows = new Reply(200, lines.formatted(name), Map.of());
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", this::handle);
      server.start();
    }

    URI uri() {
      return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
      try (exchange) {
        exchange.getRequestBody().readAllBytes();
        Reply reply = replyTo(exchange);
        if (reply.status() != 0) {
          reply.headers().forEach(exchange.getResponseHeaders()::set);
          exchange.getResponseHeaders().set("connection", "close");
          byte[] body = reply.body().getBytes(UTF_8);
          exchange.sendResponseHeaders(reply.status(), body.length);
          exchange.getResponseBody().write(body);
        }
      }
    }

    private Reply replyTo(HttpExchange exchange) {
      URI target = exchange.getRequestURI();
      if (target.getPath().equals("/v1/health/ready")) {
        return readiness;
      } else if (target.getPath().equals("/v1/queries")) {
        queries.add(target.getQuery());
        return rows;
      }
      transactions.add(target.getQuery());
      keys.add(exchange.getRequestHeaders().getFirst("idempotency-key"));
      return transactionReplies.isEmpty() ? COMMITTED : transactionReplies.remove();
    }
  }

  private final FakeNode first = new FakeNode("first");
  private final FakeNode second = new FakeNode("second");
  private final Session session =
      new VerdigrisClient(List.of(first.uri(), second.uri()), null).newSession();

  SessionRequestsTest() throws IOException {}

  @AfterEach
  void stopNodes() {
    first.server.stop(0);
    second.server.stop(0);
  }

  private Commit write() {
    return session.transact(WRITE.getFirst());
  }

  /// Returns the name of the node that has run a query.
  private @Nullable Object read() {
    var values = new ArrayList<@Nullable Object>();
    session.query(Statement.of("SELECT name FROM node"), null, values::addAll);
    return values.getFirst();
  }

  private static ClientException failure(Runnable call) {
    return catchThrowableOfType(ClientException.class, call::run);
  }

  @Test
  void laterRequestsWaitForThePositionOfAWrite() {
    first.transactionReplies.add(COMMITTED.withHeader(POSITION, "a.7"));

    Commit commit = write();
    assertThat(commit.result().rowsAffected()).containsExactly(1L);
    assertThat(commit)
        .extracting(Commit::node, Commit::position, Commit::replayed)
        .containsExactly(first.uri(), "a.7", false);
    assertThat(read()).isEqualTo("first");
    assertThat(write().position()).isNull();

    assertThat(first.queries).singleElement().asString().contains("after=a.7", "timeout=30");
    assertThat(first.transactions.getFirst()).doesNotContain("after", "replicas");
    assertThat(first.transactions.getLast()).contains("after=a.7");
    assertThat(first.keys).hasSize(2).doesNotContainNull().doesNotHaveDuplicates();
  }

  @Test
  void clientWithoutSessionAvoidsANodeThatIsCatchingUp() {
    first.readiness = CATCHING_UP;
    var client = new VerdigrisClient(List.of(first.uri(), second.uri()), null);
    var values = new ArrayList<@Nullable Object>();

    client.query(Statement.of("SELECT name FROM node"), null, values::addAll);
    client.transact(WRITE, null);

    assertThat(values).containsExactly("second");
    assertThat(first.transactions).isEmpty();
  }

  @Test
  void optionsSelectNodeKeyReplicasAndTimeout() {
    TransactionOptions options = TransactionOptions.DEFAULT.node(second.uri());
    session.transact(WRITE, options.idempotencyKey("order 1").replicas(2));
    session.transact(
        WRITE,
        options.replicas(TransactionOptions.ALL_REPLICAS).timeout(Duration.ofMillis(90_001)));

    assertThat(second.keys).startsWith("order 1");
    assertThat(second.transactions.getFirst()).contains("replicas=2");
    assertThat(second.transactions.getLast()).contains("replicas=all", "timeout=91");
    assertThat(first.transactions).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "é", "a\r\nb: c", " a", "a "})
  void keyThatNoHeaderCanCarryIsRejected(String key) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TransactionOptions.DEFAULT.idempotencyKey(key));
  }

  @Test
  void lostResponseIsRepeatedAtTheSameNodeWithTheSameKey() {
    first.transactionReplies.add(NO_RESPONSE);
    first.transactionReplies.add(COMMITTED.withHeader("verdigris-replayed", "true"));

    assertThat(write().replayed()).isTrue();
    assertThat(first.keys).containsExactly(first.keys.getFirst(), first.keys.getFirst());
    assertThat(second.transactions).isEmpty();
  }

  @Test
  void rejectedRepetitionReportsItsStatementInsteadOfAnUnknownOutcome() {
    first.transactionReplies.add(BAD_GATEWAY);
    first.transactionReplies.add(Reply.error(409, "unique_violation", ",\"statement\":0"));

    assertThat(failure(this::write))
        .extracting(ClientException::status, ClientException::statement)
        .containsExactly(409, 0);
    assertThat(first.transactions).hasSize(2);
  }

  @Test
  void replicationTimeoutReportsTheCommitAndKeepsItsPosition() {
    first.transactionReplies.add(
        Reply.error(504, "replication_timeout", ",\"committed\":true").withHeader(POSITION, "a.3"));

    ClientException error = failure(this::write);
    assertThat(error.code()).isEqualTo(ErrorCode.REPLICATION_TIMEOUT);
    assertThat(error.isCommitted()).isTrue();
    assertThat(error.node()).isEqualTo(first.uri());
    assertThat(first.keys).containsExactly(error.idempotencyKey());
    assertThat(session.positions()).hasToString("a.3");
  }

  @Test
  void transactionStaysAtABusyNode() {
    first.transactionReplies.add(Reply.error(503, "unavailable", ""));

    assertThat(write().node()).isEqualTo(first.uri());
    assertThat(first.transactions).hasSize(2);
  }

  @Test
  void sessionLeavesAnUnreachableNodeAndDoesNotReturn() {
    Reply ready = first.readiness;
    first.readiness = NO_RESPONSE;
    assertThat(write().node()).isEqualTo(second.uri());

    first.readiness = ready;
    assertThat(write().node()).isEqualTo(second.uri());
    assertThat(first.transactions).isEmpty();
  }

  @Test
  void transactionWithAChosenKeyDoesNotFailOver() {
    first.readiness = CATCHING_UP;

    assertThat(session.transact(WRITE, TransactionOptions.DEFAULT.idempotencyKey("k")).node())
        .isEqualTo(first.uri());
    assertThat(write().node()).isEqualTo(second.uri());
  }

  @Test
  void queryTriesTheNextNodeAfterAProxyError() {
    first.rows = BAD_GATEWAY;

    assertThat(read()).isEqualTo("second");
  }

  @Test
  void queryWhoseResponseBreaksOffIsNotRepeated() {
    first.rows = new Reply(200, "{\"columns\":[\"n\"]}\n{\"row\":[1,[", Map.of());

    assertThat(failure(this::read).code()).isEqualTo(ErrorCode.CONNECTION_FAILED);
    assertThat(second.queries).isEmpty();
  }

  @Test
  void queryMovesToTheNodeThatHasTheWrites() {
    session.positions().add("a.7");
    first.rows = Reply.error(504, "position_timeout", "");

    assertThat(read()).isEqualTo("second");
    assertThat(second.queries).allMatch(parameters -> parameters.contains("after=a.7"));
  }

  @Test
  void queryUsesANodeThatIsCatchingUpIfAllAre() {
    first.readiness = CATCHING_UP;
    second.readiness = CATCHING_UP;

    assertThat(read()).isEqualTo("first");
  }

  @Test
  void queryFailsIfTheOnlyReachableNodeIsCatchingUp() {
    first.readiness = BAD_GATEWAY;
    second.readiness = CATCHING_UP;

    assertThat(failure(this::read).code()).isEqualTo(ErrorCode.NOT_CAUGHT_UP);
    assertThat(second.queries).isEmpty();
  }
}
