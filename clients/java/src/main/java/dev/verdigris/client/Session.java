package dev.verdigris.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// A sequence of requests that read their own writes on every node. Its transactions are retried
/// without being applied twice, and its errors have an [ErrorCode]. Create one with
/// [VerdigrisClient#newSession]; it needs no closing.
///
/// This class is thread-safe.
public final class Session {
  /// Makes a node reject a read while it has only part of the cluster's data.
  static final String REQUIRE_JOINED = "&require_joined=true";

  private static final String FORMAT = "&errors=structured&values=lossless";
  private static final String POSITION_HEADER = "verdigris-position";

  /// The delay before each repetition of a transaction whose response was lost.
  private static final List<Long> RETRY_DELAYS_MILLIS = List.of(100L, 400L, 1_500L);

  /// These statuses show that no earlier attempt has committed, because it would be replayed.
  private static final Set<Integer> REJECTED = Set.of(400, 409, 422);

  /// What the sessions of one client have in common.
  record Shared(
      Nodes nodes, RequestQueue transactions, RequestQueue queries, RequestQueue streams) {
    Shared(Nodes nodes) {
      this(
          nodes,
          new RequestQueue(nodes, true),
          new RequestQueue(nodes, false),
          new RequestQueue(nodes, false));
    }
  }

  private final List<URI> addresses;
  private final Shared shared;
  private final Nodes nodes;
  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final Duration grace;
  private final boolean requiresReady;
  private final WritePositions positions = new WritePositions();

