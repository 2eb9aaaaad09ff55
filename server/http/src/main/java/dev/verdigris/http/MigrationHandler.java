package dev.verdigris.http;

import dev.verdigris.component.SqlAccess;
import dev.verdigris.http.message.ApiError;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.QueryString;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.result.RowFormat;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.http.statement.SqlStatement;
import dev.verdigris.http.statement.StatementReader;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TrackedStatement;
import dev.verdigris.store.TransactionRolledBackException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles `POST /v1/migrations`, with which clients of Corrosion 0.x declare their tables.
final class MigrationHandler implements Route.Handler {
  static final String PATH = "/v1/migrations";

  private final ClientSql store;
  private final ReplicationWaits waits;
  private final String actor;

  MigrationHandler(ClientSql store, ReplicationWaits waits) {
    this.store = store;
    this.waits = waits;
    this.actor = store.actor().toString();
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    long started = System.nanoTime();
    RowFormat format = RowFormat.of(new QueryString(exchange.head().uri()));
    exchange.head().requireJson();
    List<String> definitions =
        StatementReader.readList(exchange.body(), memory, false).stream()
            .map(SqlStatement::sql)
            .toList();
    if (definitions.isEmpty()) {
      String message = "at least 1 statement is required";
      throw new HttpStatusException(
          TransactionResponses.failed(400, message, actor),
          new ApiError(ErrorCode.INVALID_REQUEST, message).withCommitted(false));
    }
    Commit commit;
    try {
      commit = migrate(exchange, definitions);
    } catch (SqlFailureException failure) {
      ApiError error = failure.toApiError(Deadline.NONE);
      throw new HttpStatusException(
          TransactionResponses.failed(failure.kind().transactionStatus, error.message(), actor),
          error);
    }
    exchange.send(
        TransactionResponses.committed(
            List.of(),
            System.nanoTime() - started,
            commit == null ? null : waits.positionOf(commit),
            List.of(),
            actor,
            format));
  }

  /// @return null if the tables already matched
  private @Nullable Commit migrate(Exchange exchange, List<String> definitions) {
    StatementOrigin origin = exchange.origin(StatementOrigin.Source.HTTP);
    try (TrackedStatement tracked = store.statements().begin(origin, definitions.getFirst())) {
      Deadline deadline = Deadline.NONE.orWhen(exchange::isDisconnected).tracking(tracked);
      return store.transact(deadline, session -> run(session, exchange, definitions)).commit();
    } catch (SqliteException failure) { // The commit failed.
      throw SqlFailureException.of(failure, "", null);
    } catch (TransactionRolledBackException lost) {
      throw SqlFailureException.executionFailed(String.valueOf(lost.getMessage()));
    } catch (StoreException failure) {
      throw SqlFailureException.of(failure);
    }
  }

  private static boolean run(LocalSession session, Exchange exchange, List<String> definitions) {
    SqlAccess.restrict(session, exchange.principal().identity());
    try {
      session.migrate(definitions);
      return true;
    } catch (SqliteException failure) {
      throw SqlFailureException.of(failure, "", session.denialReason());
    }
  }
}
