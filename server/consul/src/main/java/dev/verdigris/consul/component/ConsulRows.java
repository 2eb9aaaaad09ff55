package dev.verdigris.consul.component;

import dev.verdigris.client.Statement;
import dev.verdigris.consul.Rows;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives the Consul sync in-process access to the node's tables. Its writes are ordinary client
/// transactions.
public record ConsulRows(ClientSql store) implements Rows {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public List<List<@Nullable Object>> query(Statement query) throws IOException {
    try {
      return store.query(
          Deadline.after(TIMEOUT),
          session -> {
            try (var statement = session.prepare(query.sql())) {
              bind(statement, query.params());
              var rows = new ArrayList<List<@Nullable Object>>();
              while (statement.step()) {
                rows.add(row(statement));
              }
              return rows;
            }
          });
    } catch (SqliteException | StoreException problem) {
      throw new IOException(problem.getMessage(), problem);
    }
  }

  @Override
  public void transact(List<Statement> statements) throws IOException {
    try {
      store.transact(
          Deadline.after(TIMEOUT),
          session -> {
            for (Statement each : statements) {
              try (var statement = session.prepare(each.sql())) {
                bind(statement, each.params());
                statement.run();
              }
            }
            return statements.size();
          });
    } catch (SqliteException | StoreException problem) {
      throw new IOException(problem.getMessage(), problem);
    }
  }

  private static void bind(
      dev.verdigris.sqlite.Statement statement, List<@Nullable Object> values) {
    for (int i = 0; i < values.size(); i++) {
      switch (values.get(i)) {
        case Long number -> statement.bindLong(i + 1, number);
        case String text -> statement.bindText(i + 1, text);
        case null -> statement.bindNull(i + 1);
        case Object other ->
            throw new IllegalArgumentException("a parameter of type " + other.getClass().getName());
      }
    }
  }

  private static List<@Nullable Object> row(dev.verdigris.sqlite.Statement statement) {
    var row = new ArrayList<@Nullable Object>(statement.columnCount());
    for (int i = 0; i < statement.columnCount(); i++) {
      row.add(statement.columnObject(i));
    }
    return row;
  }
}
