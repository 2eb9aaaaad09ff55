package dev.verdigris.http;

import dev.verdigris.access.Identities;
import dev.verdigris.access.User;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Health;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.net.InetAddress;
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
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// A store and an HTTP server on loopback, with the tables of the conformance cases.
final class HttpNode implements AutoCloseable {
  static final ActorId ACTOR = ActorId.parse("0f0e0d0c0b0a49088706050403020100");

  static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE tests(id INTEGER NOT NULL PRIMARY KEY, text TEXT NOT NULL DEFAULT '')"
              + " WITHOUT ROWID",
          "CREATE TABLE wide(id1 BLOB NOT NULL, id2 TEXT NOT NULL, "
              + "int INTEGER NOT NULL DEFAULT 1, float REAL NOT NULL DEFAULT 1.0,"
              + " blob BLOB, PRIMARY KEY(id1, id2))");

  /// A query for 10 MB, which no socket takes while the client does not read.
  static final String LARGE = "\"SELECT value, hex(zeroblob(5000)) FROM generate_series(1,1000)\"";

  /// Never ends by itself.
  static final String ENDLESS = "\"SELECT value FROM generate_series(1,9223372036854775807)\"";

  private static final Identities NOBODY = new Identities(List.of());

  final Path folder;
  final Store store;
  final LiveQueries live;
  volatile @Nullable HealthStatus vitals =
      new HealthStatus(
          new Health.Well(), HealthTest.ROOMY, 0, Duration.ZERO, 1, null, 0, List.of());
  final HttpServer server;
  final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private HttpNode(
      @Nullable String endpointName, Identities identities, HttpLimits limits, int readers)
      throws IOException {
    folder = Files.createTempDirectory("verdigris-http");
    var replica = ReplicaConfig.file(folder.resolve("db.sqlite"), ACTOR);
    var config =
        new StoreConfig(
            replica,
            readers,
            StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
            StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT);
    store = Store.open(config, new HybridClock(HttpNode::unixNanos), _ -> {});
    store.applySchema(Deadline.NONE, SCHEMA);
    live = LiveQueries.open(store, LiveConfig.of(folder.resolve("subscriptions")));
    server =
        HttpServer.start(
            new HttpConfig(
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                endpointName,
                identities,
                folder.resolve("spill"),
                limits),
            store,
            live,
            () -> vitals);
  }

  /// Waits as long as the busiest machine may need; where all is well that costs nothing.
  static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }

  private static long unixNanos() {
    Instant now = Instant.now();
    return now.getEpochSecond() * 1_000_000_000L + now.getNano();
  }

  static HttpNode start() throws IOException {
    return start(HttpLimits.DEFAULT);
  }

  static HttpNode start(HttpLimits limits) throws IOException {
    return new HttpNode(null, NOBODY, limits, StoreConfig.READERS_DEFAULT);
  }

  /// Runs one query at a time.
  static HttpNode withOneReader(HttpLimits limits) throws IOException {
    return new HttpNode(null, NOBODY, limits, 1);
  }

  static HttpNode withToken(String token) throws IOException {
    return with(new Identities(List.of(User.ofBearerToken(token))));
  }

  static HttpNode with(Identities identities) throws IOException {
    return new HttpNode(null, identities, HttpLimits.DEFAULT, StoreConfig.READERS_DEFAULT);
  }

  static HttpNode named(String endpointName) throws IOException {
    return new HttpNode(endpointName, NOBODY, HttpLimits.DEFAULT, StoreConfig.READERS_DEFAULT);
  }

  void addColumn(String table, String definition) {
    store.applySchema(
        Deadline.NONE,
        SCHEMA.stream()
            .map(
                sql ->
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
    return post(Transactions.PATH, body);
  }

  HttpResponse<String> query(String body) {
    return post(Queries.PATH, body);
  }

  /// A query that waits for a reader, as all do that have a time limit.
  HttpResponse<String> queryOnReader(String body) {
    return post(Queries.PATH + "?timeout=60", body);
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
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }
}
