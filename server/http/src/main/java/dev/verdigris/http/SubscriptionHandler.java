package dev.verdigris.http;

import dev.verdigris.http.message.ApiError;
import dev.verdigris.http.message.ApiPaths;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.PathParameter;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.result.FormattedEvents;
import dev.verdigris.http.result.RowFormat;
import dev.verdigris.http.statement.ExpandedQuery;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.http.statement.SqlStatement;
import dev.verdigris.http.statement.StatementReader;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.live.SubscriptionRejectedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ProtectedNames;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StoreException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Handles the unbounded streams: subscriptions, which send the rows of a query and then every
/// change to them, and table updates, which send the keys of changed rows.
final class SubscriptionHandler {
  static final String PATH = ApiPaths.SUBSCRIPTIONS;
  static final String PATH_BY_ID = "/v1/subscriptions/{id}";
  static final String UPDATES_PATH = "/v1/updates/{table}";

  static final String ID_HEADER = "corro-query-id";
  static final String HASH_HEADER = "corro-query-hash";

  /// Confirms the heartbeat interval that the client requested. A Verdigris extension.
  static final String HEARTBEAT_HEADER = "verdigris-heartbeat";

  /// Confirms that the stream marks the ends of batches. A Verdigris extension.
  static final String BATCHES_HEADER = "verdigris-batches";

  /// Keeps proxies from closing an idle stream of Server-Sent Events.
  private static final Duration EVENT_STREAM_HEARTBEAT = Duration.ofSeconds(15);

  /// Matches a UUID with or without hyphens, in braces, or as a URN.
  private static final Pattern UUID_TEXT =
      Pattern.compile(
          "(?i)(?:urn:uuid:|\\{)?"
              + "([0-9a-f]{8})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{4})-?([0-9a-f]{12})\\}?");

  private final LiveQueries live;
  private final StreamAuthorizer authorizer;
  private final ReplicationWaits waits;
  private final HttpLimits.Streams limits;
  private final Semaphore streamPermits;

  SubscriptionHandler(
      LiveQueries live,
      StreamAuthorizer authorizer,
      ReplicationWaits waits,
      HttpLimits.Streams limits) {
    this.waits = waits;
    this.live = live;
    this.authorizer = authorizer;
    this.limits = limits;
    this.streamPermits = new Semaphore(limits.openMax());
  }

  /// Handles `POST /v1/subscriptions`.
  void subscribe(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    RowFormat format = RowFormat.of(new QueryString(exchange.head().uri()));
    Start start = start(exchange);
    exchange.head().requireJson();
    subscribe(
        exchange,
        permit,
        StatementReader.readOne(exchange.body(), memory, format.isLossless()),
        start);
  }

  /// Handles `GET /v1/subscriptions`, which a browser's `EventSource` can send.
  void subscribeByUrl(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    var options = new QueryString(exchange.head().uri());
    String sql = options.value("query");
    if (sql == null) {
      throw QueryString.invalid("missing field `query`");
    }
    String params = Objects.requireNonNullElse(options.value("params"), "[]");
    subscribe(
        exchange,
        permit,
        StatementReader.readOne(sql, params, memory, RowFormat.of(options).isLossless()),
        start(exchange));
  }

  private void subscribe(
      Exchange exchange, Route.Permit permit, SqlStatement request, Start start) {
    ErrorFormat errorFormat = exchange.head().errorFormat();
    stream(
        exchange,
        permit,
        () -> {
          try {
            authorizer.check(exchange.principal(), request.sql());
            return live.subscribe(
                request.sql(),
                statement -> ExpandedQuery.of(statement, request),
                start,
                exchange.origin(StatementOrigin.Source.LIVE_QUERY),
                needsDurability(exchange),
                exchange::isDisconnected);
          } catch (SqlFailureException failure) {
            throw toHttpError(errorFormat, failure);
          } catch (SqliteException failure) {
            throw toHttpError(errorFormat, SqlFailureException.of(failure, request.sql(), null));
          }
        });
  }

