package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A cache of the engine's prepared statements on one connection.
///
/// It is separate from [Connection#cached] because a statement that was prepared with the engine's
/// privileges must never be reused for a client that sends the same text.
public final class EngineSql implements AutoCloseable {
  /// The cache size. Above it, the least recently used idle statement is closed. The engine uses
  /// about 40 fixed statements, plus a few per table and column set.
  static final int STATEMENTS_MAX = 1_024;

  private final Connection connection;
  private @Nullable KeyTable keyTable;
  private boolean enforcesReferences = true;
  private final Map<String, Statement> statements =
      new LinkedHashMap<>(64, 0.75f, true); // access order

  public EngineSql(Connection connection) {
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

  /// Returns the virtual table that passes many keys to one statement. A write connection has one.
  public KeyTable keyTable() {
    KeyTable table = keyTable;
    if (table == null) {
      table = new KeyTable();
      connection.createTableFunction(KeyTable.NAME, table);
      keyTable = table;
    }
    return table;
  }

  /// Runs `work` with foreign key checks and actions disabled.
  public void withoutForeignKeys(Runnable work) {
    boolean before = enforcesReferences;
    enforceReferences(false);
    try {
      work.run();
    } finally {
      enforceReferences(before);
    }
  }

  /// Enables or disables foreign key checks and actions. They are enabled initially and must be
  /// enabled whenever clients write. Each change makes SQLite recompile all statements.
  public void enforceReferences(boolean enabled) {
    if (enforcesReferences != enabled) {
      connection.set(Setting.FOREIGN_KEYS, enabled);
      enforcesReferences = enabled;
    }
  }

  public boolean enforcesReferences() {
    return enforcesReferences;
  }

  /// Runs a statement that has no parameters and returns no rows.
  public void run(String sql) {
    get(sql).run();
  }

  /// Runs a transaction control statement, ignoring any deadline: if it were interrupted, the caller
  /// could not tell whether it had taken effect.
  public void control(String sql) {
    connection.steadily(get(sql));
  }

  /// Returns the first column of the first row as an integer.
  ///
  /// @throws IllegalStateException if there is no row
  public long number(String sql) {
    Statement statement = get(sql);
    try {
      statement.step();
      return statement.columnLong(0);
    } finally {
      statement.reset();
    }
  }

  @Override
  public void close() {
    statements.values().forEach(Statement::close);
    statements.clear();
  }
}
