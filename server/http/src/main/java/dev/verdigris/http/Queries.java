package dev.verdigris.http;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// `POST /v1/queries`: one statement that only reads, its rows streamed as they come.
final class Queries implements Route.Prompt {
  static final String PATH = ApiPaths.QUERIES;

  /// How long a query may run if the request says nothing.
  static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

  private static final Logger LOG = System.getLogger(Queries.class.getName());

  private final Store store;
  private final SpillSpace space;
  private final Semaphore streams;
  private final int streamsMax;
  private final long readerWaitNanos;
  private final LagHeaders behind;
  private final RequestListener listener;

  Queries(
      Store store,
      SpillSpace space,
      HttpLimits.Results limits,
      LagHeaders behind,
      RequestListener listener) {
    this.store = store;
    this.space = space;
    this.streamsMax = limits.streamsMax();
    this.streams = new Semaphore(streamsMax);
    this.readerWaitNanos = limits.readerWaitMax().toNanos();
    this.behind = behind;
    this.listener = listener;
  }

  /// How many results are on their way to clients.
  int underWay() {
    return streamsMax - streams.availablePermits();
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    Deadline deadline = new QueryString(exchange.head().uri()).deadline(TIMEOUT_DEFAULT);
    answer(exchange, memory, permit, statement(exchange, memory), deadline);
  }

  @Override
  public void begin(Exchange exchange, RequestMemory.Share memory, Route.Next next) {
    SqlStatement statement = statement(exchange, memory);
    byte[] result = atOnce(exchange, statement);
    if (result == null) {
      next.onThread(
          permit -> answer(exchange, memory, permit, statement, Deadline.after(TIMEOUT_DEFAULT)));
    } else {
      next.answer(() -> new Response(200, Response.NDJSON, null, result));
    }
  }

  @Override
  public void sent() {}

  /// @return null if the answer takes longer, is long or an error
  private byte @Nullable [] atOnce(Exchange exchange, SqlStatement statement) {
    Map<String, String> headers = behind.recent();
    if (headers == null) {
      return null;
    }
    long started = System.nanoTime();
    try {
      byte[] result =
          store.queryBriefly(
              session -> {
                var lines = new ShortResult();
                readBriefly(session, statement, lines);
                byte[] end = RowJson.end(System.nanoTime() - started);
                lines.append(end, end.length);
                return lines.toByteArray();
              });
      if (result != null) {
        exchange.add(headers);
        listener.queried(System.nanoTime() - started, true);
      }
      return result;
    } catch (SqlFailure | SqliteException | ShortResult.TooLong _) {
      return null; // whoever asks it again tells the client
    }
  }

  private static SqlStatement statement(Exchange exchange, RequestMemory.Share memory) {
    exchange.head().requireJson();
    return StatementReader.readOne(exchange.body(), memory);
  }

  private void answer(
      Exchange exchange,
      RequestMemory.Share memory,
      Route.Permit permit,
      SqlStatement statement,
      Deadline deadline) {
    if (!streams.tryAcquire()) {
      throw HttpStatusException.text(503, "too many results are on their way to clients");
    }
    try (var spool = new Spool(space, readerWaitNanos)) {
      exchange.whenGone(spool::abandon);
      exchange.add(behind.current());
      ErrorText errors = exchange.head().errors();
      Thread.ofVirtual().name("http-query").start(() -> run(deadline, statement, spool, errors));
      deliver(exchange, memory, spool, errors, permit);
    } finally {
      streams.release();
    }
  }

  private static void deliver(
      Exchange exchange,
      RequestMemory.Share memory,
      Spool spool,
      ErrorText errors,
      Route.Permit permit) {
    byte[] part;
    try {
      part = spool.take(exchange::hasInputEnded);
    } catch (SqlFailure failure) {
      throw new HttpStatusException(
          Response.json(failure.kind().queryStatus, RowJson.error(failure.queryMessage(errors))));
    }
    if (part != null && spool.isTaken()) { // a short result goes out at once
      permit.close();
      exchange.send(new Response(200, Response.NDJSON, null, part));
      return;
    }
    memory.keep(Spool.BYTES_MAX + Exchange.WINDOW_BYTES);
    permit.close();
    exchange.open(200, Response.NDJSON);
    try {
      for (; part != null; part = spool.take(exchange::hasInputEnded)) {
        exchange.write(part);
      }
    } catch (ClientGone gone) {
      exchange.abort(); // it may be us who cannot go on
      throw gone;
    }
    exchange.end();
  }

  private void run(Deadline deadline, SqlStatement sent, Spool spool, ErrorText errors) {
    long started = System.nanoTime();
    try {
      boolean hasSucceeded = fill(spool, deadline, sent, errors, started);
      listener.queried(System.nanoTime() - started, hasSucceeded);
    } catch (ClientGone _) {
      spool.abandon();
    }
  }

  /// @return whether the query has succeeded; if not, the spool has the reason
  private boolean fill(
      Spool spool, Deadline deadline, SqlStatement sent, ErrorText errors, long started) {
    try {
      store.query(
          deadline.orWhen(spool::isAbandoned),
          session -> {
            read(session, sent, spool);
            return true;
          });
      spool.end(RowJson.end(System.nanoTime() - started));
      return true;
    } catch (SqlFailure failure) {
      spool.fail(failure, errors);
    } catch (SqliteException failure) { // of the snapshot
      spool.fail(SqlFailure.of(failure, "", null), errors);
    } catch (StoreException failure) {
      spool.fail(SqlFailure.of(failure), errors);
    } catch (UncheckedIOException failure) { // of the spill folder's disk
      spool.fail(
          SqlFailure.misused(
              failure.getMessage()
                  + ", and the client is too slow to"
                  + " go without: "
                  + failure.getCause()),
          errors);
    } catch (ClientGone gone) {
      throw gone;
    } catch (RuntimeException unexpected) {
      LOG.log(Level.ERROR, "http query failed", unexpected);
      spool.fail(SqlFailure.internal(), errors);
    } catch (Error fatal) {
      spool.fail(SqlFailure.internal(), errors);
      throw fatal;
    }
    return false;
  }

  private static void read(QuerySession session, SqlStatement sent, Lines lines) {
    try (Statement statement = session.prepare(sent.sql())) {
      bind(statement, sent);
      var events = new RowJson(statement);
      events.columns(lines);
      while (statement.step()) {
        events.row(lines);
      }
    } catch (SqliteException failure) {
      throw SqlFailure.ofQuery(failure, sent.sql(), session.refusal());
    }
  }

  /// As [#read] in the way of [Store#queryBriefly].
  private static void readBriefly(QuerySession session, SqlStatement sent, Lines lines) {
    try (Statement statement = session.prepare(sent.sql())) {
      bind(statement, sent);
      boolean hasRow = statement.step();
      var events = new RowJson(statement);
      events.columns(lines);
      for (; hasRow; hasRow = statement.step()) {
        events.row(lines);
      }
    }
  }

  private static void bind(Statement statement, SqlStatement sent) {
    if (!statement.isReadOnly() && !statement.isExplain()) {
      throw SqlFailure.notAllowed("statement is not readonly");
    }
    Binder.bind(statement, sent.parameters());
  }
}
