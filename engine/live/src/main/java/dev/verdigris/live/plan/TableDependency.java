package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Select;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a row of a table can change in a [Frame], for one use of the table.
///
/// @param key what the rows of the frame that are concerned have in common, as expressions on the
///     frame; empty if any row may be concerned
/// @param question returns the values of `key`, or any row if `key` is empty and something is
///     concerned at all. Takes the primary key as parameters. Null if that is `key` itself
/// @param routed as `question`, with the routes in front of the key; null if it does not know them
record TableDependency(
    Catalog.Table table, List<Expression> key, @Nullable Select question, @Nullable Select routed) {
  /// A row of a table that the rows of the frame are known by.
  static TableDependency ofItself(Occurrence occurrence) {
    return new TableDependency(occurrence.table(), occurrence.key(), null, null);
  }

  /// Why a query with such a table is run again as a whole.
  static final String CONCERNS_ALL =
      "a row behind an outer join or in a subquery may concern any row of the result";

  boolean concernsAll() {
    return key.isEmpty();
  }

  /// Leads to the part that is the whole result.
  void addTo(PlanDraft draft, int whole) {
    draft.addTouched(
        table.name(),
        question == null ? new Probe.Always(whole) : new Probe.Ask(question.sql(), whole));
  }
}
