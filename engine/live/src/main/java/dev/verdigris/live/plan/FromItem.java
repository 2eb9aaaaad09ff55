package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Source;
import java.util.List;
import java.util.Objects;

/// A source in a `FROM` clause, and how it is joined to the preceding sources.
///
/// @param nullable whether rows without a match in this source are kept, with NULL in its columns
/// @param on the join conditions
/// @param occurrences the tables whose rows this source exposes; empty for a table function
/// @param identity the expressions that identify its rows, given the rows of the other sources
record FromItem(
    Source source,
    boolean nullable,
    List<Expression> on,
    List<TableOccurrence> occurrences,
    List<Expression> identity) {
  String alias() {
    return Objects.requireNonNull(source.alias()).text();
  }

  FromItem withNullable(boolean isNullable) {
    return new FromItem(source, isNullable, on, occurrences, identity);
  }

  boolean isFunction() {
    return source instanceof Source.Function;
  }
}
