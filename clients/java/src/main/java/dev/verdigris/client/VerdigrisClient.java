package dev.verdigris.client;

import dev.verdigris.jsontree.JsonTree;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/// A client for the HTTP API of one or more nodes. Requests stay with one node while it is ready,
/// and otherwise fail over to the next. Connections are pooled and reused.
///
/// This class is thread-safe.
public final class VerdigrisClient {
  static final int ERROR_BYTES_MAX = 64 * 1024;

  /// The timeout that a node applies to a query that does not specify one.
  private static final Duration QUERY_TIMEOUT_DEFAULT = Duration.ofSeconds(60);

  /// How long the client waits for a response beyond the request's timeout before it considers the
  /// node unreachable.
  private static final Duration GRACE = Duration.ofSeconds(30);

  /// Caps the read timeout, which sockets store in milliseconds as an `int`.
  private static final int READ_TIMEOUT_SECONDS_MAX = 1_000_000;

  private final List<URI> nodes;
  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final Duration grace;
  private final boolean requiresReady;
  private final Session.Shared sessions;
  private volatile int currentNode;

  /// Creates a client for one node.
  ///
  /// @param node the address of the HTTP API, such as `http://127.0.0.1:8080`
  /// @param bearerToken the API token, or null if the node does not require one
  public VerdigrisClient(URI node, @Nullable String bearerToken) {
    this(List.of(node), bearerToken);
  }

  /// Creates a client that fails over between nodes. It avoids one that is frozen or still catching
  /// up. To read your own writes on another node, use a [session][#newSession].
  ///
  /// @param nodes the addresses of nodes in one cluster, in order of preference
  /// @param bearerToken the API token, or null if the nodes do not require one
  public VerdigrisClient(List<URI> nodes, @Nullable String bearerToken) {
    this(nodes, bearerToken, GRACE);
  }

  VerdigrisClient(List<URI> nodes, @Nullable String bearerToken, Duration grace) {
    this(nodes, bearerToken, grace, false, null);
  }

