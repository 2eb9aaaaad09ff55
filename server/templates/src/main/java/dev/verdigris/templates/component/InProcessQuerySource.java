package dev.verdigris.templates.component;

import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.ParameterExpander;
import dev.verdigris.live.Start;
import dev.verdigris.live.SubscriptionRejectedException;
import dev.verdigris.model.SqlValue;
import dev.verdigris.script.MemoryBudget;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.ValueType;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QueryExecutor;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TrackedStatement;
import dev.verdigris.templates.QueryException;
import dev.verdigris.templates.QuerySource;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs the queries of templates directly on the node. The results equal those of the HTTP API, so
/// that a template renders the same file in the server and in the `template` command.
record InProcessQuerySource(QueryExecutor store, LiveQueries liveQueries, ClientObserver observer)
    implements QuerySource {
  private static final String ADVICE = "raise limits.memory_mib and the heap size";

  /// Equals the default timeout of the HTTP API.
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final StatementOrigin ORIGIN = StatementOrigin.of(StatementOrigin.Source.TEMPLATE);

  @Override
  public void query(Statement query, RowSink rows) {
    long started = System.nanoTime();
    boolean succeeded = false;
    try (TrackedStatement tracked = store.statements().begin(ORIGIN, query.sql())) {
      store.query(
          Deadline.after(TIMEOUT).orWhen(Thread.currentThread()::isInterrupted).tracking(tracked),
          session -> {
            read(session, query, rows);
            return true;
          });
      succeeded = true;
    } catch (SqliteException failure) {
      throw translate(failure, null);
    } catch (StoreException failure) {
      throw new QueryException(String.valueOf(failure.getMessage()), false, failure);
    } finally {
      observer.onQuery(System.nanoTime() - started, succeeded);
    }
  }

  private void read(QuerySession session, Statement query, RowSink rows) {
    try (var statement = session.prepare(query.sql())) {
      if (!statement.isReadOnly() && !statement.isExplain()) {
        throw new QueryException("statement is not readonly", true, null);
      }
      if (query.params().size() != statement.parameterCount()) {
        throw new QueryException(
            "Wrong number of parameters passed to query. Got "
                + query.params().size()
                + ", needed "
                + statement.parameterCount(),
            false,
            null);
      }
      for (int i = 0; i < query.params().size(); i++) {
        SqlValues.bind(statement, i + 1, sqlValue(query.params().get(i)));
      }
      rows.columns(
          IntStream.range(0, statement.columnCount()).mapToObj(statement::columnName).toList());
      while (statement.step()) {
        requireRowFits(statement);
        rows.row(row(statement));
      }
    } catch (SqliteException failure) {
      throw translate(failure, session.denialReason());
    }
  }

  /// A row is copied to the heap twice before the template's memory is checked.
  private void requireRowFits(dev.verdigris.sqlite.Statement statement) {
    long bytes = 0;
    for (int i = 0; i < statement.columnCount(); i++) {
      ValueType type = statement.columnType(i);
      bytes +=
          type == ValueType.TEXT || type == ValueType.BLOB
              ? statement.columnBytes(i).byteSize()
              : 0;
    }
    long bytesMax = store.statements().heapBytesMax() / 4;
    if (bytes > bytesMax) {
      throw new QueryException(
          "a row has "
              + bytes
              + " bytes, but the memory budget for templates allows "
              + bytesMax
              + ": select smaller values, or "
              + ADVICE,
          false,
          null);
    }
  }

  @Override
  public MemoryBudget memory() {
    StatementRegistry statements = store.statements();
    return new MemoryBudget() {
      @Override
      public boolean tryResize(long fromBytes, long toBytes) {
        return statements.tryResizeHeap(fromBytes, toBytes);
      }

      @Override
      public long bytesMax() {
        return statements.heapBytesMax();
      }

      @Override
      public String advice() {
        return ADVICE;
      }
    };
  }

  @Override
  public Watch watch(Statement query) {
    try {
      return new StreamWatch(
          liveQueries
              .subscribe(
                  query.sql(),
                  statement -> expand(statement, query),
                  new Start.Changes(),
                  ORIGIN,
                  () -> false)
              .events());
    } catch (SqliteException failure) {
      throw translate(failure, null);
    } catch (StoreException failure) {
      throw new QueryException(String.valueOf(failure.getMessage()), false, failure);
    } catch (SubscriptionRejectedException rejected) {
      boolean invalid =
          switch (rejected.reason()) {
            case NOT_A_QUERY, NOT_REPLICATED, NOT_DETERMINISTIC, NOT_FOUND -> true;
            case TOO_LONG, TOO_MANY, UNAVAILABLE -> false;
          };
      throw new QueryException(rejected.message(), invalid, rejected);
    }
  }

  private static String expand(dev.verdigris.sqlite.Statement statement, Statement query) {
    var expander = new ParameterExpander(statement);
    for (int i = 0; i < query.params().size(); i++) {
      expander.put(i + 1, sqlValue(query.params().get(i)));
    }
    return expander.text();
  }

  /// @param denial why the store does not allow the statement; null if that is not known
  private static QueryException translate(SqliteException failure, @Nullable String denial) {
    boolean nodeAtFault =
        failure.isInterrupted()
            || failure.isDiskError()
            || failure.isFatal()
            || failure.isBusy()
            || failure.code() == ResultCode.TOOBIG;
    return new QueryException(
        failure.isDenied() && denial != null ? denial : failure.message(), !nodeAtFault, failure);
  }

  private static SqlValue sqlValue(@Nullable Object parameter) {
    return switch (parameter) {
      case null -> SqlValue.NULL;
      case Boolean flag -> new SqlValue.Int(flag ? 1 : 0);
      case Double number -> new SqlValue.Real(number);
      case Number number -> new SqlValue.Int(number.longValue());
      case byte[] bytes -> new SqlValue.Blob(bytes);
      case Object text -> new SqlValue.Text(text.toString().getBytes(StandardCharsets.UTF_8));
    };
  }

  private static List<@Nullable Object> row(dev.verdigris.sqlite.Statement statement) {
    var row = new ArrayList<@Nullable Object>(statement.columnCount());
    for (int i = 0; i < statement.columnCount(); i++) {
      row.add(
          switch (statement.columnType(i)) {
            case INTEGER -> statement.columnLong(i);
            // JSON has no infinity, so the HTTP API returns null for it.
            case FLOAT ->
                Double.isFinite(statement.columnDouble(i)) ? statement.columnDouble(i) : null;
            case TEXT -> text(statement, i);
            case BLOB -> statement.columnBlob(i);
            case NULL -> null;
          });
    }
    return row;
  }

  private static String text(dev.verdigris.sqlite.Statement statement, int column) {
    try {
      byte[] utf8 = Objects.requireNonNull(statement.columnBlob(column));
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
    } catch (CharacterCodingException malformed) {
      throw new QueryException(
          "column " + statement.columnName(column) + " contains text that is not UTF-8",
          false,
          malformed);
    }
  }

  /// Watches a stream that starts at the next change, so that every event indicates one.
  private static final class StreamWatch implements Watch {
    private final EventStream events;
    private final Semaphore wakeUps = new Semaphore(0);
    private volatile boolean closed;

    StreamWatch(EventStream events) {
      this.events = events;
    }

    @Override
    public void listen(Runnable onChange) {
      try (events) {
        while (!closed) {
          if (events.next(wakeUps::release) != null) {
            onChange.run();
          } else if (!events.isEnded()) {
            wakeUps.acquireUninterruptibly();
          } else if (!closed) {
            throw new QueryException("the live query has ended", false, null);
          }
        }
      }
    }

    @Override
    public void close() {
      closed = true;
      events.close();
      wakeUps.release();
    }
  }
}
