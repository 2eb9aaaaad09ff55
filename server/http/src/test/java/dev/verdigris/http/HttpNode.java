package dev.verdigris.http;

import dev.verdigris.access.Identities;
import dev.verdigris.access.User;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.http.transport.OriginPolicy;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Health;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// A store and an HTTP server on the loopback interface, with the tables that the conformance cases
/// use.
final class HttpNode implements AutoCloseable {
  static final ActorId ACTOR = ActorId.parse("0f0e0d0c0b0a49088706050403020100");

  static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE tests(id INTEGER NOT NULL PRIMARY KEY, text TEXT NOT NULL DEFAULT '')"
              + " WITHOUT ROWID",
          "CREATE TABLE wide(id1 BLOB NOT NULL, id2 TEXT NOT NULL, "
              + "int INTEGER NOT NULL DEFAULT 1, float REAL NOT NULL DEFAULT 1.0,"
              + " blob BLOB, PRIMARY KEY(id1, id2))");

  /// A query with a 10 MB result, which exceeds the socket buffers if the client does not read.
  static final String LARGE = "\"SELECT value, hex(zeroblob(5000)) FROM generate_series(1,1000)\"";

  /// A query that never finishes.
  static final String ENDLESS = "\"SELECT value FROM generate_series(1,9223372036854775807)\"";

  private static final Identities NO_USERS = new Identities(List.of());

  final Path directory;
  final Store store;
  final LiveQueries live;
  volatile @Nullable HealthStatus healthStatus =
      new HealthStatus(
          new Health.Healthy(),
          HealthTest.AMPLE_DISK_SPACE,
          0,
          Duration.ZERO,
          1,
          null,
          0,
          List.of());
  final HttpServer server;
  final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private HttpNode(
      @Nullable String endpointName, Identities identities, HttpLimits limits, int readers)
      throws IOException {
    this(Files.createTempDirectory("verdigris-http"), endpointName, identities, limits, readers);
  }

  private HttpNode(
      Path directory,
      @Nullable String endpointName,
      Identities identities,
      HttpLimits limits,
      int readers)
      throws IOException {
    this.directory = directory;
    var config =
        TestStores.config(
            directory.resolve("db.sqlite"),
            ACTOR,
            readers,
            StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT);
    store = TestStores.open(config, TestStores.systemClock(), SCHEMA);
    live = LiveQueries.open(store, LiveConfig.of(directory.resolve("subscriptions")));
    server =
        HttpServer.start(
            new HttpConfig(
                List.of(ReservedPort.reserve().address()),
                endpointName,
                identities,
                directory.resolve("spill"),
                limits,
                null,
                new OriginPolicy(),
                List.of(),
                SocketBinder.withoutStore()),
            store,
            live,
            new Positions(store, new Inbox()),
            () -> healthStatus,
            ClientObserver.NONE);
  }

  /// Returns a wait with a timeout long enough for a heavily loaded machine. A passing test does
  /// not wait for it.
  static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }

  static HttpNode start() throws IOException {
    return start(HttpLimits.DEFAULT);
  }

  static HttpNode start(HttpLimits limits) throws IOException {
    return new HttpNode(null, NO_USERS, limits, StoreConfig.READERS_DEFAULT);
  }

  /// Starts a node on the files in a directory, which it deletes when it is closed.
  static HttpNode in(Path directory) throws IOException {
    return new HttpNode(directory, null, NO_USERS, HttpLimits.DEFAULT, StoreConfig.READERS_DEFAULT);
  }

  /// Starts a node that runs one query at a time.
  static HttpNode withOneReader(HttpLimits limits) throws IOException {
    return new HttpNode(null, NO_USERS, limits, 1);
  }

  static HttpNode withToken(String token) throws IOException {
    return with(new Identities(List.of(User.ofBearerToken(token))));
  }

  static HttpNode with(Identities identities) throws IOException {
    return new HttpNode(null, identities, HttpLimits.DEFAULT, StoreConfig.READERS_DEFAULT);
  }

  static HttpNode named(String endpointName) throws IOException {
    return new HttpNode(endpointName, NO_USERS, HttpLimits.DEFAULT, StoreConfig.READERS_DEFAULT);
  }

  void addColumn(String table, String definition) {
    store.applySchema(
        Deadline.NONE,
        SCHEMA.stream()
            .map(sql ->
                sql.contains("TABLE " + table + "(")
                    ? sql.replaceFirst("\\(", "(" + definition + ", ")
                    : sql)
            .toList());
  }

  InetSocketAddress address() {
    return server.localAddresses().getFirst();
  }

  URI uri(String target) {
    return URI.create("http://127.0.0.1:" + address().getPort() + target);
  }

  HttpResponse<String> transact(String body) {
    return post(TransactionHandler.PATH, body);
  }

  HttpResponse<String> query(String body) {
    return post(QueryHandler.PATH, body);
  }

  /// Runs a query on a pooled read connection. The timeout parameter prevents inline execution.
  HttpResponse<String> queryOnReader(String body) {
    return post(QueryHandler.PATH + "?timeout=60", body);
  }

  HttpResponse<String> post(String target, String body) {
    return send(
        HttpRequest.newBuilder(uri(target))
            .header("content-type", "application/json")
            .POST(BodyPublishers.ofString(body)));
  }

  HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return client.send(request.timeout(Duration.ofSeconds(60)).build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException failure) {
      throw new AssertionError(failure);
    }
  }

  @Override
  public void close() {
    client.shutdownNow();
    server.close();
    live.close();
    store.close();
    TestStores.deleteDirectory(directory);
  }
}
