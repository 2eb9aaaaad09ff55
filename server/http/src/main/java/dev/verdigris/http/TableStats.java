package dev.verdigris.http;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import java.util.ArrayList;
import java.util.List;

/// `POST /v1/table_stats`: how many rows tables have.
final class TableStats implements Route.Handler {
  static final String PATH = "/v1/table_stats";

  private record Counted(long rows, List<String> unknown) {}

  private final Store store;

  TableStats(Store store) {
    this.store = store;
  }

  @Override
  public void handle(Exchange exchange, RequestMemory.Share memory, Route.Permit permit) {
    exchange.head().requireJson();
    List<String> tables = StatementReader.readTables(exchange.body(), memory);
    Deadline deadline = Deadline.after(Queries.TIMEOUT_DEFAULT);
    Response answer;
    try {
      Counted counted =
          store.query(deadline.orWhen(exchange::isGone), session -> count(session, tables));
      answer = answer(200, counted);
    } catch (SqliteException | StoreException _) {
      answer = answer(500, new Counted(0, List.of()));
    }
    exchange.send(answer);
  }

  private static Counted count(QuerySession session, List<String> tables) {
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
    return new Counted(rows, unknown);
  }

  private static boolean exists(QuerySession session, String table) {
    try (Statement statement =
        session.prepare("SELECT 1 FROM sqlite_schema WHERE type = 'table' AND name = ?")) {
      statement.bindText(1, table);
      return statement.step();
    }
  }

  private static Response answer(int status, Counted counted) {
    var json =
        new JsonBytes()
            .raw("{\"total_row_count\":")
            .number(counted.rows())
            .raw(",\"invalid_tables\":[");
    for (int i = 0; i < counted.unknown().size(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      json.string(counted.unknown().get(i));
    }
    return Response.json(status, json.raw("]}\n").toByteArray());
  }
}
