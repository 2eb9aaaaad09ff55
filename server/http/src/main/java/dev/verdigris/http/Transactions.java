package dev.verdigris.http;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TransactionLost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `POST /v1/transactions`: all statements in one transaction, or none.
final class Transactions implements Route.Prompt {
  static final String PATH = ApiPaths.TRANSACTIONS;

  /// Statements of a transaction that an event loop may run by itself.
  private static final int SMALL_MAX = 4;

  /// @param rowsAffected what SQLite counts for the statement
  /// @param pickedKey see [LocalSession#pickedKey]
  /// @param returned see [ReturnedRows#of]; null if it has no `RETURNING`
  record Executed(
      long rowsAffected, long nanos, @Nullable Long pickedKey, @Nullable JsonBytes returned) {}

  /// The work as it is done on the writer's thread.
  private record Work(List<Executed> executed, List<String> notices, long startedNanos) {}

  /// What is to be remembered of a request until it is answered.
  ///
  /// @param nanos when it came
  private record Asked(ErrorText errors, @Nullable String traceparent, long nanos) {
    static Asked now(Exchange exchange) {
      RequestHead head = exchange.head();
      return new Asked(head.errors(), head.traceparent(), System.nanoTime());
    }
  }

  private final Store store;
  private final String actor;
  private final RequestListener listener;

  Transactions(Store store, RequestListener listener) {
    this.store = store;
    this.actor = store.actor().toString();
    this.listener = listener;
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    Asked asked = Asked.now(exchange);
    Deadline deadline = deadline(exchange);
    List<SqlStatement> statements = statements(exchange, memory);
    RequestPrincipal guest = exchange.guest();
    exchange.send(
        answer(
            asked,
            () -> store.transact(deadline, session -> run(session, statements, guest, memory))));
  }

  @Override
  public void begin(Exchange exchange, RequestMemory.Share memory, Route.Next next) {
    Asked asked = Asked.now(exchange);
    Deadline deadline = deadline(exchange);
    List<SqlStatement> statements = statements(exchange, memory);
    RequestPrincipal guest = exchange.guest();
    try {
      store.begin(
          deadline,
          session -> run(session, statements, guest, memory),
          isSmall(statements),
          outcome -> next.answer(() -> answer(asked, outcome)));
    } catch (StoreException busy) {
      throw new HttpStatusException(failed(asked, SqlFailure.of(busy)));
    }
  }

  @Override
  public void sent() {
    store.announce();
  }

  private static boolean isSmall(List<SqlStatement> statements) {
    boolean isSmall = statements.size() <= SMALL_MAX;
    for (int i = 0; isSmall && i < statements.size(); i++) {
      isSmall = LocalSession.changesRows(statements.get(i).sql());
    }
    return isSmall;
  }

  private static Deadline deadline(Exchange exchange) {
    return new QueryString(exchange.head().uri()).deadline(Duration.ZERO).orWhen(exchange::isGone);
  }

  private List<SqlStatement> statements(Exchange exchange, RequestMemory.Share memory) {
    exchange.head().requireJson();
    List<SqlStatement> statements = StatementReader.readList(exchange.body(), memory);
    if (statements.isEmpty()) {
      throw new HttpStatusException(
          ExecAnswer.failed(400, "at least 1 statement is required", actor));
    }
    return statements;
  }

  private Response answer(Asked asked, Store.Outcome<Work, RuntimeException> outcome) {
    try {
      LocalResult<Work> result = outcome.get();
      Work work = result.value();
      tell(asked, result.commit());
      return ExecAnswer.committed(
          work.executed(),
          System.nanoTime() - work.startedNanos(),
          result.commit(),
          work.notices(),
          actor);
    } catch (SqlFailure failure) {
      return failed(asked, failure);
    } catch (SqliteException failure) { // of the commit
      return failed(asked, SqlFailure.of(failure, "", null));
    } catch (TransactionLost lost) {
      return failed(asked, SqlFailure.misused(String.valueOf(lost.getMessage())));
    } catch (StoreException failure) {
      return failed(asked, SqlFailure.of(failure));
    }
  }

  private void tell(Asked asked, @Nullable Commit commit) {
    long nanos = System.nanoTime() - asked.nanos();
    listener.transacted(nanos, true);
    if (commit != null) {
      listener.committed(commit, asked.traceparent(), nanos);
    }
  }

  private Response failed(Asked asked, SqlFailure failure) {
    listener.transacted(System.nanoTime() - asked.nanos(), false);
    return ExecAnswer.failed(
        failure.kind().transactionStatus, failure.transactionMessage(asked.errors()), actor);
  }

  private static Work run(
      LocalSession session,
      List<SqlStatement> statements,
      RequestPrincipal guest,
      RequestMemory.Share memory) {
    long started = System.nanoTime();
    String schemaRule = guest.schemaRule();
    if (schemaRule != null) {
      session.keepSchema(schemaRule);
    }
    var executed = new ArrayList<Executed>(statements.size());
    var notices = new ArrayList<String>(0);
    var rows = new ReturnedRows(memory);
    for (SqlStatement statement : statements) {
      long before = System.nanoTime();
      JsonBytes returned;
      try {
        returned = execute(session, statement, rows);
      } catch (SqliteException failure) {
        if (schemaRule != null && schemaRule.equals(session.refusal())) {
          throw SqlFailure.forbidden(schemaRule);
        }
        throw SqlFailure.of(failure, statement.sql(), session.refusal())
            .at(executed.size(), statements);
      } catch (SqlFailure failure) {
        throw failure.at(executed.size(), statements);
      }
      executed.add(
          new Executed(
              session.changes(), System.nanoTime() - before, session.pickedKey(), returned));
      String notice = session.takeNotice();
      if (notice != null) {
        notices.add(notice);
      }
    }
    return new Work(executed, notices, started);
  }

  /// @return what it gives back; null if it gives nothing
  private static @Nullable JsonBytes execute(
      LocalSession session, SqlStatement sent, ReturnedRows rows) {
    try (Statement statement = session.prepare(sent.sql())) {
      Binder.bind(statement, sent.parameters());
      if (statement.columnCount() > 0 && !statement.isReadOnly()) {
        return rows.of(statement);
      }
      if (statement.step()) {
        throw SqlFailure.misused("Execute returned results - did you mean to call query?");
      }
      return null;
    }
  }
}
