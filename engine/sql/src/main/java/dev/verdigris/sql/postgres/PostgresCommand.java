package dev.verdigris.sql.postgres;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One statement of a client of PostgreSQL, as whoever runs it has to see it.
public sealed interface PostgresCommand {
  /// What SQLite runs.
  ///
  /// @param tag the words of PostgreSQL's answer, without its count: `SELECT`, `INSERT`,
  ///     `CREATE TABLE`
  /// @param sql for SQLite, with `?7` for `$7`
  /// @param parameters what is known of each, by number from 1 on
  /// @param outputs of a query, or of `RETURNING`; empty if it gives no rows
  /// @param usesCatalogs whether it needs `pg_catalog`, `information_schema` or their functions
  /// @param offsets where pieces of `sql` stand in what the client wrote
  record Run(
      String tag,
      String sql,
      List<TypeHint> parameters,
      List<Output> outputs,
      boolean usesCatalogs,
      Offsets offsets)
      implements PostgresCommand {
    public Run {
      parameters = List.copyOf(parameters);
      outputs = List.copyOf(outputs);
    }
  }

  /// `BEGIN` and `START TRANSACTION`.
  ///
  /// @param readOnly null if it does not say
  /// @param isolation its level in small letters; null if it does not say
  record Begin(@Nullable Boolean readOnly, @Nullable String isolation) implements PostgresCommand {}

  /// @param chain whether the next transaction begins at once
  record Commit(boolean chain) implements PostgresCommand {}

  /// @param chain whether the next transaction begins at once
  record Rollback(boolean chain) implements PostgresCommand {}

  record Savepoint(String name) implements PostgresCommand {}

  record RollbackTo(String name) implements PostgresCommand {}

  record Release(String name) implements PostgresCommand {}

  /// @param name in small letters, `timezone` also for `SET TIME ZONE`
  /// @param value several with `, ` between them; null for `DEFAULT`
  /// @param local until the end of the transaction
  record Set(String name, @Nullable String value, boolean local) implements PostgresCommand {}

  /// `SET TRANSACTION` and `SET SESSION CHARACTERISTICS`.
  ///
  /// @param readOnly null if it does not say
  /// @param isolation its level in small letters; null if it does not say
  record SetTransaction(boolean session, @Nullable Boolean readOnly, @Nullable String isolation)
      implements PostgresCommand {}

  /// @param name in small letters; `all` for all
  record Show(String name) implements PostgresCommand {}

  /// @param name null for all
  record Reset(@Nullable String name) implements PostgresCommand {}

  /// `DISCARD ALL`, `PLANS`, `SEQUENCES` or `TEMP`.
  record Discard(String what) implements PostgresCommand {}

  /// @param types of its parameters as they are written; empty if it does not say
  record Prepare(String name, List<String> types, PostgresCommand statement)
      implements PostgresCommand {
    public Prepare {
      types = List.copyOf(types);
    }
  }

  /// `EXECUTE name (1, 'a')`
  ///
  /// @param arguments a query that gives them in one row; null if there are none
  record Execute(String name, @Nullable Run arguments) implements PostgresCommand {}

  /// @param name null for all
  record Deallocate(@Nullable String name) implements PostgresCommand {}

  /// `DECLARE name CURSOR FOR query`
  ///
  /// @param hold whether it outlives its transaction
  record Declare(String name, boolean hold, Run query) implements PostgresCommand {}

  /// `FETCH` and `MOVE`, forwards.
  ///
  /// @param count [Long#MAX_VALUE] for all
  /// @param move whether the rows are only passed over
  record Fetch(String name, long count, boolean move) implements PostgresCommand {}

  /// @param name null for all
  record CloseCursor(@Nullable String name) implements PostgresCommand {}

  /// `COPY table (a, b) FROM STDIN`
  ///
  /// @param insert the table with its columns, as `INSERT INTO` wants them
  /// @param columns as they are named; empty for all
  /// @param options names in small letters, with their values
  record CopyIn(String table, List<String> columns, String insert, Map<String, String> options)
      implements PostgresCommand {
    public CopyIn {
      columns = List.copyOf(columns);
      options = Map.copyOf(options);
    }
  }

  /// `COPY table TO STDOUT` and `COPY (query) TO STDOUT`
  ///
  /// @param options names in small letters, with their values
  record CopyOut(Run query, Map<String, String> options) implements PostgresCommand {
    public CopyOut {
      options = Map.copyOf(options);
    }
  }

  /// What has no meaning here and does no harm, as `LOCK TABLE`, `UNLISTEN` or `COMMENT ON`.
  ///
  /// @param tag as PostgreSQL answers it
  /// @param remark why it does nothing; null if nobody would expect more
  record Nothing(String tag, @Nullable String remark) implements PostgresCommand {
    Nothing(String tag) {
      this(tag, null);
    }
  }

  /// What is not supported, in a sentence that says what to write instead.
  record Unsupported(String message) implements PostgresCommand {}

  /// A column of a result.
  ///
  /// @param name as PostgreSQL names it; null for a `*`, which stands for any number of columns
  /// @param type of an expression; of a plain column SQLite knows it
  record Output(@Nullable String name, TypeHint type) {}

  /// What is known of the type of a value.
  sealed interface TypeHint {
    TypeHint UNKNOWN = new Unknown();

    /// @param type of PostgreSQL as it is written, in small letters: `int4`, `text[]`,
    ///     `timestamp without time zone`
    record Named(String type) implements TypeHint {}

    /// That of a column, which the value is compared with or written to.
    record Like(String table, String column) implements TypeHint {}

    /// An array, which travels as JSON text: `[1,null,3]`.
    record ArrayOf(TypeHint element) implements TypeHint {}

    /// That of a parameter, as the client announces it.
    ///
    /// @param number from 1 on
    record OfParameter(int number) implements TypeHint {}

    record Unknown() implements TypeHint {}
  }

  /// Where a place of SQLite's text stands in the client's.
  @FunctionalInterface
  interface Offsets {
    /// @param offset in chars of the text for SQLite
    /// @return in chars of what the client sent, or -1 if it has no such place
    int original(int offset);
  }
}