  Session(
      List<URI> addresses,
      Shared shared,
      @Nullable String bearerToken,
      @Nullable SSLSocketFactory tls,
      Duration grace,
      boolean requiresReady) {
    this.addresses = addresses;
    this.shared = shared;
    this.nodes = shared.nodes;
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

  /// Runs the statements in one transaction, on the first node that is ready. If the
  /// response is lost, the request is repeated at that node only.
  ///
  /// @throws ClientException if it fails. The transaction had no effect, unless the code is
  ///     [ErrorCode#OUTCOME_UNKNOWN] or the exception [reports a commit][ClientException#isCommitted]
  public Commit transact(List<Statement> statements, TransactionOptions options) {
    return transact(statements, options, notice -> {});
  }

  /// Like [#transact(List, TransactionOptions)], but also reports notices.
  ///
  /// @param notices receives the node's warnings, such as that a new table exists only on this node
  public Commit transact(
      List<Statement> statements, TransactionOptions options, Consumer<String> notices) {
    String key =
        Objects.requireNonNullElseGet(options.idempotencyKey(), () -> UUID.randomUUID().toString());
    String replicas =
        switch (options.replicas()) {
          case 0 -> "";
          case TransactionOptions.ALL_REPLICAS -> "&replicas=all";
          default -> "&replicas=" + options.replicas();
        };
    byte[] body = Json.statements(statements);
    long seconds = VerdigrisClient.wholeSeconds(options.timeout());
    Supplier<List<URI>> candidates =
        options.node() == null && options.idempotencyKey() == null
            ? nodes::order
            : () -> List.of(Objects.requireNonNullElse(options.node(), addresses.get(0)));
    var received = new ArrayList<String>();
    Commit done =
        shared.transactions.run(
            candidates,
            seconds,
            positions,
            node -> {
              Request request = request("/v1/transactions", seconds, replicas, body, key);
              Call call = connect(node, request);
              try {
                return commit(node, call, key, received);
              } catch (ClientException error) {
                if (!error.isResponseLost()) {
                  throw error;
                }
                nodes.distrust(node, error);
                return repeat(
                    node, key, error, () -> commit(node, connect(node, request), key, received));
              }
            });
    received.forEach(notices);
    return done;
  }

  private Commit repeat(URI node, String key, ClientException lost, Supplier<Commit> attempt) {
    for (long delay : RETRY_DELAYS_MILLIS) {
      if (nodes.isFrozen(node)) {
        throw new ClientException(node, key, new ClientException(0, node + " does not respond"));
      } else if (!RequestQueue.sleep(delay)) {
        break;
      }
      try {
        return attempt.get();
      } catch (ClientException error) {
        if (error.isCommitted() || REJECTED.contains(error.status())) {
          throw error;
        }
      }
    }
    throw new ClientException(node, key, lost);
  }

  private Commit commit(URI node, Call call, String key, List<String> notices) {
    var received = new AtomicReference<Call.Headers>();
    Runnable unwatch = nodes.watch(node, call.abort());
    try {
      InputStream body =
          call.execute(headers -> {
            // An error response also has a position if the transaction has committed.
            String position = Objects.requireNonNullElse(headers.get(POSITION_HEADER), "");
            nodes.markResponse(node, position);
            positions.add(position);
            received.set(headers);
          });
      Call.Headers headers = Objects.requireNonNull(received.get());
      return new Commit(
          VerdigrisClient.readTransaction(body, notices::add),
          node,
          headers.get(POSITION_HEADER),
          "true".equals(headers.get("verdigris-replayed")));
    } catch (IOException | JacksonException failure) {
      throw ClientException.noResponse(node, failure);
    } catch (ClientException error) {
      throw error.isCommitted() ? new ClientException(node, key, error) : error;
    } finally {
      unwatch.run();
    }
  }

  /// Runs a query and passes its rows to `sink` as they arrive.
  ///
  /// @param timeout the time limit on the node, rounded up to whole seconds; null for 30 seconds,
  ///     zero for no limit
  /// @throws ClientException if the query fails. `sink` may already have received some rows
  public void query(Statement statement, @Nullable Duration timeout, RowSink sink) {
    long seconds =
        VerdigrisClient.wholeSeconds(
            Objects.requireNonNullElse(timeout, TransactionOptions.DEFAULT.timeout()));
    String parameters = requiresReady ? "&require_ready=true" : REQUIRE_JOINED;
    byte[] body = Json.statement(statement);
    Rows rows =
        shared.queries.run(
            nodes::order,
            seconds,
            positions,
            node -> openRows(node, request("/v1/queries", seconds, parameters, body, null)));
    try {
      VerdigrisClient.readRows(rows.body, sink);
    } catch (IOException | JacksonException failure) {
      throw ClientException.noResponse(rows.node, failure);
    } finally {
      rows.unwatch.run();
    }
  }

  private record Rows(URI node, InputStream body, Runnable unwatch) {}

  private Rows openRows(URI node, Request request) {
    Call call = connect(node, request);
    Runnable unwatch = nodes.watch(node, call.abort());
    try {
      return new Rows(node, call.execute(headers -> nodes.markResponse(node, "")), unwatch);
    } catch (IOException | RuntimeException failure) {
      unwatch.run();
      throw failure instanceof RuntimeException error
          ? error
          : ClientException.noResponse(node, failure);
    }
  }

  /// Subscribes to a live query whose initial rows include this session's writes. After a
  /// reconnection, the result includes them as soon as the new node has them. With its events,
  /// [LiveRows] advances by whole transactions and follows the query's `ORDER BY`.
  ///
  /// @throws ClientException if a node rejects the query or no node is reachable
  /// @throws IllegalArgumentException if a parameter has no value
  public Subscription subscribe(Statement query, StreamOptions options) {
    Parameters.requireValues(query);
    return new Subscription(
        query, options, stream(options), FORMAT + "&batches=true", REQUIRE_JOINED + afterWrites());
  }

  /// Like [VerdigrisClient#updates], with this session's choice of node.
  public TableUpdates updates(String table, StreamOptions options) {
    return new TableUpdates(table, stream(options));
  }

  private ReconnectingStream stream(StreamOptions options) {
    return new ReconnectingStream(addresses, bearerToken, tls, options, shared, positions);
  }

  private Request request(
      String path, long seconds, String parameters, byte[] body, @Nullable String key) {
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
}
