package dev.verdigris.http;

import dev.verdigris.component.ClientObserver;
import dev.verdigris.http.message.ApiPaths;
import dev.verdigris.http.message.ClientDisconnectedException;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.result.LineSink;
import dev.verdigris.http.result.RowFormat;
import dev.verdigris.http.result.RowJson;
import dev.verdigris.http.result.ShortResult;
import dev.verdigris.http.result.SpillSpace;
import dev.verdigris.http.result.Spool;
import dev.verdigris.http.statement.ParameterBinder;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.http.statement.SqlStatement;
import dev.verdigris.http.statement.StatementReader;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TablePolicy;
import dev.verdigris.store.TrackedStatement;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Handles `POST /v1/queries`: runs one read-only statement and streams its rows as they are
/// produced.
final class QueryHandler implements Route.InlineHandler {
  static final String PATH = ApiPaths.QUERIES;

  /// The query timeout if the request specifies none.
  static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

  /// The size limit of a result that an event loop reads.
  private static final int INLINE_BYTES_MAX = 16 << 10;

  /// The size limit of a result that may pass long queries; see [ClientSql#queryOrTrial].
  private static final int TRIAL_BYTES_MAX = 1 << 20;

  private static final Logger LOG = System.getLogger(QueryHandler.class.getName());

  /// A parsed request.
  private record Query(SqlStatement statement, RowFormat format) {}

  private final ClientSql store;
  private final ReplicationWaits waits;
  private final SpillSpace space;
  private final Semaphore streams;
  private final int streamsMax;
  private final long readerWaitNanos;
  private final HealthStatus.Source health;
  private final LagHeaders lagHeaders;
  private final ClientObserver listener;

  QueryHandler(
      ClientSql store,
      ReplicationWaits waits,
      SpillSpace space,
      HttpLimits.Results limits,
      HealthStatus.Source health,
      ClientObserver listener) {
    this.store = store;
    this.waits = waits;
    this.space = space;
    this.streamsMax = limits.streamsMax();
    this.streams = new Semaphore(streamsMax);
    this.readerWaitNanos = limits.readerWaitMax().toNanos();
    this.health = health;
    this.lagHeaders = new LagHeaders(health);
    this.listener = listener;
  }

  /// Returns the number of results that are being sent to clients.
  int activeResults() {
    return streamsMax - streams.availablePermits();
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    Deadline deadline = new QueryString(exchange.head().uri()).deadline(TIMEOUT_DEFAULT);
    waits.awaitAfter(exchange, permit, waits.deadline(exchange));
    streamResult(exchange, memory, permit, parse(exchange, memory), deadline);
  }

  @Override
  public boolean mayWait(RequestHead head) {
    return !waits.isCurrent(head);
  }

  @Override
  public void handleInline(
      Exchange exchange, RequestMemory.Reservation memory, Route.Continuation next) {
    Query query = parse(exchange, memory);
    byte[] result = tryQueryInline(exchange, query);
    if (result == null) {
      next.continueOnThread(
          permit -> streamResult(exchange, memory, permit, query, Deadline.after(TIMEOUT_DEFAULT)));
    } else {
      next.respond(() -> new Response(200, Response.NDJSON, null, result));
    }
  }

  @Override
  public void afterResponse() {}

  /// @return null if the query is too slow, returns too much data or fails
  private byte @Nullable [] tryQueryInline(Exchange exchange, Query query) {
    Map<String, String> headers = lagHeaders.cached();
    if (headers == null) {
      return null;
    }
    long started = System.nanoTime();
    try {
      byte[] result =
          store.tryQueryInline(session -> {
            session.restrictTables(exchange.principal().tablePolicy());
            var lines = new ShortResult(INLINE_BYTES_MAX);
            readInline(session, query, lines);
            byte[] end = RowJson.end(System.nanoTime() - started);
            lines.append(end, end.length);
            return lines.toByteArray();
          });
      if (result != null) {
        exchange.setExtraHeaders(headers);
        listener.onQuery(System.nanoTime() - started, true);
      }
      return result;
    } catch (SqlFailureException | SqliteException | ShortResult.TooLongException _) {
      return null; // The query runs again on a thread, which reports any error.
    }
  }

  private Query parse(Exchange exchange, RequestMemory.Reservation memory) {
    var options = new QueryString(exchange.head().uri());
    RowFormat format = RowFormat.of(options);
    if (options.flag("require_ready") && !health.isReady()) {
      throw HttpStatusException.json(
          ErrorCode.NOT_CAUGHT_UP,
          "not_caught_up: the node has not caught up with its peers since it started");
    }
    waits.checkJoined(options);
    exchange.head().requireJson();
    return new Query(StatementReader.readOne(exchange.body(), memory, format.isLossless()), format);
  }

  private void streamResult(
      Exchange exchange,
      RequestMemory.Reservation memory,
      Route.Permit permit,
      Query query,
      Deadline deadline) {
    if (!streams.tryAcquire()) {
      throw HttpStatusException.text(503, "too many query results are being sent; retry later");
    }
    try (var spool = new Spool(space, readerWaitNanos)) {
      exchange.onDisconnect(spool::abandon);
      exchange.setExtraHeaders(lagHeaders.current());
      ErrorFormat errorFormat = exchange.head().errorFormat();
      TablePolicy policy = exchange.principal().tablePolicy();
      StatementOrigin origin = exchange.origin(StatementOrigin.Source.HTTP);
      Thread.ofVirtual()
          .name("http-query")
          .start(() -> run(deadline, origin, query, policy, spool, errorFormat));
      deliver(exchange, memory, spool, deadline, permit);
    } finally {
      streams.release();
    }
  }

