package dev.verdigris.postgres.session;

import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.types.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A prepared statement, which the client may execute any number of times.
///
/// @param command null for an empty query string
/// @param parameters the parameter types, starting with `$1`
/// @param columns the result columns; empty if the statement returns no rows
/// @param source null if the statement is never translated again
record Prepared(
    @Nullable PostgresCommand command,
    List<PgType> parameters,
    List<Column> columns,
    @Nullable StatementSource source) {
  private static final int OVERHEAD_BYTES = 512;
  private static final int COLUMN_BYTES = 96;

  static final Prepared EMPTY = new Prepared(null, List.of(), List.of());

  Prepared {
    parameters = List.copyOf(parameters);
    columns = List.copyOf(columns);
  }

  Prepared(@Nullable PostgresCommand command, List<PgType> parameters, List<Column> columns) {
    this(command, parameters, columns, null);
  }

  /// Estimates the heap that the statement's text, its translation and its description take.
  long retainedBytes() {
    return OVERHEAD_BYTES
        + (source == null ? 0L : source.text().length())
        + (command instanceof PostgresCommand.Run run ? run.sql().length() : 0)
        + (long) COLUMN_BYTES * columns.size();
  }
}
