package dev.verdigris.sqlite;

/// A cache of the prepared statements that Verdigris itself runs on one connection. Not
/// thread-safe.
///
/// It is separate from [Connection#cached] because a statement that was prepared with internal
/// privileges must never be reused for a client that sends the same text.
public class PreparedStatements implements AutoCloseable {
  /// The cache size. Above it, the least recently used idle statement is closed. The CRDT engine
  /// uses about 40 fixed statements, plus a few per table and column set.
  public static final int STATEMENTS_MAX = 1_024;

  /// Enough for those fixed statements, so that clients cannot make each write recompile them.
  private static final long BYTES_GUARANTEED = 512 << 10;

  private static final long BYTES_MAX = 64 << 20;

  /// The limit on the copies of parameter values that idle statements keep.
  private static final long BOUND_BYTES_MAX = 256 << 10;

  private final Connection connection;
  private final StatementCache cache;
  private long clearedAtBoundBytes;

  public PreparedStatements(Connection connection) {
    this(connection, STATEMENTS_MAX);
  }

  public PreparedStatements(Connection connection, int statementsMax) {
    this.connection = connection;
    cache = connection.compiler.newCache(statementsMax, BYTES_GUARANTEED, BYTES_MAX);
  }

  public Connection connection() {
    return connection;
  }

  /// Returns the prepared statement for `sql`. A caller that steps it must also reset it. The
  /// statement and its bindings are valid until the transaction ends, or until [#trim].
  public Statement get(String sql) {
    Statement cached = cache.get(sql);
    if (cached != null) {
      return cached;
    }
    Statement prepared = connection.prepare(sql);
    cache.put(sql, prepared);
    return prepared;
  }

  /// Like [Connection#query], but reuses the statement.
  public Rows query(String sql, Object... parameters) {
    return new Rows(get(sql), false, parameters);
  }

  /// Frees the idle statements and parameter values that exceed the memory limits. [#control] does
  /// this at the end of each transaction.
  public void trim() {
    cache.trim();
    if (connection.boundBytes() - clearedAtBoundBytes > BOUND_BYTES_MAX) {
      clearedAtBoundBytes = connection.boundBytes();
      for (Statement statement : cache.statements()) {
        if (!statement.isRunning()) {
          statement.clearBindings();
        }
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
    if (!connection.inTransaction()) {
      trim();
    }
  }

  /// Returns the first column of the first row as an integer.
  ///
  /// @throws IllegalStateException if there is no row
  public long queryLong(String sql) {
    return query(sql).one(row -> row.columnLong(0));
  }

  @Override
  public void close() {
    connection.compiler.release(cache);
  }
}