  private static void deliver(
      Exchange exchange,
      RequestMemory.Reservation memory,
      Spool spool,
      Deadline deadline,
      Route.Permit permit) {
    byte[] part;
    try {
      part = spool.take(exchange::hasInputEnded);
    } catch (SqlFailureException failure) {
      throw failure.toQueryRejection(exchange.head().errorFormat(), deadline);
    }
    if (part != null && spool.isDrained()) { // A short result is sent as a single response.
      permit.close();
      exchange.send(new Response(200, Response.NDJSON, null, part));
      return;
    }
    memory.chargeRetained(Spool.BYTES_MAX + Exchange.WINDOW_BYTES);
    permit.close();
    exchange.open(200, Response.NDJSON);
    try {
      for (; part != null; part = spool.take(exchange::hasInputEnded)) {
        exchange.write(part);
      }
    } catch (ClientDisconnectedException disconnected) {
      exchange.abort(); // The failure may be on the server side, with the connection still open.
      throw disconnected;
    }
    exchange.end();
  }

  private void run(
      Deadline deadline,
      StatementOrigin origin,
      Query request,
      @Nullable TablePolicy policy,
      Spool spool,
      ErrorFormat errorFormat) {
    long started = System.nanoTime();
    try (TrackedStatement tracked = store.statements().begin(origin, request.statement().sql())) {
      boolean hasSucceeded =
          fill(spool, deadline.tracking(tracked), request, policy, errorFormat, started);
      listener.onQuery(System.nanoTime() - started, hasSucceeded);
    } catch (ClientDisconnectedException _) {
      spool.abandon();
    }
  }

  /// @return whether the query succeeded; if not, the error has been passed to the spool
  private boolean fill(
      Spool spool,
      Deadline deadline,
      Query request,
      @Nullable TablePolicy policy,
      ErrorFormat errorFormat,
      long started) {
    try {
      Buffered buffered =
          store.queryOrTrial(
              deadline.orWhen(spool::isAbandoned),
              session -> {
                session.restrictTables(policy);
                read(session, request, spool);
                return new Buffered(new byte[0], null);
              },
              session -> {
                session.restrictTables(policy);
                return readIfSmall(session, request);
              });
      spool.appendLines(buffered.lines());
      if (buffered.failure() != null) {
        throw buffered.failure();
      }
      spool.end(RowJson.end(System.nanoTime() - started));
      return true;
    } catch (SqlFailureException failure) {
      spool.fail(failure, errorFormat, deadline);
    } catch (SqliteException failure) { // Opening or closing the read transaction failed.
      spool.fail(SqlFailureException.of(failure, "", null), errorFormat, deadline);
    } catch (StoreException failure) {
      spool.fail(SqlFailureException.of(failure), errorFormat, deadline);
    } catch (UncheckedIOException failure) { // The spill file could not be written.
      spool.fail(
          SqlFailureException.executionFailed(
              failure.getMessage()
                  + ", which is needed because the client reads slowly: "
                  + failure.getCause()),
          errorFormat,
          deadline);
    } catch (ClientDisconnectedException disconnected) {
      throw disconnected;
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "HTTP query failed", unexpected);
      spool.fail(SqlFailureException.internal(), errorFormat, deadline);
    } catch (Error fatal) {
      spool.fail(SqlFailureException.internal(), errorFormat, deadline);
      throw fatal;
    }
    return false;
  }

  private static void read(QuerySession session, Query query, LineSink lines) {
    SqlStatement request = query.statement();
    try (Statement statement = session.prepare(request.sql())) {
      bind(statement, request);
      var events = new RowJson(statement, query.format());
      events.writeColumns(lines);
      while (statement.step()) {
        events.writeRow(lines);
      }
    } catch (SqliteException failure) {
      throw SqlFailureException.ofQuery(failure, request.sql(), session.denialReason());
    }
  }

  /// The outcome of a trial. A failure follows its rows, as it does without a trial.
  private record Buffered(byte[] lines, @Nullable SqlFailureException failure) {}

  private static Optional<Buffered> readIfSmall(QuerySession session, Query query) {
    var lines = new ShortResult(TRIAL_BYTES_MAX);
    try {
      read(session, query, lines);
      return Optional.of(new Buffered(lines.toByteArray(), null));
    } catch (ShortResult.TooLongException _) {
      return Optional.empty();
    } catch (SqlFailureException failure) {
      if (failure.kind() == SqlFailureException.Kind.INTERRUPTED) {
        throw failure; // possibly by the trial's own time limit
      }
      return Optional.of(new Buffered(lines.toByteArray(), failure));
    }
  }

  /// The variant of [#read] for inline queries, which steps before it reads the column names.
  private static void readInline(QuerySession session, Query query, LineSink lines) {
    SqlStatement request = query.statement();
    try (Statement statement = session.prepare(request.sql())) {
      bind(statement, request);
      boolean hasRow = statement.step();
      var events = new RowJson(statement, query.format());
      events.writeColumns(lines);
      for (; hasRow; hasRow = statement.step()) {
        events.writeRow(lines);
      }
    }
  }

  private static void bind(Statement statement, SqlStatement request) {
    if (!statement.isReadOnly() && !statement.isExplain()) {
      throw SqlFailureException.notAllowed("statement is not readonly");
    }
    ParameterBinder.bind(statement, request);
  }
}
