package dev.verdigris.http;

import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.LiveRefused;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Streams without an end: the rows of a query and every change of them, and the keys of a table's
/// rows as they change.
final class Subscriptions {
  static final String PATH = "/v1/subscriptions";
  static final String PATH_OF_ONE = "/v1/subscriptions/{id}";
  static final String PATH_OF_TABLE = "/v1/updates/{table}";

  static final String ID_HEADER = "corro-query-id";
  static final String HASH_HEADER = "corro-query-hash";

  /// Promises a client the heartbeats that it has asked for. Ours.
  static final String HEARTBEAT_HEADER = "verdigris-heartbeat";

  /// Dashed or not, in braces or as a URN.
  private static final Pattern UUID_TEXT =
      Pattern.compile(
          "(?i)(?:urn:uuid:|\\{)?"
              + "([0-9a-f]{8})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{12})\\}?");

  private final LiveQueries live;
  private final HttpLimits.Streams limits;
  private final Semaphore places;

  Subscriptions(LiveQueries live, HttpLimits.Streams limits) {
    this.live = live;
    this.limits = limits;
    this.places = new Semaphore(limits.openMax());
  }

  /// `POST /v1/subscriptions`
  void subscribe(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    Start start = start(exchange);
    exchange.head().requireJson();
    SqlStatement sent = StatementReader.readOne(exchange.body(), memory);
    ErrorText errors = exchange.head().errors();
    stream(
        exchange,
        () -> {
          try {
            return live.subscribe(
                sent.sql(), statement -> ExpandedQuery.of(statement, sent.parameters()), start);
          } catch (SqliteException failure) {
            throw refused(errors, SqlFailure.of(failure, sent.sql(), null));
          }
        });
  }

  /// `GET /v1/subscriptions/{id}`
  void follow(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    UUID id = id(PathParameter.of(PATH_OF_ONE, exchange.head().uri()));
    Start start = start(exchange);
    stream(
        exchange,
        () -> {
          Subscription subscription = live.follow(id, start);
          if (subscription == null) {
            throw new HttpStatusException(
                Response.json(404, RowJson.error("could not find subscription with id " + id)));
          }
          return subscription;
        });
  }

  /// `POST /v1/updates/{table}`
  void updates(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    String table = PathParameter.of(PATH_OF_TABLE, exchange.head().uri());
    stream(exchange, () -> live.updates(table));
  }

  private static Start start(Exchange exchange) {
    var query = new QueryString(exchange.head().uri());
    return Start.of(query.count("from"), query.flag("skip_rows"));
  }

  private static UUID id(String text) {
    Matcher parts = UUID_TEXT.matcher(text);
    if (!parts.matches()) {
      throw PathParameter.invalid("id", text, "it is no UUID");
    }
    return UUID.fromString(
        parts.group(1)
            + "-"
            + parts.group(2)
            + "-"
            + parts.group(3)
            + "-"
            + parts.group(4)
            + "-"
            + parts.group(5));
  }

  private void stream(Exchange exchange, Supplier<Subscription> opening) {
    Duration heartbeat = heartbeat(exchange);
    if (!places.tryAcquire()) {
      throw HttpStatusException.text(503, "too many streams are open");
    }
    boolean goesOn = false;
    try {
      Subscription subscription = opening.get();
      exchange.follow(
          headers(subscription, heartbeat),
          subscription.events(),
          limits.stallTimeout(),
          heartbeat,
          places::release);
      goesOn = true;
    } catch (LiveRefused refusal) {
      throw new HttpStatusException(
          Response.json(status(refusal.reason()), RowJson.error(refusal.message())));
    } catch (StoreException failure) {
      throw refused(ErrorText.PLAIN, SqlFailure.of(failure));
    } finally {
      if (!goesOn) {
        places.release();
      }
    }
  }

  /// 503 if trying again later may work.
  private static int status(LiveRefused.Reason reason) {
    return switch (reason) {
      case NOT_A_QUERY, NOT_REPLICATED, NOT_DETERMINISTIC, NOT_FOLLOWED -> 400;
      case TOO_LONG -> 413;
      case TOO_MANY, UNAVAILABLE -> 503;
    };
  }

  private static HttpStatusException refused(ErrorText errors, SqlFailure failure) {
    return new HttpStatusException(
        Response.json(failure.kind().queryStatus, RowJson.error(failure.queryMessage(errors))));
  }

  private Duration heartbeat(Exchange exchange) {
    Long seconds = new QueryString(exchange.head().uri()).count("heartbeat");
    return seconds == null
        ? Duration.ZERO
        : Duration.ofSeconds(Math.min(seconds, limits.heartbeatMax().toSeconds()));
  }

  private static Map<String, String> headers(Subscription subscription, Duration heartbeat) {
    var headers = new HashMap<String, String>();
    headers.put(ID_HEADER, subscription.id().toString());
    if (subscription.hash() != null) {
      headers.put(HASH_HEADER, subscription.hash());
    }
    if (!heartbeat.isZero()) {
      headers.put(HEARTBEAT_HEADER, String.valueOf(heartbeat.toSeconds()));
    }
    return headers;
  }
}
