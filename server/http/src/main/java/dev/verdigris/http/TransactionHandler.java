package dev.verdigris.http;

import dev.verdigris.component.Auditor;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.component.SqlAccess;
import dev.verdigris.http.message.ApiError;
import dev.verdigris.http.message.ApiPaths;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestHead;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.RequestPrincipal;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.result.ReturnedRows;
import dev.verdigris.http.result.RowFormat;
import dev.verdigris.http.statement.ParameterBinder;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.http.statement.SqlStatement;
import dev.verdigris.http.statement.StatementReader;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.model.Position;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TrackedStatement;
import dev.verdigris.store.TransactionRolledBackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Handles `POST /v1/transactions`: runs all statements of the request in one atomic transaction.
final class TransactionHandler implements Route.InlineHandler {
  static final String PATH = ApiPaths.TRANSACTIONS;

  /// The maximum number of statements in a transaction that may run on an event loop.
  private static final int INLINE_STATEMENTS_MAX = 4;

  /// @param rowsAffected SQLite's change count for the statement
  /// @param generatedKey the primary key that the node generated for an inserted row; null if there
  ///     is none
  /// @param returned see [ReturnedRows#collect]; null if the statement has no `RETURNING` clause
  record StatementResult(
      long rowsAffected, long nanos, @Nullable Long generatedKey, @Nullable JsonBytes returned) {}

  /// The result of a transaction on the writer thread.
  private sealed interface Result {}

  private record Execution(List<StatementResult> executed, List<String> notices, long startedNanos)
      implements Result {}

  /// The response that is stored under an idempotency key.
  ///
  /// @param isReplay whether an earlier request stored it
  private record Stored(Response response, boolean isReplay) implements Result {}

  /// The request data that is needed to build the response.
  ///
  /// @param nanos when the request was received
  /// @param replicas see [ReplicationWaits#replicas]
  private record RequestContext(
      int replicas,
      ErrorFormat errorFormat,
      RowFormat format,
      Deadline deadline,
      @Nullable String traceparent,
      long nanos) {
    static RequestContext of(Exchange exchange) {
      RequestHead head = exchange.head();
      var options = new QueryString(head.uri());
      return new RequestContext(
          ReplicationWaits.replicas(options),
          head.errorFormat(),
          RowFormat.of(options),
          options.deadline(Duration.ZERO).orWhen(exchange::isDisconnected),
          head.traceparent(),
          System.nanoTime());
    }
  }

  private final ClientSql store;
  private final ReplicationWaits waits;
  private final String actor;
  private final ClientObserver listener;

  TransactionHandler(ClientSql store, ReplicationWaits waits, ClientObserver listener) {
    this.store = store;
    this.waits = waits;
    this.actor = store.actor().toString();
    this.listener = listener;
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    RequestContext context = RequestContext.of(exchange);
    // An explicit timeout covers the whole request, and the default covers each wait.
    boolean hasTimeout = new QueryString(exchange.head().uri()).value("timeout") != null;
    Deadline waitDeadline = waits.deadline(exchange);
    waits.awaitAfter(exchange, permit, waitDeadline);
    List<SqlStatement> statements = statements(exchange, memory, context);
    var commit = new AtomicReference<@Nullable Commit>();
    Response response =
        statements.isEmpty()
            ? TransactionResponses.committed(List.of(), 0, null, List.of(), actor, context.format())
            : transact(exchange, context, statements, memory, commit);
    String token = response.position();
    if (context.replicas() != 0) {
      Commit made = commit.get(); // also null for a replay
      try {
        waits.awaitReplicas(
            statements.isEmpty()
                ? ReplicationWaits.after(exchange.head())
                : Position.parseAll(Objects.toString(token, "")),
            made == null || made.reliesOnStoredRows(),
            context.replicas(),
            permit,
            hasTimeout ? waitDeadline : waits.deadline(exchange));
      } catch (WaitFailedException failure) {
        // Never 503, which promises that nothing was written.
        var error =
            new ApiError(ErrorCode.REPLICATION_TIMEOUT, failure.message())
                .withCommitted(true)
                .withPosition(token);
        throw new HttpStatusException(
            TransactionResponses.failed(error.status(), error.message(), actor).withPosition(token),
            error);
      }
    }
    exchange.send(response);
  }

