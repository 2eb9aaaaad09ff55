package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The Consul tables in an in-memory database, as `docs/guides/consul.md` defines them.
final class SqliteRows implements Rows, AutoCloseable {
  static final String SCHEMA =
      """
      CREATE TABLE consul_services (
          node TEXT NOT NULL, id TEXT NOT NULL, name TEXT NOT NULL DEFAULT '',
          tags TEXT NOT NULL DEFAULT '[]', meta TEXT NOT NULL DEFAULT '{}',
          port INTEGER NOT NULL DEFAULT 0, address TEXT NOT NULL DEFAULT '',
          updated_at INTEGER NOT NULL DEFAULT 0, source TEXT,
          app_id INTEGER AS (CAST(json_extract(meta, '$.app_id') AS INTEGER)),
          PRIMARY KEY (node, id));
      CREATE TABLE consul_checks (
          node TEXT NOT NULL, id TEXT NOT NULL, service_id TEXT NOT NULL DEFAULT '',
          service_name TEXT NOT NULL DEFAULT '', name TEXT NOT NULL DEFAULT '',
          status TEXT NOT NULL DEFAULT '', output TEXT NOT NULL DEFAULT '',
          updated_at INTEGER NOT NULL DEFAULT 0, source TEXT, PRIMARY KEY (node, id));
      """;

  private final Connection database = Connection.openMemory();
  private int transactions;
  private boolean isUnreachable;

  SqliteRows() {
    database.exec(SCHEMA);
  }

  /// Returns the number of attempted transactions.
  int transactions() {
    return transactions;
  }

  /// Simulates an unreachable node, for which the outcome of a transaction is unknown.
  void setUnreachable(boolean unreachable) {
    isUnreachable = unreachable;
  }

  void exec(String sql) {
    database.exec(sql);
  }

  /// Returns the rows as the `query` command prints them.
  List<String> show(String sql) throws IOException {
    return query(Statement.of(sql)).stream()
        .map(row -> String.join("|", row.stream().map(String::valueOf).toList()))
        .toList();
  }

  @Override
  public List<List<@Nullable Object>> query(Statement query) throws IOException {
    try (var statement = prepareAndBind(query)) {
      var rows = new ArrayList<List<@Nullable Object>>();
      while (statement.step()) {
        var row = new ArrayList<@Nullable Object>();
        for (int i = 0; i < statement.columnCount(); i++) {
          row.add(
              switch (statement.columnType(i)) {
                case INTEGER -> statement.columnLong(i);
                case NULL -> null;
                default -> statement.columnText(i);
              });
        }
        rows.add(row);
      }
      return rows;
    } catch (SqliteException problem) {
      throw new IOException(problem.message(), problem);
    }
  }

  @Override
  public void transact(List<Statement> statements) throws IOException {
    transactions++;
    if (isUnreachable) {
      throw new IOException("the node is unreachable");
    }
    database.exec("BEGIN");
    for (Statement each : statements) {
      try (var statement = prepareAndBind(each)) {
        statement.run();
      }
    }
    database.exec("COMMIT");
  }

  private dev.verdigris.sqlite.Statement prepareAndBind(Statement request) {
    dev.verdigris.sqlite.Statement statement = database.prepare(request.sql());
    for (int i = 0; i < request.params().size(); i++) {
      if (request.params().get(i) instanceof Long number) {
        statement.bindLong(i + 1, number);
      } else {
        statement.bindText(i + 1, (String) request.params().get(i));
      }
    }
    return statement;
  }

  @Override
  public void close() {
    database.close();
  }
}
