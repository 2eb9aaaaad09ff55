package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `SELECT` or `VALUES` whose values are translated but not yet converted to the result types.
final class QueryCore {
  final List<String> names = new ArrayList<>();
  final List<List<Expression>> rows = new ArrayList<>();
  final List<Expression> groupKeys = new ArrayList<>();
  final List<Expression> distinctOn = new ArrayList<>();
  List<ResultColumn> written = List.of();

  /// The other clauses; null for `VALUES`.
  Select.@Nullable Plain clauses;

  /// Set while the select list is translated.
  @Nullable SetReturningFunctions sets;

  /// Set if a `*` stands for unknown columns, so that SQLite must expand it.
  @Nullable List<ResultColumn> unexpanded;

  final List<Output> unexpandedOutputs = new ArrayList<>();
  boolean isAggregated;
  boolean returnsSets;

  List<Expression> values() {
    return rows.getFirst();
  }

  boolean hasVolatileValue() {
    return written.stream().anyMatch(TypedCalls::isVolatile);
  }
}