  private Response transact(
      Exchange exchange,
      RequestContext context,
      List<SqlStatement> statements,
      RequestMemory.Reservation memory,
      AtomicReference<@Nullable Commit> commit) {
    IdempotentRequest once = IdempotentRequest.of(exchange, statements, context.format());
    try (TrackedStatement tracked = track(exchange, statements)) {
      var work = work(once, exchange, statements, tracked, memory, context);
      return toResponse(
          exchange,
          context,
          () -> {
            LocalResult<Result> result = store.transact(context.deadline().tracking(tracked), work);
            commit.set(result.commit());
            return result;
          });
    }
  }

  @Override
  public boolean mayWait(RequestHead head) {
    return !waits.isCurrent(head) || ReplicationWaits.replicas(new QueryString(head.uri())) != 0;
  }

  @Override
  public void handleInline(
      Exchange exchange, RequestMemory.Reservation memory, Route.Continuation next) {
    RequestContext context = RequestContext.of(exchange);
    List<SqlStatement> statements = statements(exchange, memory, context);
    IdempotentRequest once = IdempotentRequest.of(exchange, statements, context.format());
    TrackedStatement tracked = track(exchange, statements);
    try {
      store.transactAsync(
          context.deadline().tracking(tracked),
          work(once, exchange, statements, tracked, memory, context),
          isSmall(statements),
          outcome -> {
            tracked.close();
            next.respond(() -> toResponse(exchange, context, outcome));
          });
    } catch (StoreException busy) {
      tracked.close();
      throw failed(context, SqlFailureException.of(busy));
    }
  }

  /// @param once null if the request has no idempotency key
  private LocalWork<Result, RuntimeException> work(
      @Nullable IdempotentRequest once,
      Exchange exchange,
      List<SqlStatement> statements,
      TrackedStatement tracked,
      RequestMemory.Reservation memory,
      RequestContext context) {
    RowFormat format = context.format();
    RequestPrincipal principal = exchange.principal();
    Auditor auditor = exchange.auditor();
    return session -> {
      auditor.watch(session);
      session.requireReplicatedTables(context.replicas() != 0);
      Response earlier = once == null ? null : once.findResponse(session, memory);
      if (earlier != null) {
        return new Stored(earlier, true);
      }
      Execution execution = run(session, statements, tracked, principal, memory, format);
      if (once == null) {
        return execution;
      }
      Response response = committed(execution, session.pendingPosition(), format);
      once.saveResponse(session, response);
      return new Stored(response, false);
    };
  }

  private Response committed(Execution execution, @Nullable Position position, RowFormat format) {
    return TransactionResponses.committed(
        execution.executed(),
        System.nanoTime() - execution.startedNanos(),
        position,
        execution.notices(),
        actor,
        format);
  }

  @Override
  public void afterResponse() {
    store.notifyCommits();
  }

  private TrackedStatement track(Exchange exchange, List<SqlStatement> statements) {
    return store
        .statements()
        .begin(exchange.origin(StatementOrigin.Source.HTTP), statements.getFirst().sql());
  }

  private static boolean isSmall(List<SqlStatement> statements) {
    boolean isSmall = statements.size() <= INLINE_STATEMENTS_MAX;
    for (int i = 0; isSmall && i < statements.size(); i++) {
      isSmall = LocalSession.changesRows(statements.get(i).sql());
    }
    return isSmall;
  }

  /// The list may be empty only in a request that waits for replicas.
  private List<SqlStatement> statements(
      Exchange exchange, RequestMemory.Reservation memory, RequestContext context) {
    exchange.head().requireJson();
    List<SqlStatement> statements =
        StatementReader.readList(exchange.body(), memory, context.format().isLossless());
    if (statements.isEmpty() && context.replicas() == 0) {
      String message = "at least 1 statement is required";
      throw new HttpStatusException(
          TransactionResponses.failed(400, message, actor),
          new ApiError(ErrorCode.INVALID_REQUEST, message).withCommitted(false));
    }
    return statements;
  }

