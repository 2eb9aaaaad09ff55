package dev.verdigris.client;

import dev.verdigris.jsontree.JsonTree;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/// Speaks HTTP/1.1 to a node, or to one of several: calls go to the node that answered last, and to
/// the next if it cannot be reached. Connections are kept and used again.
public final class VerdigrisClient {
  private static final int ERROR_BYTES_MAX = 64 * 1024;

  /// After which a node ends a query that came without a timeout.
  private static final Duration QUERY_TIMEOUT_DEFAULT = Duration.ofSeconds(60);

  /// How long a node may say nothing beyond the time it was given, until it counts as gone.
  private static final Duration GRACE = Duration.ofSeconds(30);

  /// Sockets count milliseconds in an `int`.
  private static final int SILENCE_SECONDS_MAX = 1_000_000;

  private final List<URI> nodes;
  private final @Nullable String bearerToken;
  private final Duration grace;
  private volatile int answering;

  /// @param node such as `http://127.0.0.1:8080`
  /// @param bearerToken null if the node asks for none
  public VerdigrisClient(URI node, @Nullable String bearerToken) {
    this(List.of(node), bearerToken);
  }

  /// @param nodes of one cluster, the nearest first
  /// @param bearerToken null if they ask for none
  public VerdigrisClient(List<URI> nodes, @Nullable String bearerToken) {
    this(nodes, bearerToken, GRACE);
  }

  VerdigrisClient(List<URI> nodes, @Nullable String bearerToken, Duration grace) {
    this.grace = grace;
    this.nodes = List.copyOf(nodes);
    this.bearerToken = bearerToken;
    if (nodes.isEmpty() || nodes.stream().anyMatch(node -> node.getHost() == null)) {
      throw new IllegalArgumentException("not addresses of nodes: " + nodes);
    }
  }

  /// The node that the next call goes to first.
  public URI node() {
    return nodes.get(answering);
  }

  /// Follows the result of a query, with its rows and for as long as it takes.
  public Subscription subscribe(Statement query) {
    return subscribe(query, StreamOptions.DEFAULT);
  }

  /// Follows the result of a query. Returns when a node has accepted it.
  ///
  /// @throws ClientException if a node refuses the query, or none can be reached
  public Subscription subscribe(Statement query, StreamOptions options) {
    return new Subscription(query, options, new ReconnectingStream(nodes, bearerToken, options));
  }

  /// Follows the keys of the rows of a table that change, from now on.
  ///
  /// @throws ClientException if there is no such table, or no node can be reached
  public TableUpdates updates(String table, StreamOptions options) {
    return new TableUpdates(table, new ReconnectingStream(nodes, bearerToken, options));
  }

  /// Runs the statements in one transaction.
  ///
  /// @param timeout after which the node gives up and changes nothing, in whole seconds or
  ///     rounded up to them; null or zero for none
  /// @throws ClientException if the node refused or could not be reached; in the latter case the
  ///     transaction may have been committed all the same
  public TransactionResult transact(List<Statement> statements, @Nullable Duration timeout) {
    return transact(statements, timeout, notice -> {});
  }

  /// As [#transact(List, Duration)].
  ///
  /// @param notices is told what there is to know of statements that did what they said, such as
  ///     that a new table is on this node only
  public TransactionResult transact(
      List<Statement> statements, @Nullable Duration timeout, Consumer<String> notices) {
    try (InputStream in =
            post("/v1/transactions", timeout, Duration.ZERO, Json.statements(statements), false);
        JsonParser json = Json.parser(in)) {
      json.nextToken();
      Map<?, ?> answer = Json.asMap(JsonTree.read(json));
      readToEnd(json);
      var rows = new ArrayList<Long>();
      var returned = new ArrayList<Returned>();
      for (Object each : Json.asList(answer.get("results"))) {
        Map<?, ?> result = Json.asMap(each);
        rows.add(result.get("rows_affected") instanceof Long count ? count : 0L);
        returned.add(returned(result));
      }
      if (answer.get("notices") instanceof List<?> said) {
        said.forEach(notice -> notices.accept(String.valueOf(notice)));
      }
      return new TransactionResult(
          rows,
          answer.get("time") instanceof Number seconds ? seconds.doubleValue() : 0,
          answer.get("version") instanceof Long version ? version : null,
          String.valueOf(answer.get("actor_id")),
          returned);
    } catch (IOException | JacksonException failure) {
      throw unreachable(failure);
    }
  }

  private static Returned returned(Map<?, ?> result) {
    if (!result.containsKey("columns") && !result.containsKey("last_insert_rowid")) {
      return Returned.NOTHING;
    }
    return new Returned(
        strings(result.get("columns")),
        Json.asList(result.get("rows")).stream().map(Json::values).toList(),
        result.get("last_insert_rowid") instanceof Long key ? key : null);
  }

