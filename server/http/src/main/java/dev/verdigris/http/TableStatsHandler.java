package dev.verdigris.http;

import dev.verdigris.http.message.ApiError;
import dev.verdigris.http.message.ErrorCode;
import dev.verdigris.http.message.ErrorFormat;
import dev.verdigris.http.message.HttpStatusException;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.http.statement.StatementReader;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QueryExecutor;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.StatementOrigin;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TrackedStatement;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;

/// Handles `POST /v1/table_stats`, which counts the rows of the given tables.
final class TableStatsHandler implements Route.Handler {
  static final String PATH = "/v1/table_stats";

  private static final System.Logger LOG = System.getLogger(TableStatsHandler.class.getName());

  private record RowCounts(long rows, List<String> unknown) {}

  private final QueryExecutor store;

  TableStatsHandler(QueryExecutor store) {
    this.store = store;
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    exchange.head().requireJson();
    List<String> tables = StatementReader.readTables(exchange.body(), memory);
    Deadline deadline = Deadline.after(QueryHandler.TIMEOUT_DEFAULT);
    Response response;
    try (TrackedStatement tracked =
        store.statements().begin(exchange.origin(StatementOrigin.Source.HTTP), "-- " + PATH)) {
      RowCounts counts =
          store.query(
              deadline.orWhen(exchange::isDisconnected).tracking(tracked),
              session -> {
                session.restrictTables(exchange.principal().tablePolicy());
                return count(session, tables);
              });
      response = response(200, counts);
    } catch (SqliteException | StoreException failure) {
      if (failure instanceof SqliteException denied && denied.isDenied()) {
        throw SqlFailureException.of(denied, "", null)
            .toQueryRejection(ErrorFormat.PLAIN, deadline);
      }
      LOG.log(Level.WARNING, "cannot count the rows of tables reason={0}", failure.getMessage());
      throw new HttpStatusException(
          response(500, new RowCounts(0, List.of())),
          new ApiError(ErrorCode.INTERNAL, "cannot count the rows: " + failure.getMessage()));
    }
    exchange.send(response);
  }

  private static RowCounts count(QuerySession session, List<String> tables) {
    long rows = 0;
    var unknown = new ArrayList<String>();
    for (String table : tables) {
      if (exists(session, table)) {
        try (Statement count =
            session.prepare("SELECT count(*) FROM \"" + table.replace("\"", "\"\"") + '"')) {
          count.step();
          rows += count.columnLong(0);
        }
      } else {
        unknown.add(table);
      }
    }
    return new RowCounts(rows, unknown);
  }

  private static boolean exists(QuerySession session, String table) {
    try (Statement statement =
        session.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?")) {
      statement.bindText(1, table);
      return statement.step();
    }
  }

  private static Response response(int status, RowCounts counts) {
    var json =
        new JsonBytes()
            .raw("{\"total_row_count\":")
            .number(counts.rows())
            .raw(",\"invalid_tables\":[");
    for (int i = 0; i < counts.unknown().size(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      json.string(counts.unknown().get(i));
    }
    return Response.json(status, json.raw("]}\n").toByteArray());
  }
}
