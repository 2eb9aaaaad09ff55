package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Source;
import java.util.List;
import java.util.Objects;

/// A source in a `FROM`, and what joins it to those before it.
///
/// @param nullable whether rows stay that have no partner in it, with NULL in its columns
/// @param on what must be true of a partner
/// @param occurrences of tables whose rows it shows; none for a function
/// @param identity tells its rows apart, given the rows of the other sources
record Item(
    Source source,
    boolean nullable,
    List<Expression> on,
    List<Occurrence> occurrences,
    List<Expression> identity) {
  String alias() {
    return Objects.requireNonNull(source.alias()).text();
  }

  Item with(boolean changed) {
    return new Item(source, changed, on, occurrences, identity);
  }

  boolean isFunction() {
    return source instanceof Source.Function;
  }
}
