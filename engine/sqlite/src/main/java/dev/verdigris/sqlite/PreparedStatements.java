package dev.verdigris.sqlite;

import java.util.LinkedHashMap;
import java.util.Map;

/// A cache of the prepared statements that Verdigris itself runs on one connection. Not
/// thread-safe.
///
/// It is separate from [Connection#cached] because a statement that was prepared with internal
/// privileges must never be reused for a client that sends the same text.
public class PreparedStatements implements AutoCloseable {
  /// The cache size. Above it, the least recently used idle statement is closed. The CRDT engine
  /// uses about 40 fixed statements, plus a few per table and column set.
  public static final int STATEMENTS_MAX = 1_024;

  private final Connection connection;
  private final Map<String, Statement> statements =
      new LinkedHashMap<>(64, 0.75f, true); // access order

  public PreparedStatements(Connection connection) {
    this.connection = connection;
  }

  public Connection connection() {
    return connection;
  }

  /// Returns the prepared statement for `sql`. A caller that steps it must also reset it.
  public Statement get(String sql) {
    Statement cached = statements.get(sql);
    if (cached != null) {
      return cached;
    }
    Statement prepared = connection.prepare(sql);
    if (statements.size() >= STATEMENTS_MAX) {
      evictOne();
    }
    statements.put(sql, prepared);
    return prepared;
  }

  /// Like [Connection#query], but reuses the statement.
  public Rows query(String sql, Object... parameters) {
    return new Rows(get(sql), false, parameters);
  }

  private void evictOne() {
    for (var iterator = statements.values().iterator(); iterator.hasNext(); ) {
      Statement statement = iterator.next();
      if (!statement.isRunning()) {
        iterator.remove();
        statement.close();
        return;
      }
    }
  }

  /// Runs a statement that has no parameters and returns no rows.
  public void run(String sql) {
    get(sql).run();
  }

  /// Runs a transaction control statement, ignoring any deadline: if it were interrupted, the
  /// caller could not tell whether it had taken effect.
  public void control(String sql) {
    connection.runUninterruptibly(get(sql));
  }

  /// Returns the first column of the first row as an integer.
  ///
  /// @throws IllegalStateException if there is no row
  public long queryLong(String sql) {
    return query(sql).one(row -> row.columnLong(0));
  }

  @Override
  public void close() {
    statements.values().forEach(Statement::close);
    statements.clear();
  }
}