  /// Handles `GET /v1/subscriptions/{id}`.
  void subscribeById(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    UUID id = id(PathParameter.of(PATH_BY_ID, exchange.head().uri()));
    Start start = start(exchange);
    stream(
        exchange,
        permit,
        () -> {
          LiveInfo query = live.info(id);
          if (query != null) {
            authorize(exchange, query.sql());
          }
          Subscription subscription = query == null ? null : live.subscribeExisting(id, start);
          if (subscription == null) {
            live.requireAvailable(); // Clients take a 404 as final.
            throw HttpStatusException.json(
                ErrorCode.NOT_FOUND, "could not find subscription with id " + id);
          }
          return subscription;
        });
  }

  /// Handles `POST /v1/updates/{table}`.
  void updates(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    String table = PathParameter.of(UPDATES_PATH, exchange.head().uri());
    stream(
        exchange,
        permit,
        () -> {
          String protectedName = ProtectedNames.checkText(table);
          if (protectedName != null) {
            throw toHttpError(ErrorFormat.PLAIN, SqlFailureException.notAllowed(protectedName));
          }
          authorize(exchange, "SELECT * FROM " + SqlNames.quoted(table));
          return live.updates(table);
        },
        _ -> List.of(table));
  }

  private void authorize(Exchange exchange, String sql) {
    try {
      authorizer.check(exchange.principal(), sql);
    } catch (SqliteException failure) {
      // Without the SQL text, which may be another user's.
      throw toHttpError(ErrorFormat.PLAIN, SqlFailureException.of(failure, "", null));
    }
  }

  /// Returns the event after which a client of Server-Sent Events resumes, or null if there is none.
  private static @Nullable String lastEventId(Exchange exchange) {
    String id = exchange.head().lastEventId();
    return id == null || id.isEmpty() || !exchange.head().acceptsEventStream() ? null : id;
  }

  private static Start start(Exchange exchange) {
    var query = new QueryString(exchange.head().uri());
    Start start =
        lastEventId(exchange) != null
            ? new Start.Rows() // See ResumedEvents.
            : Start.of(query.unsignedLong("from"), query.flag("skip_rows"));
    return wantsBatches(exchange) ? new Start.InBatches(start) : start;
  }

  private static boolean wantsBatches(Exchange exchange) {
    return new QueryString(exchange.head().uri()).flag("batches");
  }

