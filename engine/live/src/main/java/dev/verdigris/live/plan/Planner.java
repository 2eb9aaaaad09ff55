package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Sql;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides how the changes of a query are found. `docs/live-queries.md` argues why its plans miss
/// nothing.
public final class Planner {
  private Planner() {}

  /// @param sql one `SELECT` without parameters, which SQLite can compile
  /// @param catalog all tables that the query reads; a change in others is not looked at
  /// @throws dev.verdigris.sql.MalformedSql if it cannot be read
  /// @throws QueryRefused if its result changes by itself
  public static Planned plan(String sql, Catalog catalog, Scans scans) {
    Select select = Sql.parseSelect(sql);
    DeterminismCheck.check(select);
    try {
      Qualified qualified = Qualifier.qualify(select, catalog);
      Planned planned =
          select.arms().isEmpty() ? CorePlanner.plan(qualified) : CompoundPlanner.plan(qualified);
      String scanned = scanned(planned.plan(), scans);
      return scanned == null
          ? planned
          : new Planned(unasked(planned.plan(), qualified, scanned, catalog), List.of());
    } catch (NotIncrementalException why) {
      return new Planned(whole(new Rows(sql, 0), catalog, why.reason()), List.of());
    }
  }

  /// The alias of a table that questions of the plan would read as a whole, each time they are
  /// asked; null if there is none.
  private static @Nullable String scanned(Plan plan, Scans scans) {
    Stream<Probe> probes =
        Stream.concat(
            plan.touched().values().stream().flatMap(List::stream),
            plan.parts().stream().flatMap(part -> part.onward().stream()));
    Stream<String> questions =
        probes.<String>mapMulti(
            (probe, into) -> {
              if (probe instanceof Probe.Ask(String question, _)) {
                into.accept(question);
              }
            });
    Stream<String> rows =
        plan instanceof Plan.Whole
            ? Stream.of()
            : plan.parts().stream()
                .map(ResultPartition::rows)
                .filter(Objects::nonNull)
                .map(Rows::sql);
    return Stream.concat(questions, rows)
        .map(scans::scanned)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// The query run again without asking first, as the answers would cost as much.
  private static Plan unasked(Plan plan, Qualified query, String scanned, Catalog catalog) {
    Catalog.Table table = query.tables().get(scanned);
    String reason =
        plan instanceof Plan.Whole whole
            ? whole.reason()
            : "no index leads to the rows of "
                + (table == null ? "a subquery" : table.name())
                + " that a change concerns";
    Rows all =
        query.select().arms().isEmpty()
            ? CorePlanner.all(query)
            : new Rows(query.select().sql(), 0);
    return whole(all, catalog, reason);
  }

  /// Any change of its tables concerns all of it.
  private static Plan whole(Rows all, Catalog catalog, String reason) {
    var draft = new PlanDraft();
    int part = draft.addPart(0);
    draft.setRows(part, all);
    catalog.names().forEach(table -> draft.addTouched(table, new Probe.Always(part)));
    return new Plan.Whole(draft.touched(), draft.parts(), all, 0, reason);
  }
}
