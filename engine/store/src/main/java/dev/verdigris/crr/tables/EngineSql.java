package dev.verdigris.crr.tables;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.sqlite.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The engine's own statements on one connection, compiled once.
///
/// Kept apart from [Connection#cached]: a statement compiled with the engine's rights must never
/// answer to a client that happens to send the same text.
public final class EngineSql implements AutoCloseable {
  /// Beyond it the least recently used statement is freed, of those that do not run. The engine
  /// has some forty of its own and a few per table and set of columns.
  static final int STATEMENTS_MAX = 1_024;

  private final Connection connection;
  private @Nullable KeyTable keyTable;
  private boolean enforcesReferences = true;
  private final Map<String, Statement> statements =
      new LinkedHashMap<>(64, 0.75f, true); // the least recently used first

  public EngineSql(Connection connection) {
    this.connection = connection;
  }

  public Connection connection() {
    return connection;
  }

  /// The statement for `sql`, ready to be bound; whoever steps it resets it.
  public Statement get(String sql) {
    Statement known = statements.get(sql);
    if (known != null) {
      return known;
    }
    Statement made = connection.prepare(sql);
    if (statements.size() >= STATEMENTS_MAX) {
      freeOne();
    }
    statements.put(sql, made);
    return made;
  }

  private void freeOne() {
    for (var each = statements.values().iterator(); each.hasNext(); ) {
      Statement statement = each.next();
      if (!statement.isRunning()) {
        each.remove();
        statement.close();
        return;
      }
    }
  }

  /// Through which statements get many keys at once. One on a connection that writes.
  public KeyTable keyTable() {
    KeyTable made = keyTable;
    if (made == null) {
      made = new KeyTable();
      connection.createTableFunction(KeyTable.NAME, made);
      keyTable = made;
    }
    return made;
  }

  /// Runs something that SQLite must neither check nor follow by foreign keys.
  public void withoutReferences(Runnable work) {
    boolean before = enforcesReferences;
    enforceReferences(false);
    try {
      work.run();
    } finally {
      enforceReferences(before);
    }
  }

  /// Has SQLite check foreign keys, and do what they say, or not. It does from the beginning, and
  /// must whenever clients write. SQLite compiles all statements anew after each change.
  public void enforceReferences(boolean wanted) {
    if (enforcesReferences != wanted) {
      connection.set(Setting.FOREIGN_KEYS, wanted);
      enforcesReferences = wanted;
    }
  }

  public boolean enforcesReferences() {
    return enforcesReferences;
  }

  /// Runs a statement without parameters or rows.
  public void run(String sql) {
    get(sql).run();
  }

  /// Begins or ends a transaction or a savepoint, whatever deadline there is: who stops it could
  /// not tell whether it has.
  public void control(String sql) {
    connection.steadily(get(sql));
  }

  /// The first column of the first row as a number.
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
