package dev.verdigris.live;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Limit;
import dev.verdigris.sqlite.PreparedStatements;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.TrackedStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A read-only connection to the main database that sees one consistent state from [#begin] to
/// [#end]. Only one thread may use it at a time.
final class Snapshot implements AutoCloseable {
  /// The size of the LRU cache of prepared statements for incremental evaluation. Each template
  /// needs a few statements, and each statement uses a few kilobytes.
  static final int STATEMENTS_MAX = 8_192;

  /// The cache size for full evaluations. It is small because they take much longer to run than to
  /// compile.
  static final int FULL_STATEMENTS_MAX = 64;

  /// The time limit while [restricted][#restrict]. Point lookups reach it only if SQLite has
  /// replanned them or the thread was descheduled.
  private static final long RESTRICTED_NANOS_MAX = 5_000_000;

  private final Connection connection;
  private final PreparedStatements internalSql;
  private final PreparedStatements statements;
  private long schemaVersion;
  private boolean held;
  private boolean isRestricted;
  private long restrictedSinceNanos;
  private int unrestrictedValueBytes;
  private @Nullable TrackedStatement reading;

  Snapshot(Connection connection, int statementsMax) {
    this.statements = new PreparedStatements(connection, statementsMax);
    this.connection = connection;
    this.internalSql = new PreparedStatements(connection);
    connection.stopWhen(this::isStopped);
  }

  Connection connection() {
    return connection;
  }

  /// Starts a read transaction on the latest state.
  void begin() {
    internalSql.control("BEGIN");
    held = true;
    long version =
        internalSql.queryLong("PRAGMA schema_version"); // The first read establishes the snapshot.
    if (version != schemaVersion) {
      // Run a statement to reload the schema. SQLite checks its cached schema only when a statement
      // runs, so the next prepare would otherwise use the old one.
      internalSql.queryLong("SELECT count(*) FROM sqlite_schema");
      schemaVersion = version;
    }
  }

  void end() {
    if (held) {
      held = false;
      internalSql.control("COMMIT");
      statements.trim();
    }
  }

  /// Returns a number that changes whenever a table, index or view is created, altered or dropped.
  long schemaVersion() {
    return schemaVersion;
  }

  /// Runs an internal query and returns its first value, or null if it returns no row.
  @Nullable String queryText(String sql, String parameter) {
    Statement row = internalSql.get(sql);
    row.bindText(1, parameter);
    try {
      return row.step() ? row.columnText(0) : null;
    } finally {
      row.reset();
    }
  }

  /// Returns the primary key columns of a replicated table in key order, or an empty list if there
  /// is no such table.
  List<String> primaryKeyColumns(String table) {
    Statement rows =
        internalSql.get(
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

  /// Returns a cached statement with the parameters bound. The caller must step and reset it.
  Statement query(String sql, List<SqlValue> parameters) {
    statements.trim();
    Statement statement = statements.get(sql);
    for (int i = 0; i < parameters.size(); i++) {
      SqlValues.bind(statement, i + 1, parameters.get(i));
    }
    return statement;
  }

  /// Makes statements fail if they read a larger value than `valueBytesMax` or take long.
  void restrict(int valueBytesMax) {
    unrestrictedValueBytes = connection.limit(Limit.VALUE_BYTES, valueBytesMax);
    restrictedSinceNanos = System.nanoTime();
    isRestricted = true;
  }

  void removeRestriction() {
    isRestricted = false;
    connection.limit(Limit.VALUE_BYTES, unrestrictedValueBytes);
  }

  /// Passes each row of a client's query to `consumer`, within the limits of `registry` unless it is
  /// null. The connection's stop condition must include [#isStopped].
  void read(
      @Nullable StatementRegistry registry,
      String sql,
      List<SqlValue> parameters,
      Consumer<Statement> consumer) {
    run(
        registry,
        sql,
        parameters,
        rows -> {
          while (rows.step()) {
            consumer.accept(rows);
          }
          return true;
        });
  }

  /// Like [#read], but only returns whether the query has a row.
  boolean hasRow(@Nullable StatementRegistry registry, String sql, List<SqlValue> parameters) {
    return run(registry, sql, parameters, Statement::step);
  }

  private boolean run(
      @Nullable StatementRegistry registry,
      String sql,
      List<SqlValue> parameters,
      Predicate<Statement> reader) {
    Statement rows = query(sql, parameters);
    if (registry == null) {
      return readAndReset(rows, reader);
    }
    try (TrackedStatement tracked = registry.begin(LiveQuery.NO_CLIENT, sql)) {
      tracked.attach(connection, StatementInfo.State.READING);
      reading = tracked;
      try {
        return readAndReset(rows, reader);
      } finally {
        reading = null;
        tracked.detach();
      }
    }
  }

  private static boolean readAndReset(Statement rows, Predicate<Statement> reader) {
    try {
      return reader.test(rows);
    } finally {
      rows.reset();
    }
  }

  /// Returns whether the query that [#read] is running must stop.
  boolean isStopped() {
    return isRestricted
        ? System.nanoTime() - restrictedSinceNanos > RESTRICTED_NANOS_MAX
        : reading != null && reading.isStopped();
  }

  /// Returns the leading values of the current row.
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
    statements.close();
    internalSql.close();
    connection.close();
  }
}