  private VerdigrisClient(
      List<URI> nodes,
      @Nullable String bearerToken,
      Duration grace,
      boolean requiresReady,
      @Nullable SSLSocketFactory tls) {
    this.tls = tls;
    this.requiresReady = requiresReady;
    this.grace = grace;
    this.nodes = List.copyOf(nodes);
    this.bearerToken = bearerToken;
    this.sessions = new Session.Shared(new Nodes(this.nodes, bearerToken, tls));
    nodes.forEach(Endpoint::toUrl);
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException(
          "expected one or more node URIs with a host, but got " + nodes);
    }
  }

  /// Returns a client whose queries fail with [ClientException#isNotCaughtUp] while the node is
  /// still catching up after its start, instead of returning incomplete results. Nodes before 0.2.0
  /// ignore this.
  public VerdigrisClient requiringReadyNode() {
    return new VerdigrisClient(nodes, bearerToken, grace, true, tls);
  }

  /// Returns a client that accepts a node only if its certificate was issued by a CA in `caFile`,
  /// instead of one that the JVM trusts. Keep the client, because its connections are not shared.
  ///
  /// @param caFile certificates in PEM or DER form
  /// @throws ClientException if the file cannot be read or contains no certificate
  /// @throws IllegalStateException if a node's URI does not start with `https`
  public VerdigrisClient trusting(Path caFile) {
    return withTls(TrustedCertificates.read(caFile));
  }

  /// Like [#trusting], with arbitrary TLS settings. The node's host name is always verified.
  public VerdigrisClient withTls(SSLContext context) {
    if (!nodes.stream().allMatch(Endpoint::isHttps)) {
      throw new IllegalStateException("TLS needs https:// node URIs, but got " + nodes);
    }
    return new VerdigrisClient(
        nodes, bearerToken, grace, requiresReady, context.getSocketFactory());
  }

  /// Returns a session with this client's nodes and settings. It adds read-your-writes, safe
  /// retries, waiting for replicas and error codes, and needs nodes of version 0.2.0 or later.
  /// The sessions of one client share their choice of node and their request queues.
  public Session newSession() {
    return new Session(nodes, sessions, bearerToken, tls, grace, requiresReady);
  }

  /// Returns the node that the next request is sent to first.
  public URI node() {
    return nodes.get(currentNode);
  }

  /// Subscribes to a live query with [StreamOptions#DEFAULT].
  public Subscription subscribe(Statement query) {
    return subscribe(query, StreamOptions.DEFAULT);
  }

  /// Subscribes to a live query, and returns once a node has accepted it.
  ///
  /// @throws ClientException if a node rejects the query or no node is reachable
  public Subscription subscribe(Statement query, StreamOptions options) {
    return new Subscription(query, options, stream(options), "", "");
  }

  /// Subscribes to the primary keys of the rows that change in `table` from now on.
  ///
  /// @throws ClientException if the table does not exist or no node is reachable
  public TableUpdates updates(String table, StreamOptions options) {
    return new TableUpdates(table, stream(options));
  }

  private ReconnectingStream stream(StreamOptions options) {
    Session.Shared choice = nodes.size() > 1 ? sessions : null;
    return new ReconnectingStream(nodes, bearerToken, tls, options, choice, new WritePositions());
  }

  /// Runs the statements in one transaction.
  ///
  /// @param timeout the time after which the node rolls the transaction back, rounded up to whole
  ///     seconds; null or zero for no limit
  /// @throws ClientException if the node rejects the transaction or the connection fails. After a
  ///     connection failure, the transaction may or may not have been committed
  public TransactionResult transact(List<Statement> statements, @Nullable Duration timeout) {
    return transact(statements, timeout, notice -> {});
  }

  /// Like [#transact(List, Duration)], but also reports notices.
  ///
  /// @param notices receives informational messages about statements that succeeded, such as a
  ///     notice that a new table exists only on this node
  public TransactionResult transact(
      List<Statement> statements, @Nullable Duration timeout, Consumer<String> notices) {
    return transact(EncodedTransaction.of(statements), timeout, notices);
  }

  /// Like [#transact(List, Duration, Consumer)], for statements that were encoded in advance.
  public TransactionResult transact(
      EncodedTransaction transaction, @Nullable Duration timeout, Consumer<String> notices) {
    try {
      selectNode(true);
      return readTransaction(
          post("/v1/transactions", timeout, Duration.ZERO, transaction.body(), false), notices);
    } catch (IOException | JacksonException failure) {
      throw unreachable(failure);
    }
  }

  /// Reads and closes the response to a transaction.
  static TransactionResult readTransaction(InputStream body, Consumer<String> notices)
      throws IOException {
    try (body;
        JsonParser json = Json.parser(body)) {
      json.nextToken();
      Object response = JsonTree.read(json);
      readToEnd(json);
      var rows = new ArrayList<Long>();
      var returned = new ArrayList<Returned>();
      for (Object result : Json.asList(Json.field(response, "results"))) {
        rows.add(Json.field(result, "rows_affected") instanceof Long count ? count : 0L);
        returned.add(returned(result));
      }
      if (Json.field(response, "notices") instanceof List<?> messages) {
        messages.forEach(notice -> notices.accept(String.valueOf(notice)));
      }
      return new TransactionResult(
          rows,
          Json.field(response, "time") instanceof Number seconds ? seconds.doubleValue() : 0,
          Json.field(response, "version") instanceof Long version ? version : null,
          String.valueOf(Json.field(response, "actor_id")),
          returned);
    }
  }

  private static Returned returned(@Nullable Object result) {
    if (!Json.has(result, "columns") && !Json.has(result, "last_insert_rowid")) {
      return Returned.NOTHING;
    }
    return new Returned(
        strings(Json.field(result, "columns")),
        Json.asList(Json.field(result, "rows")).stream().map(Json::values).toList(),
        Json.value(Json.field(result, "last_insert_rowid")) instanceof Long key ? key : null);
  }

  private static List<String> strings(@Nullable Object json) {
    return Json.asList(json).stream().map(String::valueOf).toList();
  }

  /// Runs a query and passes its rows to `sink` as they arrive.
  ///
  /// @param timeout the time after which the node cancels the query, rounded up to whole seconds;
  ///     null for the node's default, zero for no limit
  /// @return the duration of the query in seconds, as measured by the node
  /// @throws ClientException if the node rejects the query or the response is incomplete. `sink`
  ///     may already have received some rows
  public double query(Statement statement, @Nullable Duration timeout, RowSink sink) {
    try {
      return readRows(postQuery(timeout, Json.statement(statement)), sink);
    } catch (IOException | JacksonException failure) {
      throw unreachable(failure);
    }
  }

  /// Reads and closes the response to a query, and returns the query's duration in seconds.
  static double readRows(InputStream body, RowSink sink) throws IOException {
    try (body;
        JsonParser json = Json.parser(body)) {
      while (json.nextToken() != null) {
        switch (StreamEvent.fromJson(JsonTree.read(json))) {
          case StreamEvent.Columns columns -> sink.columns(columns.names());
          case StreamEvent.Row row -> sink.row(Json.values(row.values()));
          case StreamEvent.Failure failure -> throw ClientException.decode(200, failure.error());
          case StreamEvent.EndOfQuery end -> {
            readToEnd(json);
            return end.seconds();
          }
          case StreamEvent.EndOfBatch _,
              StreamEvent.Change _,
              StreamEvent.Notification _,
              StreamEvent.Unknown _ -> {}
        }
      }
      throw ClientException.of(
          200, ErrorCode.CONNECTION_FAILED, "the response ended before the query was complete");
    }
  }

  /// Consumes the rest of the response, which is required to reuse the connection.
  private static void readToEnd(JsonParser json) {
    while (json.nextToken() != null) {
      // Discard any remaining tokens.
    }
  }

  /// Sends a query and retries it once on failure, because a pooled connection may lead to a node
  /// that has stopped. Queries are safe to repeat.
  private InputStream postQuery(@Nullable Duration timeout, byte[] query) throws IOException {
    String path = requiresReady ? "/v1/queries?require_ready=true" : "/v1/queries";
    try {
      selectNode(false);
      return post(path, timeout, QUERY_TIMEOUT_DEFAULT, query, true);
    } catch (SocketTimeoutException timedOut) {
      throw timedOut;
    } catch (IOException connectionLost) {
      selectNode(false);
      return post(path, timeout, QUERY_TIMEOUT_DEFAULT, query, false);
    }
  }

  private void selectNode(boolean isWrite) {
    if (nodes.size() > 1) {
      Nodes known = sessions.nodes();
      currentNode = nodes.indexOf(known.select(known.preferring(node()), isWrite, "", 0));
    }
  }

  /// @param defaultTimeout the timeout that the node applies if `timeout` is null; zero for no
  ///     limit
  private InputStream post(
      String path,
      @Nullable Duration timeout,
      Duration defaultTimeout,
      byte[] body,
      boolean isRepeatable)
      throws IOException {
    Duration limit = timeout == null ? defaultTimeout : timeout;
    long seconds = wholeSeconds(limit);
    String target =
        path + (timeout == null ? "" : (path.contains("?") ? "&" : "?") + "timeout=" + seconds);
    return send(
        new Request(target, bearerToken, body, readTimeoutMillis(seconds, grace), isRepeatable));
  }

  static long wholeSeconds(Duration timeout) {
    return timeout.plusNanos(999_999_999).toSeconds(); // round up
  }

  /// Without a read timeout, the client would wait forever for a node whose host has crashed.
  static int readTimeoutMillis(long timeoutSeconds, Duration grace) {
    return timeoutSeconds <= 0
        ? 0
        : (int) grace.plusSeconds(Math.min(timeoutSeconds, READ_TIMEOUT_SECONDS_MAX)).toMillis();
  }

  /// Sends a request to the first reachable node. Failing over is safe until it is connected.
  private InputStream send(Request request) throws IOException {
    int first = currentNode;
    for (int i = 0; ; i++) {
      int node = (first + i) % nodes.size();
      Call call;
      try {
        call = Call.open(nodes.get(node), tls, request);
      } catch (IOException failure) {
        if (i == nodes.size() - 1) {
          throw failure;
        }
        continue;
      }
      currentNode = node;
      return execute(nodes.get(node), call);
    }
  }

  /// Aborts the call if the node freezes before the response is closed, and there is another node.
  private InputStream execute(URI node, Call call) throws IOException {
    Nodes known = sessions.nodes();
    Runnable unwatch = known.watch(node, call.abort());
    try {
      return new FilterInputStream(call.execute(headers -> known.markResponse(node, ""))) {
        @Override
        public void close() throws IOException {
          unwatch.run();
          super.close();
        }
      };
    } catch (IOException | RuntimeException failure) {
      unwatch.run();
      throw failure;
    }
  }

  /// Converts the `error` field of a JSON error response to an exception, or otherwise the status
  /// code and the body.
  static ClientException errorResponse(int status, InputStream in) throws IOException {
    byte[] body = in.readNBytes(ERROR_BYTES_MAX);
    try (JsonParser json = Json.parser(new ByteArrayInputStream(body))) {
      Object response = json.nextToken() == null ? null : JsonTree.read(json);
      List<?> results = Json.asList(Json.field(response, "results"));
      Object error = Json.field(results.isEmpty() ? response : results.get(0), "error");
      if (error != null) {
        return ClientException.decode(status, error);
      }
    } catch (JacksonException notJson) {
      // The raw body is reported below.
    }
    String text = new String(body, StandardCharsets.UTF_8).strip();
    String message =
        switch (status) {
          case HttpURLConnection.HTTP_UNAUTHORIZED ->
              "authentication failed: the bearer token is missing or invalid";
          default -> "HTTP status " + status + (text.isEmpty() ? "" : ": " + text);
        };
    return ClientException.of(status, ErrorCode.UNEXPECTED_RESPONSE, message);
  }

  private ClientException unreachable(Exception failure) {
    return ClientException.noResponse(nodes.get(currentNode), failure);
  }
}
