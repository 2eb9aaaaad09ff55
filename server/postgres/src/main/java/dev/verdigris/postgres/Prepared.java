package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand;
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
  static final Prepared EMPTY = new Prepared(null, List.of(), List.of());

  Prepared {
    parameters = List.copyOf(parameters);
    columns = List.copyOf(columns);
  }

  Prepared(@Nullable PostgresCommand command, List<PgType> parameters, List<Column> columns) {
    this(command, parameters, columns, null);
  }
}
