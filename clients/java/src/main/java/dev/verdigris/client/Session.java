package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// A sequence of requests that read their own writes on every node. Its transactions are retried
/// without being applied twice, and its errors have an [ErrorCode]. Create one with
/// [VerdigrisClient#newSession]; it needs no closing.
///
/// This class is thread-safe.
public final class Session {
  private static final String FORMAT = "&errors=structured&values=lossless";
  private static final String POSITION_HEADER = "verdigris-position";

  /// The delay before each repetition of a transaction whose response was lost.
  private static final List<Long> RETRY_DELAYS_MILLIS = List.of(100L, 400L, 1_500L);

  /// These statuses show that no earlier attempt has committed, because it would be replayed.
  private static final Set<Integer> REJECTED = Set.of(400, 409, 422);

  private final URI firstNode;
  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final Duration grace;
  private final boolean requiresReady;
  private final WritePositions positions = new WritePositions();

  /// The nodes in the order in which to try them.
  private final AtomicReference<List<URI>> order;

  Session(
      List<URI> nodes,
      @Nullable String bearerToken,
      @Nullable SSLSocketFactory tls,
      Duration grace,
      boolean requiresReady) {
    this.firstNode = nodes.get(0);
    this.order = new AtomicReference<>(nodes);
    this.bearerToken = bearerToken;
    this.tls = tls;
    this.grace = grace;
    this.requiresReady = requiresReady;
  }

  /// Returns the writes that this session's requests wait for.
  public WritePositions positions() {
    return positions;
  }

  /// Runs the statements in one transaction with [TransactionOptions#DEFAULT].
  public Commit transact(Statement... statements) {
    return transact(List.of(statements), TransactionOptions.DEFAULT);
  }

  /// Runs the statements in one transaction, on the first node that accepts the request. If the
  /// response is lost, the request is repeated at that node only.
  ///
  /// @throws ClientException if it fails. The transaction had no effect, unless the code is
  ///     [ErrorCode#OUTCOME_UNKNOWN] or the exception [reports a commit][ClientException#isCommitted]
  public Commit transact(List<Statement> statements, TransactionOptions options) {
    String key =
        Objects.requireNonNullElseGet(options.idempotencyKey(), () -> UUID.randomUUID().toString());
    String replicas =
        switch (options.replicas()) {
          case 0 -> "";
          case TransactionOptions.ALL_REPLICAS -> "&replicas=all";
          default -> "&replicas=" + options.replicas();
        };
    Request request =
        request("/v1/transactions", options.timeout(), replicas, Json.statements(statements), key);
    List<URI> nodes =
        options.node() == null && options.idempotencyKey() == null
            ? nodes()
            : List.of(Objects.requireNonNullElse(options.node(), firstNode));
    for (int i = 0; ; i++) {
      URI node = nodes.get(i);
      boolean isConnected = false;
      try {
        Call call = connect(node, request);
        isConnected = true;
        return commit(node, call);
      } catch (ClientException error) {
        if (isConnected && error.isResponseLost()) {
          return repeat(node, request, key, error);
        }
        failOver(node, error, i == nodes.size() - 1);
      }
    }
  }

  private Commit repeat(URI node, Request request, String key, ClientException lost) {
    for (long delay : RETRY_DELAYS_MILLIS) {
      try {
        Thread.sleep(delay);
        return commit(node, connect(node, request));
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        break;
      } catch (ClientException error) {
        if (error.isCommitted() || REJECTED.contains(error.status())) {
          throw error;
        }
      }
    }
    demote(node);
    throw new ClientException(node, key, lost);
  }

  private Commit commit(URI node, Call call) {
    var received = new AtomicReference<Call.Headers>();
    try {
      InputStream body =
          call.execute(
              headers -> {
                // An error response also has a position if the transaction has committed.
                positions.add(Objects.requireNonNullElse(headers.get(POSITION_HEADER), ""));
                received.set(headers);
              });
      Call.Headers headers = Objects.requireNonNull(received.get());
      return new Commit(
          VerdigrisClient.readTransaction(body, notice -> {}),
          node,
          headers.get(POSITION_HEADER),
          "true".equals(headers.get("verdigris-replayed")));
    } catch (IOException | JacksonException failure) {
      throw ClientException.noResponse(node, failure);
    }
  }

  /// Runs a query and passes its rows to `sink` as they arrive.
  ///
  /// @param timeout the time limit on the node, rounded up to whole seconds; null for 30 seconds,
  ///     zero for no limit
  /// @throws ClientException if the query fails. `sink` may already have received some rows
  public void query(Statement statement, @Nullable Duration timeout, RowSink sink) {
    Request request =
        request(
            "/v1/queries",
            Objects.requireNonNullElse(timeout, TransactionOptions.DEFAULT.timeout()),
            requiresReady ? "&require_ready=true" : "",
            Json.statement(statement),
            null);
    List<URI> nodes = nodes();
    // A single node gets two attempts, because a pooled connection may have been closed.
    int attempts = Math.max(2, nodes.size());
    for (int i = 0; ; i++) {
      URI node = nodes.get(i % nodes.size());
      InputStream body;
      try {
        body = openRows(node, request);
      } catch (ClientException error) {
        failOver(node, error, i == attempts - 1);
        continue;
      }
      try {
        VerdigrisClient.readRows(body, sink);
        return;
      } catch (IOException | JacksonException failure) {
        throw ClientException.noResponse(node, failure);
      }
    }
  }

  private InputStream openRows(URI node, Request request) {
    try {
      return connect(node, request).execute(headers -> {});
    } catch (IOException failure) {
      throw ClientException.noResponse(node, failure);
    }
  }

  /// Subscribes to a live query whose initial rows include this session's writes. After a
  /// reconnection, the result includes them as soon as the new node has them.
  ///
  /// @throws ClientException if a node rejects the query or no node is reachable
  public Subscription subscribe(Statement query, StreamOptions options) {
    var connection = new ReconnectingStream(nodes(), bearerToken, tls, options);
    return new Subscription(query, options, connection, FORMAT, afterWrites());
  }

  private Request request(
      String path, Duration timeout, String parameters, byte[] body, @Nullable String key) {
    long seconds = VerdigrisClient.wholeSeconds(timeout);
    String target = path + "?timeout=" + seconds + FORMAT + parameters + afterWrites();
    int readTimeoutMillis = VerdigrisClient.readTimeoutMillis(seconds, grace);
    return new Request(target, bearerToken, body, readTimeoutMillis, key == null, key);
  }

  private String afterWrites() {
    String tokens = positions.toString();
    return tokens.isEmpty() ? "" : "&after=" + tokens;
  }

  private Call connect(URI node, Request request) {
    try {
      return Call.open(node, tls, request);
    } catch (IOException failure) {
      throw ClientException.noResponse(node, failure);
    }
  }

  /// Rethrows `error`, unless another node remains that may be able to serve the request.
  private void failOver(URI node, ClientException error, boolean isLast) {
    if (!error.isResponseLost() && error.status() != HttpURLConnection.HTTP_UNAVAILABLE) {
      throw error;
    }
    demote(node);
    if (isLast) {
      throw error;
    }
  }

  private List<URI> nodes() {
    return Objects.requireNonNull(order.get());
  }

  /// Moves a node that has failed to the end of the order.
  private void demote(URI node) {
    order.updateAndGet(
        nodes -> {
          var reordered = new ArrayList<>(nodes);
          if (reordered.remove(node)) {
            reordered.add(node);
          }
          return reordered;
        });
  }
}