  private Response toResponse(
      Exchange exchange,
      RequestContext context,
      ClientSql.Outcome<Result, RuntimeException> outcome) {
    try {
      LocalResult<Result> result = outcome.get();
      Commit commit = result.commit();
      notifyListener(context, commit);
      Position position = commit == null ? null : waits.positionOf(commit);
      return switch (result.value()) {
        case Execution execution -> committed(execution, position, context.format());
        case Stored(Response response, boolean isReplay) -> {
          if (isReplay) {
            exchange.setExtraHeaders(Map.of(IdempotentRequest.REPLAYED_HEADER, "true"));
          }
          yield response;
        }
      };
    } catch (SqlFailureException failure) {
      throw failed(context, failure);
    } catch (SqliteException failure) { // The commit failed.
      throw failed(context, SqlFailureException.of(failure, "", null));
    } catch (TransactionRolledBackException lost) {
      throw failed(context, SqlFailureException.executionFailed(String.valueOf(lost.getMessage())));
    } catch (StoreException failure) {
      throw failed(context, SqlFailureException.of(failure));
    }
  }

  private void notifyListener(RequestContext context, @Nullable Commit commit) {
    long nanos = System.nanoTime() - context.nanos();
    listener.onHttpTransaction(nanos, true);
    if (commit != null) {
      listener.onHttpCommit(commit.version(), context.traceparent(), nanos);
    }
  }

  private HttpStatusException failed(RequestContext context, SqlFailureException failure) {
    listener.onHttpTransaction(System.nanoTime() - context.nanos(), false);
    ApiError error = failure.toApiError(context.deadline());
    return new HttpStatusException(
        TransactionResponses.failed(
            failure.kind().transactionStatus,
            failure.transactionMessage(context.errorFormat()),
            actor),
        error.code() == ErrorCode.INTERNAL ? error : error.withCommitted(false));
  }

  private static Execution run(
      LocalSession session,
      List<SqlStatement> statements,
      TrackedStatement tracked,
      RequestPrincipal principal,
      RequestMemory.Reservation memory,
      RowFormat format) {
    long started = System.nanoTime();
    SqlAccess.restrict(session, principal.identity());
    String schemaChangeDenial = principal.schemaChangeDenial();
    if (schemaChangeDenial != null) {
      session.forbidSchemaChanges(schemaChangeDenial);
    }
    var executed = new ArrayList<StatementResult>(statements.size());
    var notices = new ArrayList<String>(0);
    var rows = new ReturnedRows(memory, format);
    for (SqlStatement statement : statements) {
      long before = System.nanoTime();
      tracked.setSql(statement.sql());
      String stopReason = tracked.stopReason();
      if (stopReason != null) { // SQLite rarely checks for interruption in short statements.
        throw SqlFailureException.interrupted(stopReason);
      }
      JsonBytes returned;
      try {
        returned = execute(session, statement, rows);
      } catch (SqliteException failure) {
        if (schemaChangeDenial != null && schemaChangeDenial.equals(session.denialReason())) {
          throw SqlFailureException.forbidden(schemaChangeDenial);
        }
        throw SqlFailureException.of(failure, statement.sql(), session.denialReason())
            .inStatement(executed.size(), statements);
      } catch (SqlFailureException failure) {
        throw failure.inStatement(executed.size(), statements);
      }
      executed.add(
          new StatementResult(
              session.changes(), System.nanoTime() - before, session.generatedKey(), returned));
      String notice = session.takeNotice();
      if (notice != null) {
        notices.add(notice);
      }
    }
    return new Execution(executed, notices, started);
  }

  /// @return the `RETURNING` rows, or null if the statement returns none
  private static @Nullable JsonBytes execute(
      LocalSession session, SqlStatement request, ReturnedRows rows) {
    try (Statement statement = session.prepare(request.sql())) {
      ParameterBinder.bind(statement, request);
      if (statement.columnCount() > 0 && !statement.isReadOnly()) {
        return rows.collect(statement);
      }
      if (statement.step()) {
        throw SqlFailureException.executionFailed(
            "Execute returned results - did you mean to call query?");
      }
      return null;
    }
  }
}
