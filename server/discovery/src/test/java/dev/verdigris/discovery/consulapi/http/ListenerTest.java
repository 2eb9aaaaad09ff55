package dev.verdigris.discovery.consulapi.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.Identities;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.discovery.consulapi.http.Route.Permission;
import dev.verdigris.discovery.consulapi.http.TestConnection.Received;
import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class ListenerTest {
  private static final Listener.Limits DEFAULT = Listener.Limits.forWatchers(100);

  /// More than the sockets' buffers hold.
  private static final int LARGE_BYTES = 24 << 20;

  private final Identities identities = new Identities(List.of());
  private final List<String> writes = new CopyOnWriteArrayList<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong index = new AtomicLong(1);
  private final AtomicInteger renderings = new AtomicInteger();
  private final List<TestListener> started = new ArrayList<>();

  private TestListener start(Listener.Limits limits) throws IOException {
    return start(limits, true, AnonymousAccess.AUTO);
  }

  private TestListener start(Listener.Limits limits, boolean isLoopback, AnonymousAccess anonymous)
      throws IOException {
    List<Route> routes =
        List.of(
            new Route("GET", "open", Permission.NONE, _ -> Response.OK),
            Route.get(
                "echo/", request -> Response.text(200, request.argument() + request.values("v"))),
            Route.get("large", _ -> new Reply.Read(() -> Response.raw(new byte[LARGE_BYTES]))),
            Route.get("watch", _ -> watch()),
            Route.get("thread", request -> threadName(request.flag("small"))),
            new Route("PUT", "store", Permission.WRITE, this::store),
            Route.put("register", this::store));
    started.add(
        new TestListener(routes, new AccessPolicy(identities, isLoopback, anonymous), limits));
    return started.getLast();
  }

  private Reply store(Request request) {
    return new Reply.Write(() -> {
      writes.add(new String(request.body(), StandardCharsets.UTF_8));
      return Response.OK;
    });
  }

  private Reply threadName(boolean isSmall) {
    return new Reply.Read(
        index::get,
        true,
        () -> isSmall,
        () -> Response.text(200, Thread.currentThread().getName()));
  }

  private Reply watch() {
    return new Reply.Blocking(
        listener -> {
          listeners.add(listener);
          return () -> listeners.remove(listener);
        },
        () -> index.get() > 1,
        Duration.ofMinutes(10),
        new Reply.Read(
            index::get, true, () -> Response.text(200, "n" + renderings.incrementAndGet())));
  }

  private void change() {
    index.incrementAndGet();
    listeners.forEach(Runnable::run);
  }

  private static User user(String name, Role role, boolean mayRegister) {
    return new User(name, role, List.of(), List.of(TokenHash.of(name)), List.of(), mayRegister);
  }

  @AfterEach
  void stop() throws IOException {
    for (TestListener each : started) {
      each.close();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET | echo/a%2Fb/../c+%C3%A9;é?v=1+%2B&&v | 200 | a/b/../c+é;é[1 +, ]
          GET | echo?ns=default&peer=               | 200 | []
          GET | echo/%FF                            | 400 | not valid percent-encoded UTF-8
          GET | echo/?v=%4                          | 400 | not valid percent-encoded UTF-8
          GET | nothing                             | 404 | unknown endpoint /v1/nothing
          GET | store                               | 405 | use PUT
          PUT | store?ns=team                       | 400 | no namespaces
          """)
  void decodesOrRejectsTheTarget(String method, String path, int status, String text)
      throws IOException {
    Received response = start(DEFAULT).connect().send(method, path).receive();
    assertThat(response.status()).isEqualTo(status);
    assertThat(response.body()).contains(text);
    assertThat(response.headers()).containsEntry("X-Content-Type-Options", "nosniff");
    assertThat(writes).isEmpty();
  }

  @Test
  void ignoresAndCountsParametersThatTheRouteDoesNotRead() throws IOException {
    TestListener listener = start(DEFAULT);

    assertThat(listener.connect().send("PUT", "store?wait=30s&dc=other").receive().status())
        .isEqualTo(200);
    assertThat(listener.ignored()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "1798353504000100",
    "1.7983535040001e%2B15",
    "1.7983535040001E+15",
    "1798353504000100.0"
  })
  void readsAnIndexThatWasPrintedAsAFloat(String printed) {
    assertThat(new Request("/?index=" + printed, "", new LongAdder()).index())
        .isEqualTo(1_798_353_504_000_100L);
  }

  @Test
  void rendersOnlySmallResponsesOnTheEventLoop() throws IOException {
    TestConnection client = start(DEFAULT).connect();
    assertThat(client.send("GET", "thread?small").receive().body()).matches("consul-api-[0-9-]+");
    assertThat(client.send("GET", "thread").receive().body()).startsWith("consul-api-reader");
  }

  @Test
  void answersPipelinedRequestsInOrder() throws Exception {
    TestListener listener = start(DEFAULT);
    TestConnection client = listener.connect().send("GET", "watch").send("HEAD", "open");
    client.send("PUT", "store", "Content-Length: 2").write("ab");
    client.write("GET /v1/echo/x HTTP/1.1\r\n\r\n".repeat(1000));
    listener.awaitWatchers(1);
    assertThat(writes).isEmpty();
    change();
    assertThat(client.receive().body()).isEqualTo("n1");
    assertThat(client.receiveHead().status()).isEqualTo(405);
    assertThat(client.receive().status()).isEqualTo(200);
    assertThat(writes).containsExactly("ab");
    for (int i = 0; i < 1000; i++) {
      assertThat(client.receive().body()).isEqualTo("x[]");
    }
    assertThat(client.get("echo/y", "Connection: close").body()).isEqualTo("y[]");
    assertThat(client.isClosedByServer()).isTrue();
  }

  @Test
  void rejectsLargeBodiesAndKeepsTheConnection() throws IOException {
    TestConnection client = start(DEFAULT).connect();
    String largest = "x".repeat(Exchange.BODY_BYTES_MAX);
    client.send("PUT", "store", "Content-Length: " + (largest.length() + 1)).write(largest + "x");
    assertThat(client.receive().status()).isEqualTo(413);
    client.send("PUT", "store", "Transfer-Encoding: chunked");
    client.write("80000\r\n" + largest + "\r\n1\r\nx\r\n0\r\n\r\n");
    assertThat(client.receive().status()).isEqualTo(413);
    assertThat(writes).isEmpty();

    client.send("PUT", "store", "Content-Length: " + largest.length(), "Expect: 100-continue");
    assertThat(client.receive().status()).isEqualTo(100);
    assertThat(client.write(largest).receive().status()).isEqualTo(200);
    assertThat(writes).containsExactly(largest);
    assertThat(client.send("PUT", "store", "Content-Length: 9999999999").receive().status())
        .isEqualTo(413);
    assertThat(client.isClosedByServer()).isTrue();
  }

  @Test
  void malformedOrIncompleteRequestWritesNothing() throws IOException {
    TestListener listener = start(DEFAULT);
    TestConnection client = listener.connect().send("PUT", "store", "Transfer-Encoding: chunked");
    assertThat(client.write("1\r\na\r\nzz\r\n").receive().status()).isEqualTo(400);
    assertThat(client.isClosedByServer()).isTrue();
    listener.awaitConnections(0);
    TestConnection truncated =
        listener.connect().send("PUT", "store", "Content-Length: 5").write("ab");
    listener.awaitConnections(1);
    truncated.close();
    listener.awaitConnections(0);
    assertThat(writes).isEmpty();
  }

  @Test
  void watchersShareOneRenderingPerChange() throws Exception {
    TestListener listener = start(DEFAULT);
    var clients = new ArrayList<TestConnection>();
    for (int i = 0; i < 20; i++) {
      clients.add(listener.connect().send("GET", "watch"));
    }
    listener.awaitWatchers(20);
    change();
    for (TestConnection each : clients) {
      assertThat(each.receive().body()).isEqualTo("n1");
    }
    assertThat(listeners).isEmpty();
    change();
    assertThat(clients.getFirst().get("watch").body()).isEqualTo("n2");
  }

  @Test
  void limitsWatchersAndConnectionsUntilAClientDisconnects() throws Exception {
    TestListener listener = start(new Listener.Limits(1, 2, 1 << 20, Duration.ofMinutes(2)));
    TestConnection first = listener.connect().send("GET", "watch");
    listener.awaitWatchers(1);
    TestConnection second = listener.connect();
    assertThat(second.get("watch").body()).contains("limit of 1 blocking queries");
    assertThat(listener.connect().receive().body()).contains("limit of 2 connections");

    first.close();
    listener.awaitWatchers(0);
    assertThat(listeners).isEmpty();
    second.send("GET", "watch");
    listener.awaitWatchers(1);
  }

  @Test
  void closesIdleConnectionsButNotWaitingOnes() throws Exception {
    TestListener listener = start(new Listener.Limits(1, 9, 1 << 20, Duration.ofMillis(500)));
    TestConnection watcher = listener.connect().send("GET", "watch");
    listener.awaitWatchers(1);
    assertThat(listener.connect().write("GET /v1/op").isClosedByServer()).isTrue();
    change();
    assertThat(watcher.receive().status()).isEqualTo(200);
  }

  @Test
  void stalledResponseHoldsTheMemoryBudgetUntilItsClientDisconnects() throws IOException {
    TestListener listener = start(new Listener.Limits(1, 9, 1 << 20, Duration.ofMinutes(2)));
    TestConnection stalled = listener.connect().send("GET", "large");
    assertThat(stalled.receiveHead().status()).isEqualTo(200);
    TestConnection other = listener.connect();
    assertThat(other.get("large").status()).isEqualTo(503);
    assertThat(other.get("echo/small").status()).isEqualTo(200);
    stalled.close();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> other.get("large").body().length() == LARGE_BYTES);
  }

  @Test
  void stalledResponseHoldsOnlyASmallPieceWhileNetworkMemoryIsExhausted() throws IOException {
    TestListener listener = start(new Listener.Limits(1, 9, 1L << 30, Duration.ofMinutes(2)));
    try (MemoryAccount others = MemoryPlan.PROCESS.open(MemoryUse.NETWORK)) {
      others.set(MemoryPlan.PROCESS.limitBytes(MemoryUse.NETWORK));
      assertThat(listener.connect().send("GET", "large").receiveHead().status()).isEqualTo(200);

      assertThat(listener.connect().get("large").body()).hasSize(LARGE_BYTES);

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> MemoryPlan.PROCESS.usedBytes(MemoryUse.NETWORK) - others.bytes() == 2048);
    }
  }

  /// The columns are the statuses of a read, a KV write and a registration.
  @ParameterizedTest
  @CsvSource({
    "true,  AUTO,  false, '',        200, 200, 200",
    "true,  AUTO,  false, leftover,  200, 200, 200",
    "true,  AUTO,  true,  '',        403, 403, 403",
    "false, AUTO,  false, '',        403, 403, 403",
    "false, AUTO,  false, leftover,  403, 403, 403",
    "true,  NONE,  false, '',        403, 403, 403",
    "false, READ,  true,  '',        200, 403, 403",
    "false, WRITE, true,  '',        200, 200, 200",
    "false, WRITE, true,  unknown,   200, 200, 200",
    "false, READ,  true,  unknown,   403, 403, 403",
    "false, WRITE, true,  reader,    200, 403, 403",
    "false, AUTO,  true,  reader,    200, 403, 403",
    "false, AUTO,  true,  writer,    200, 200, 403",
    "false, AUTO,  true,  registrar, 200, 403, 200",
    "false, AUTO,  true,  admin,     200, 200, 200"
  })
  void grantsAccessByTokenAndSetting(
      boolean isLoopback,
      AnonymousAccess anonymous,
      boolean hasUsers,
      String token,
      int read,
      int write,
      int register)
      throws IOException {
    if (hasUsers) {
      identities.replaceUsers(
          List.of(
              user("reader", Role.READ, false),
              user("writer", Role.WRITE, false),
              user("registrar", Role.READ, true),
              user("admin", Role.ADMIN, false)));
    }
    TestConnection client = start(DEFAULT, isLoopback, anonymous).connect();
    assertThat(client.get("open").status()).isEqualTo(200);
    assertThat(client.get("echo?token=" + token).status()).isEqualTo(read);
    assertThat(client.send("PUT", "store", "Authorization: Bearer " + token).receive().status())
        .isEqualTo(write);
    assertThat(client.send("PUT", "register", "X-Consul-Token: " + token).receive().status())
        .isEqualTo(register);
  }

  @Test
  void revokedTokenGetsNoResultFromAWaitingQuery() throws Exception {
    identities.replaceUsers(List.of(user("old", Role.READ, false)));
    TestListener listener = start(DEFAULT);
    TestConnection client = listener.connect().send("GET", "watch?token=old");
    listener.awaitWatchers(1);
    identities.replaceUsers(List.of(user("new", Role.READ, false)));
    change();
    assertThat(client.receive().status()).isEqualTo(403);
  }

  @Test
  void webPageCanNeitherWriteNorReadAfterDnsRebinding() throws IOException {
    TestConnection client = start(DEFAULT).connect();
    assertThat(client.send("PUT", "register", "Origin: http://localhost").receive().status())
        .isEqualTo(403);
    assertThat(client.send("OPTIONS", "register").receive().headers())
        .doesNotContainKey("Access-Control-Allow-Origin");
    assertThat(client.send("POST", "register").receive().status()).isEqualTo(405);
    assertThat(writes).isEmpty();
    for (String host : List.of("page.example:8500", "127.0.0.1.example", "localhost.example")) {
      assertThat(client.get("echo", "Host: " + host).body()).contains("DNS rebinding");
    }
    for (String host : List.of("localhost:8500", "127.0.0.1:8500", "[::1]:8500", "consul")) {
      assertThat(client.get("echo", "Host: " + host).status()).isEqualTo(200);
    }
  }
}
