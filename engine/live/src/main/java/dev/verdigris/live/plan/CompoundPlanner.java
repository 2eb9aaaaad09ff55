package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Plans compound queries: `UNION`, `UNION ALL`, `INTERSECT` and `EXCEPT`.
///
/// If the result is a set, the presence of a row depends only on the occurrences of that row in the
/// arms. The result is therefore partitioned by row value, and each arm is filtered for one value.
/// A query that uses only `UNION ALL` is not a set, and its partitions are those of its arms.
final class CompoundPlanner {
  private final Select select;
  private final Qualified query;
  private final EqualityAnalysis equality;
  private final List<Select.Plain> cores = new ArrayList<>();
  private final PlanBuilder builder = new PlanBuilder();

  private CompoundPlanner(Qualified query) {
    this.select = query.select();
    this.query = query;
    this.equality = new EqualityAnalysis(query);
    add(select.core());
    select.arms().forEach(arm -> add(arm.core()));
  }

  private void add(Select.Core core) {
    if (!(core instanceof Select.Plain plain)) {
      throw new NotIncrementalException("the query uses VALUES");
    }
    cores.add(plain);
  }

  /// @throws NotIncrementalException if only the tables that the query reads can be determined
  static BoundPlan plan(Qualified query) {
    var planner = new CompoundPlanner(query);
    Plan plan = planner.unionAll();
    return new BoundPlan(plan != null ? plan : planner.plan(), List.of());
  }

  /// Plans a query that uses only `UNION ALL`. The rows of each arm are independent, and their
  /// identity starts with the index of the arm. Returns null if this approach does not apply.
  private @Nullable Plan unionAll() {
    if (select.limit() != null
        || select.arms().stream().anyMatch(arm -> arm.operator() != Select.SetOperator.UNION_ALL)) {
      return null;
    }
    List<List<Expression>> identities =
        cores.stream()
            .map(core ->
                core.distinct()
                    ? CorePlanner.cells(core)
                    : CorePlanner.identity(
                        new Select(core), QueryBlock.of(core, query.tables()).getFirst()))
            .toList();
    int width = 1 + identities.stream().mapToInt(List::size).max().orElse(0);
    var builder = new PlanBuilder();
    var planners = new ArrayList<CorePlanner>();
    for (int i = 0; i < cores.size(); i++) {
      var identity = new ArrayList<Expression>(List.of(Expression.Literal.integer(i)));
      identity.addAll(identities.get(i));
      identity.addAll(Collections.nCopies(width - identity.size(), Expression.Literal.NULL));
      planners.add(CorePlanner.ofArm(query, cores.get(i), identity, builder));
    }
    if (planners.stream().anyMatch(planner -> planner.fullEvaluationReason() != null)) {
      return null;
    }
    planners.forEach(CorePlanner::addPartitions);
    Select all =
        planners
            .getFirst()
            .result()
            .withArms(
                planners.stream()
                    .skip(1)
                    .map(planner ->
                        new Select.Arm(
                            Select.SetOperator.UNION_ALL, planner.result().core(), Span.SYNTHETIC))
                    .toList())
            .withOrderBy(CorePlanner.shifted(select.orderBy(), width));
    return new Plan.Keyed(
        builder.tableProbes(), builder.partitions(), new RowQuery(all.sql(), width), 0);
  }

  private Plan plan() {
    var anchors = new ArrayList<List<Anchor>>();
    var unbounded = new ArrayList<TableDependency>();
    for (Select.Plain core : cores) {
      var ofCore = new ArrayList<Anchor>();
      for (QueryBlock block : QueryBlock.of(core, query.tables())) {
        List<TableDependency> dependencies =
            DependencyAnalyzer.of(block, CorePlanner.computed(core, List.of()), List.of(), query);
        ofCore.addAll(Anchor.add(builder, block, dependencies));
        dependencies.stream().filter(TableDependency::isUnbounded).forEach(unbounded::add);
      }
      anchors.add(ofCore);
    }
    String reason = reason();
    if (reason == null && !unbounded.isEmpty()) {
      reason = TableDependency.UNBOUNDED_REASON;
    }
    var all = new RowQuery(select.sql(), 0);
    if (reason != null) {
      int partition = builder.addPartition(0);
      anchors.forEach(
          some -> some.forEach(one -> one.mapTo(builder, partition, List.of(), equality)));
      unbounded.forEach(dependency -> dependency.addTo(builder, partition));
      builder.setRows(partition, all);
      return new Plan.Full(builder.tableProbes(), builder.partitions(), all, 0, reason);
    }
    int partition = builder.addPartition(cores.getFirst().columns().size());
    for (int i = 0; i < cores.size(); i++) {
      List<Expression> cells = CorePlanner.cells(cores.get(i));
      anchors.get(i).forEach(anchor -> anchor.mapTo(builder, partition, cells, equality));
    }
    builder.setRows(
        partition, new RowQuery(InSubqueryRewriter.of(restrictToOneRow(), equality).sql(), 0));
    return new Plan.Keyed(builder.tableProbes(), builder.partitions(), all, 0);
  }

  private @Nullable String reason() {
    if (select.limit() != null) {
      return "with LIMIT, inserting or deleting a row moves other rows into or out of the result";
    }
    if (select.arms().getLast().operator() == Select.SetOperator.UNION_ALL) {
      return "UNION ALL may return duplicate rows";
    }
    for (Select.Plain core : cores) {
      if (!core.groupBy().isEmpty()
          || core.having() != null
          || core.columns().stream()
              .anyMatch(column ->
                  Aggregates.containsAggregate(column) || Aggregates.containsWindow(column))) {
        return "an arm of the compound query uses an aggregate or window function";
      }
    }
    for (int i = 0; i < cores.getFirst().columns().size(); i++) {
      if (!equality.areExact(column(i))) {
        return "values of column "
            + (i + 1)
            + " may compare equal without being identical, so the returned value depends on row"
            + " order";
      }
    }
    return null;
  }

  /// Returns the query restricted to the single row `?1`, `?2`, ...
  private Select restrictToOneRow() {
    return new Select(restrictToOneRow(cores.getFirst()))
        .withArms(
            select.arms().stream()
                .map(arm ->
                    new Select.Arm(
                        arm.operator(),
                        restrictToOneRow((Select.Plain) arm.core()),
                        Span.SYNTHETIC))
                .toList());
  }

  /// Restricts one arm. The value may come from any arm, so if the arms' columns have different
  /// affinities, a unary plus disables type conversion in the comparison.
  private Select.Plain restrictToOneRow(Select.Plain core) {
    var cells = new ArrayList<>(CorePlanner.cells(core));
    for (int i = 0; i < cells.size(); i++) {
      if (equality.commonAffinity(column(i)) == null) {
        cells.set(i, new Expression.Unary(Expression.UnaryOperator.PLUS, cells.get(i)));
      }
    }
    return core.andWhere(Objects.requireNonNull(Terms.all(Terms.sameAsParameters(cells, 1))));
  }

  /// Returns the expression of one result column in each arm.
  private List<Expression> column(int column) {
    return cores.stream().map(core -> CorePlanner.cells(core).get(column)).toList();
  }
}
