package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that a client has sent and may run any number of times.
///
/// @param command null for an empty text
/// @param parameters their types, by number from 1 on
/// @param columns of its rows; empty if it gives none
record Prepared(@Nullable PostgresCommand command, List<PgType> parameters, List<Column> columns) {
  static final Prepared EMPTY = new Prepared(null, List.of(), List.of());

  Prepared {
    parameters = List.copyOf(parameters);
    columns = List.copyOf(columns);
  }
}
