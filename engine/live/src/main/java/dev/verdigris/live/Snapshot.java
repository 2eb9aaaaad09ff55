package dev.verdigris.live;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A read-only connection to the main database that shows one state of it from [#begin] to [#end].
/// One thread's at a time.
final class Snapshot implements AutoCloseable {
  /// Statements kept compiled for queries that go by keys, some for each shape. One takes some
  /// kilobytes; beyond the limit the least recently used one is freed.
  static final int STATEMENTS_MAX = 8_192;

  /// The same for whole queries, which take longer than to compile them.
  static final int WHOLE_STATEMENTS_MAX = 64;

  private final Connection connection;
  private final EngineSql own;
  private final int statementsMax;
  private final Map<String, Statement> statements =
      new LinkedHashMap<>(64, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Statement> eldest) {
          boolean surplus = size() > statementsMax;
          if (surplus) {
            eldest.getValue().close();
          }
          return surplus;
        }
      };
  private long schemaVersion;
  private boolean held;

  Snapshot(Connection connection, int statementsMax) {
    this.statementsMax = statementsMax;
    this.connection = connection;
    this.own = new EngineSql(connection);
  }

  Connection connection() {
    return connection;
  }

  boolean isHeld() {
    return held;
  }

  /// Takes the newest state there is.
  void begin() {
    own.control("BEGIN");
    held = true;
    long version = own.number("PRAGMA schema_version"); // the first read takes the snapshot
    if (version != schemaVersion) {
      // What is compiled next must not be so by the schema this connection remembers, which
      // SQLite only looks after when a statement runs.
      own.number("SELECT count(*) FROM sqlite_schema");
      schemaVersion = version;
    }
  }

  void end() {
    if (held) {
      held = false;
      own.control("COMMIT");
    }
  }

  /// Changes with every table, index or view that is made, changed or dropped.
  long schemaVersion() {
    return schemaVersion;
  }

  /// The first value that a query of ours gives; null if it gives none.
  @Nullable String text(String sql, String parameter) {
    Statement row = own.get(sql);
    row.bindText(1, parameter);
    try {
      return row.step() ? row.columnText(0) : null;
    } finally {
      row.reset();
    }
  }

  /// The columns of a replicated table's primary key, in its order; none if there is no such
  /// table.
  List<String> keysOf(String table) {
    Statement rows =
        own.get(
            "SELECT c.name FROM pragma_table_info(?1, 'main') c "
                + "WHERE c.pk > 0 AND EXISTS "
                + "(SELECT 1 FROM __vg_table WHERE name = ?1 AND present) ORDER BY c.pk");
    rows.bindText(1, table);
    var keys = new ArrayList<String>();
    while (rows.step()) {
      keys.add(Objects.requireNonNull(rows.columnText(0)));
    }
    rows.reset();
    return keys;
  }

  /// A query with these parameters, to be stepped and reset.
  Statement ask(String sql, List<SqlValue> parameters) {
    Statement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepare(sql);
      statements.put(sql, statement);
    }
    for (int i = 0; i < parameters.size(); i++) {
      SqlValues.bind(statement, i + 1, parameters.get(i));
    }
    return statement;
  }

  /// The first values of the current row.
  static List<SqlValue> values(Statement row, int columns) {
    if (columns == 1) {
      return List.of(SqlValues.read(row, 0));
    }
    var values = new ArrayList<SqlValue>(columns);
    for (int i = 0; i < columns; i++) {
      values.add(SqlValues.read(row, i));
    }
    return values;
  }

  @Override
  public void close() {
    statements.values().forEach(Statement::close);
    own.close();
    connection.close();
  }
}
