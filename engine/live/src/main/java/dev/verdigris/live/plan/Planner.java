package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.parser.Sql;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides how the changes of a query are computed. `docs/internals/incremental-queries.md`
/// explains why its plans miss no change.
public final class Planner {
  private Planner() {}

  /// @param sql a single `SELECT` without parameters that SQLite can compile
  /// @param catalog all tables that the query reads; changes to other tables are ignored
  /// @throws MalformedSqlException if the query cannot be parsed
  /// @throws NonDeterministicQueryException if its result can change without a write
  public static BoundPlan plan(String sql, Catalog catalog, FullScanDetector scanDetector) {
    Select select = Sql.parseSelect(sql);
    DeterminismCheck.check(select);
    try {
      OrderPlanner.Ordered ordered = OrderPlanner.plan(Qualifier.qualify(select, catalog));
      Qualified qualified = ordered.query();
      BoundPlan planned =
          select.arms().isEmpty() ? CorePlanner.plan(qualified) : CompoundPlanner.plan(qualified);
      String scanned = findFullScan(planned.plan(), scanDetector);
      Plan plan =
          scanned == null
              ? planned.plan()
              : fullPlanWithoutProbes(planned.plan(), qualified, scanned, catalog);
      return new BoundPlan(
          withOrder(plan, ordered.order()), scanned == null ? planned.routingValues() : List.of());
    } catch (NotIncrementalException failure) {
      RowOrder order = select.orderBy().isEmpty() ? new RowOrder.None() : new RowOrder.ByPosition();
      return new BoundPlan(
          fullPlan(new RowQuery(sql, 0, order), catalog, failure.reason()), List.of());
    }
  }

  /// Returns whether a query has an `ORDER BY` for its result; false if it cannot be parsed.
  public static boolean isOrdered(String sql) {
    try {
      return !Sql.parseSelect(sql).orderBy().isEmpty();
    } catch (MalformedSqlException _) {
      return false;
    }
  }

  private static Plan withOrder(Plan plan, RowOrder order) {
    List<ResultPartition> partitions =
        plan.partitions().stream()
            .map(one ->
                one.rows() == null
                    ? one
                    : new ResultPartition(
                        one.keyColumns(), one.onward(), one.rows().withOrder(order)))
            .toList();
    RowQuery all = plan.all().withOrder(order);
    return switch (plan) {
      case Plan.Keyed _ ->
          new Plan.Keyed(plan.tableProbes(), partitions, all, plan.routingValueCount());
      case Plan.Full full ->
          new Plan.Full(
              plan.tableProbes(), partitions, all, plan.routingValueCount(), full.reason());
    };
  }

  /// Returns the alias of a table that one of the plan's lookups would scan in full on every run,
  /// or null if there is none.
  private static @Nullable String findFullScan(Plan plan, FullScanDetector scanDetector) {
    Stream<Probe> probes =
        Stream.concat(
            plan.tableProbes().values().stream().flatMap(List::stream),
            plan.partitions().stream().flatMap(partition -> partition.onward().stream()));
    Stream<String> lookups =
        probes.<String>mapMulti((probe, into) -> {
          if (probe instanceof Probe.Lookup(String lookup, _, _)) {
            into.accept(lookup);
          }
        });
    Stream<String> rows =
        plan instanceof Plan.Full
            ? Stream.of()
            : plan.partitions().stream()
                .map(ResultPartition::rows)
                .filter(Objects::nonNull)
                .map(RowQuery::sql);
    return Stream.concat(lookups, rows)
        .map(scanDetector::scannedTable)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// Returns a plan that re-evaluates the query without probing first, because the probes would
  /// cost as much as the query.
  private static Plan fullPlanWithoutProbes(
      Plan plan, Qualified query, String scanned, Catalog catalog) {
    Catalog.Table table = query.tables().get(scanned);
    String reason =
        plan instanceof Plan.Full full
            ? full.reason()
            : "there is no index to find the rows of "
                + (table == null ? "a subquery" : table.name())
                + " that a change affects";
    RowQuery all =
        query.select().arms().isEmpty()
            ? CorePlanner.all(query)
            : new RowQuery(query.select().sql(), 0);
    return fullPlan(all, catalog, reason);
  }

  /// Returns a plan in which any change to the query's tables triggers a full re-evaluation.
  private static Plan fullPlan(RowQuery all, Catalog catalog, String reason) {
    var builder = new PlanBuilder();
    int partition = builder.addPartition(0);
    builder.setRows(partition, all);
    catalog.names().forEach(table -> builder.addTableProbe(table, new Probe.Always(partition)));
    return new Plan.Full(builder.tableProbes(), builder.partitions(), all, 0, reason);
  }
}
