package dev.verdigris.postgres.sql.command;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A parsed statement from a PostgreSQL client, in the form that the server executes.
public sealed interface PostgresCommand {
  /// A statement that SQLite executes.
  ///
  /// @param tag PostgreSQL's command tag without the row count, such as `SELECT` or `CREATE TABLE`
  /// @param sql the SQL for SQLite, with `?7` in place of `$7`
  /// @param parameters the inferred type of each parameter, starting with parameter 1
  /// @param outputs the columns of a query or `RETURNING` clause; empty if no rows are returned
  /// @param usesCatalogs whether it needs `pg_catalog`, `information_schema` or their functions
  /// @param offsets maps positions in `sql` to positions in the client's text
  /// @param locking the row locks that it acquires or waits for
  record Run(
      String tag,
      String sql,
      List<TypeHint> parameters,
      List<Output> outputs,
      boolean usesCatalogs,
      Offsets offsets,
      Locking locking)
      implements PostgresCommand {
    /// The command tags of read-only statements.
    private static final List<String> READS = List.of("SELECT", "EXPLAIN", "PRAGMA", "VALUES");

    private static final List<String> ROW_WRITES = List.of("INSERT", "UPDATE", "DELETE", "REPLACE");

    public Run {
      parameters = List.copyOf(parameters);
      outputs = List.copyOf(outputs);
    }

    /// Creates a statement that is already in SQLite's dialect and has no parameters.
    public static Run of(String tag, String sql) {
      return new Run(tag, sql, List.of(), List.of(), false, _ -> -1, Locking.NONE);
    }

    /// Returns whether the statements with a command tag change rows.
    public static boolean changesRows(String tag) {
      return ROW_WRITES.contains(tag);
    }

    public boolean writes() {
      return !READS.contains(tag);
    }

    /// Returns whether the statement changes tables, views, indexes or triggers.
    public boolean changesSchema() {
      return writes() && !changesRows(tag);
    }

    public Run with(Locking changed) {
      return new Run(tag, sql, parameters, outputs, usesCatalogs, offsets, changed);
    }
  }

  /// A statement that consists of several steps, which run in one transaction and return no rows.
  ///
  /// @param violationAdvice the message of the `0A000` error that replaces a constraint violation;
  ///     null to report the violation
  record Script(String tag, Planner planner, @Nullable String violationAdvice)
      implements PostgresCommand {
    public Script(String tag, Planner planner) {
      this(tag, planner, null);
    }
  }

  /// Determines the steps of a [Script] from the schema at the time of its execution.
  @FunctionalInterface
  interface Planner {
    /// @param evaluator computes a constant SQLite expression, and returns its value as a literal
    /// @throws UnsupportedSqlException if the statement is rejected
    List<PostgresCommand> steps(UnaryOperator<String> evaluator);

    /// Returns the [steps][#steps], or a single one that reports why the statement is rejected.
    default List<PostgresCommand> plan(UnaryOperator<String> evaluator) {
      try {
        return steps(evaluator);
      } catch (UnsupportedSqlException e) {
        return List.of(e.toCommand());
      }
    }
  }

  /// Deletes all rows of these tables, which no other table references.
  record Truncate(List<String> tables) implements PostgresCommand {
    public Truncate {
      tables = List.copyOf(tables);
    }
  }

  /// `BEGIN` and `START TRANSACTION`.
  ///
  /// @param readOnly null if unspecified
  /// @param isolation the isolation level in lowercase; null if unspecified
  record Begin(@Nullable Boolean readOnly, @Nullable String isolation) implements PostgresCommand {}

  /// @param chain whether a new transaction starts immediately
  record Commit(boolean chain) implements PostgresCommand {}

  /// @param chain whether a new transaction starts immediately
  record Rollback(boolean chain) implements PostgresCommand {}

  record Savepoint(String name) implements PostgresCommand {}

  record RollbackTo(String name) implements PostgresCommand {}

  record Release(String name) implements PostgresCommand {}

  /// @param name the setting in lowercase; `timezone` for `SET TIME ZONE`
  /// @param value the values joined with `, `; null for `DEFAULT`
  /// @param local whether the setting lasts only until the end of the transaction
  record Set(String name, @Nullable String value, boolean local) implements PostgresCommand {}

  /// `SET TRANSACTION` and `SET SESSION CHARACTERISTICS`.
  ///
  /// @param readOnly null if unspecified
  /// @param isolation the isolation level in lowercase; null if unspecified
  record SetTransaction(boolean session, @Nullable Boolean readOnly, @Nullable String isolation)
      implements PostgresCommand {}