  private static UUID id(String text) {
    Matcher parts = UUID_TEXT.matcher(text);
    if (!parts.matches()) {
      throw PathParameter.invalid("id", text, "not a valid UUID");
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

  private void stream(Exchange exchange, Route.Permit permit, Supplier<Subscription> opener) {
    stream(
        exchange,
        permit,
        opener,
        id -> {
          LiveInfo query = live.info(id);
          return query == null ? List.of() : StreamAuthorizer.grantsFor(query);
        });
  }

  /// @param tables returns the tables that the subscription with a given ID currently reads
  private void stream(
      Exchange exchange,
      Route.Permit permit,
      Supplier<Subscription> opener,
      Function<UUID, List<String>> tables) {
    Duration heartbeat = heartbeat(exchange);
    RowFormat format = RowFormat.of(new QueryString(exchange.head().uri()));
    String lastEventId = lastEventId(exchange);
    boolean inBatches = wantsBatches(exchange);
    waits.checkJoined(new QueryString(exchange.head().uri()));
    Deadline deadline = waits.deadline(exchange);
    waits.awaitAfter(exchange, permit, deadline);
    if (!streamPermits.tryAcquire()) {
      throw HttpStatusException.text(503, "too many streams are open");
    }
    boolean isStreaming = false;
    try {
      Subscription subscription = opener.get();
      if (needsDurability(exchange)) {
        makeDurable(subscription, exchange);
      }
      if (!ReplicationWaits.after(exchange.head()).isEmpty()) {
        permit.close();
        awaitCurrent(subscription, deadline);
      }
      Subscription resumed =
          lastEventId == null
              ? subscription
              : ResumedEvents.resume(live, subscription, lastEventId, inBatches);
      exchange.streamEvents(
          headers(resumed, heartbeat, exchange.head().acceptsEventStream(), inBatches),
          FormattedEvents.of(resumed, format, exchange.head()),
          limits.stallTimeout(),
          heartbeat,
          streamPermits::release,
          user -> StreamAuthorizer.mayContinue(user, () -> tables.apply(subscription.id())));
      isStreaming = true;
    } catch (SubscriptionRejectedException rejection) {
      throw HttpStatusException.json(
          status(rejection.reason()),
          rejection.message(),
          new ApiError(code(rejection.reason()), rejection.message()));
    } catch (StoreException failure) {
      throw toHttpError(ErrorFormat.PLAIN, SqlFailureException.of(failure));
    } finally {
      if (!isStreaming) {
        streamPermits.release();
      }
    }
  }

  /// A heartbeat marks Verdigris's clients and browsers. Unlike Corrosion's, they start over.
  private boolean needsDurability(Exchange exchange) {
    return heartbeat(exchange).isZero();
  }

  private void makeDurable(Subscription subscription, Exchange exchange) {
    try {
      live.makeDurable(subscription.id(), exchange::isDisconnected);
    } catch (RuntimeException failure) {
      subscription.events().close();
      throw failure;
    }
  }

  /// Waits until the stored result includes the applied positions, because a live query that other clients share can lag behind the database.
  private void awaitCurrent(Subscription subscription, Deadline deadline) {
    if (!live.awaitCurrent(subscription.id(), deadline::hasPassed)) {
      subscription.events().close();
      throw HttpStatusException.json(
          deadline.remainingNanos(1) <= 0 ? ErrorCode.POSITION_TIMEOUT : ErrorCode.UNAVAILABLE,
          "the live query has not been evaluated for the write of a position token yet; retry with"
              + " a longer timeout");
    }
  }

  /// Returns 503 if a retry may succeed.
  private static int status(SubscriptionRejectedException.Reason reason) {
    return switch (reason) {
      case NOT_A_QUERY, NOT_REPLICATED, NOT_DETERMINISTIC, NOT_FOUND -> 400;
      case TOO_LONG -> 413;
      case TOO_MANY, UNAVAILABLE -> 503;
    };
  }

  private static ErrorCode code(SubscriptionRejectedException.Reason reason) {
    return switch (reason) {
      case NOT_A_QUERY, NOT_REPLICATED, NOT_DETERMINISTIC -> ErrorCode.INVALID_SQL;
      case NOT_FOUND -> ErrorCode.CHANGES_EXPIRED;
      case TOO_LONG -> ErrorCode.TOO_LARGE;
      case TOO_MANY, UNAVAILABLE -> ErrorCode.UNAVAILABLE;
    };
  }

  private static HttpStatusException toHttpError(
      ErrorFormat errorFormat, SqlFailureException failure) {
    return failure.toQueryRejection(errorFormat, Deadline.NONE);
  }

  private Duration heartbeat(Exchange exchange) {
    Long seconds = new QueryString(exchange.head().uri()).unsignedLong("heartbeat");
    if (seconds == null) {
      return exchange.head().acceptsEventStream() ? EVENT_STREAM_HEARTBEAT : Duration.ZERO;
    }
    return Duration.ofSeconds(Math.min(seconds, limits.heartbeatMax().toSeconds()));
  }

  private static Map<String, String> headers(
      Subscription subscription, Duration heartbeat, boolean isEventStream, boolean inBatches) {
    var headers = new HashMap<String, String>();
    if (isEventStream) {
      headers.put("cache-control", "no-store");
      headers.put("x-accel-buffering", "no"); // nginx would otherwise delay the events.
    }
    headers.put(ID_HEADER, subscription.id().toString());
    if (subscription.hash() != null) {
      headers.put(HASH_HEADER, subscription.hash());
      if (inBatches) {
        headers.put(BATCHES_HEADER, "true");
      }
    }
    if (!heartbeat.isZero()) {
      headers.put(HEARTBEAT_HEADER, String.valueOf(heartbeat.toSeconds()));
    }
    return headers;
  }
}