  private static List<String> strings(@Nullable Object json) {
    return Json.asList(json).stream().map(String::valueOf).toList();
  }

  /// Runs one query and hands its rows to `sink` as they come.
  ///
  /// @param timeout after which the node ends the query, in whole seconds or rounded up to them;
  ///     null for the node's own default, zero for none
  /// @return how long the query took, in seconds, as the node measured it
  /// @throws ClientException if the node refused or broke off; rows may have been handed over
  public double query(Statement statement, @Nullable Duration timeout, RowSink sink) {
    try (InputStream in = ask(timeout, Json.statement(statement));
        JsonParser json = Json.parser(in)) {
      while (json.nextToken() != null) {
        Map<?, ?> event = Json.asMap(JsonTree.read(json));
        if (event.containsKey("columns")) {
          sink.columns(strings(event.get("columns")));
        } else if (event.containsKey("row")) {
          sink.row(Json.values(Json.asList(event.get("row")).get(1)));
        } else if (event.containsKey("error")) {
          throw new ClientException(200, String.valueOf(event.get("error")));
        } else if (event.containsKey("eoq")) {
          readToEnd(json);
          return Json.asMap(event.get("eoq")).get("time") instanceof Number seconds
              ? seconds.doubleValue()
              : 0;
        }
      }
      throw new ClientException(200, "the answer ended before the end of the query");
    } catch (IOException | JacksonException failure) {
      throw unreachable(failure);
    }
  }

  /// A connection is kept for the next request only if the answer was read to its end.
  private static void readToEnd(JsonParser json) {
    while (json.nextToken() != null) {
      // What follows the answer means nothing to us.
    }
  }

  /// A question may be asked twice, and a node that has gone may have left a connection behind.
  private InputStream ask(@Nullable Duration timeout, byte[] query) throws IOException {
    try {
      return post("/v1/queries", timeout, QUERY_TIMEOUT_DEFAULT, query, true);
    } catch (SocketTimeoutException silence) {
      throw silence;
    } catch (IOException gone) {
      return post("/v1/queries", timeout, QUERY_TIMEOUT_DEFAULT, query, false);
    }
  }

  /// @param usual the node's own timeout, if none is given; zero for none
  private InputStream post(
      String path, @Nullable Duration timeout, Duration usual, byte[] body, boolean isRepeatable)
      throws IOException {
    Duration limit = timeout == null ? usual : timeout;
    long seconds = limit.plusNanos(999_999_999).toSeconds(); // rounded up
    // Else a node whose machine has vanished would be waited for for ever.
    Duration silenceMax =
        seconds <= 0
            ? Duration.ZERO
            : Duration.ofSeconds(Math.min(seconds, SILENCE_SECONDS_MAX)).plus(grace);
    String target = path + (timeout == null ? "" : "?timeout=" + seconds);
    return connect(
            new Request(target, bearerToken, body, (int) silenceMax.toMillis(), isRepeatable))
        .make();
  }

  /// Until there is a connection nothing has been sent, so another node may be asked.
  private Call connect(Request request) throws IOException {
    int first = answering;
    for (int i = 0; ; i++) {
      int node = (first + i) % nodes.size();
      try {
        Call call = Call.open(nodes.get(node), request);
        answering = node;
        return call;
      } catch (IOException failure) {
        if (i == nodes.size() - 1) {
          throw failure;
        }
      }
    }
  }

  /// What a node says instead of an answer.
  static ClientException refusal(int status, InputStream body) throws IOException {
    return new ClientException(status, message(status, body.readNBytes(ERROR_BYTES_MAX)));
  }

  /// The `error` of the body if it is ours, else the body itself, else the status.
  private static String message(int status, byte[] body) {
    try (JsonParser json = Json.parser(new ByteArrayInputStream(body))) {
      Map<?, ?> answer = Json.asMap(json.nextToken() == null ? null : JsonTree.read(json));
      List<?> results = Json.asList(answer.get("results"));
      Object error =
          results.isEmpty() ? answer.get("error") : Json.asMap(results.get(0)).get("error");
      if (error != null) {
        return error.toString();
      }
    } catch (JacksonException notJson) {
      // Shown as it is.
    }
    String text = new String(body, StandardCharsets.UTF_8).strip();
    return switch (status) {
      case HttpURLConnection.HTTP_UNAUTHORIZED -> "the node wants a bearer token, or another one";
      default -> "HTTP status " + status + (text.isEmpty() ? "" : ": " + text);
    };
  }

  private ClientException unreachable(Exception failure) {
    return ClientException.noAnswer(nodes.get(answering), failure);
  }
}