  /// @param name the setting in lowercase; `all` for `SHOW ALL`
  record Show(String name) implements PostgresCommand {}

  /// `PRAGMA foreign_keys`, which lasts for the session as in SQLite.
  ///
  /// @param isEnforced null if the statement only reads the setting
  record ForeignKeys(@Nullable Boolean isEnforced) implements PostgresCommand {}

  /// @param name null for `ALL`
  record Reset(@Nullable String name) implements PostgresCommand {}

  /// `DISCARD ALL`, `PLANS`, `SEQUENCES` or `TEMP`.
  record Discard(String target) implements PostgresCommand {}

  /// @param types the parameter types as written; empty if unspecified
  record Prepare(String name, List<String> types, PostgresCommand statement, String text)
      implements PostgresCommand {
    public Prepare {
      types = List.copyOf(types);
    }
  }

  /// `EXECUTE name (1, 'a')`
  ///
  /// @param arguments a query that returns the arguments as one row; null if there are none
  record Execute(String name, @Nullable Run arguments) implements PostgresCommand {}

  /// @param name null for `ALL`
  record Deallocate(@Nullable String name) implements PostgresCommand {}

  /// `DECLARE name CURSOR FOR query`
  ///
  /// @param hold whether the cursor outlives its transaction
  record Declare(String name, boolean hold, Run query) implements PostgresCommand {}

  /// A forward `FETCH` or `MOVE`.
  ///
  /// @param count [Long#MAX_VALUE] for `ALL`
  /// @param move whether the rows are skipped instead of returned
  record Fetch(String name, long count, boolean move) implements PostgresCommand {}

  /// @param name null for `ALL`
  record CloseCursor(@Nullable String name) implements PostgresCommand {}

  /// `COPY table (a, b) FROM STDIN`
  ///
  /// @param columns the listed columns; empty for all columns
  /// @param options the option values by lowercase name
  record CopyIn(String table, List<String> columns, Map<String, String> options)
      implements PostgresCommand {
    public CopyIn {
      columns = List.copyOf(columns);
      options = Map.copyOf(options);
    }
  }

  /// `COPY table TO STDOUT` and `COPY (query) TO STDOUT`
  ///
  /// @param options the option values by lowercase name
  record CopyOut(Run query, Map<String, String> options) implements PostgresCommand {
    public CopyOut {
      options = Map.copyOf(options);
    }
  }

  /// A statement that can safely be ignored, such as `VACUUM`, `UNLISTEN` or `COMMENT ON`.
  ///
  /// @param tag PostgreSQL's command tag
  /// @param remark explains why it has no effect; null if clients would not expect one
  record NoOp(String tag, @Nullable String remark) implements PostgresCommand {
    public NoOp(String tag) {
      this(tag, null);
    }
  }

  /// An unsupported statement. The message tells the user what to do instead.
  record Unsupported(String message, String sqlState) implements PostgresCommand {
    public Unsupported(String message) {
      this(message, UnsupportedSqlException.NOT_SUPPORTED);
    }
  }

  /// A result column.
  ///
  /// @param name the name that PostgreSQL would give it; null for an unexpanded `*`, which
  ///     represents any number of columns
  /// @param type the inferred type of an expression; SQLite reports the type of a plain column
  record Output(@Nullable String name, TypeHint type) {}

  /// The inferred type of a value.
  sealed interface TypeHint {
    TypeHint UNKNOWN = new Unknown();

    /// @param type the PostgreSQL type name in lowercase, such as `int4`, `text[]` or `timestamp
    ///     without time zone`
    record Named(String type) implements TypeHint {}

    /// The type of the column that the value is compared with or written to.
    record OfColumn(String table, String column) implements TypeHint {}

    /// An array, represented as JSON text such as `[1,null,3]`.
    record ArrayOf(TypeHint element) implements TypeHint {}

    /// The type that the client declares for a parameter.
    ///
    /// @param number the 1-based parameter number
    record OfParameter(int number) implements TypeHint {}

    record Unknown() implements TypeHint {}
  }

  /// Maps a position in the SQL for SQLite to a position in the client's text.
  @FunctionalInterface
  interface Offsets {
    /// @param offset a char offset in the SQL for SQLite
    /// @return the char offset in the client's text, or -1 if there is no corresponding position
    int original(int offset);
  }
}
