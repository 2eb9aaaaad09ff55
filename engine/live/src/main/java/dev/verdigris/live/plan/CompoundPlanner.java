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

/// Plans queries joined by `UNION` and its like.
///
/// Where the result is a set, whether a value is in it depends only on where that value occurs: the
/// parts are the values, and each query is asked for one of them. `UNION ALL` alone makes no set:
/// its parts are those of its queries.
final class CompoundPlanner {
  private final Select select;
  private final Qualified query;
  private final EqualityAnalysis forms;
  private final List<Select.Plain> cores = new ArrayList<>();
  private final PlanDraft draft = new PlanDraft();

  private CompoundPlanner(Qualified query) {
    this.select = query.select();
    this.query = query;
    this.forms = new EqualityAnalysis(query);
    add(select.core());
    select.arms().forEach(arm -> add(arm.core()));
  }

  private void add(Select.Core core) {
    if (!(core instanceof Select.Plain plain)) {
      throw new NotIncrementalException("it has VALUES");
    }
    cores.add(plain);
  }

  /// @throws NotIncrementalException if nothing can be said but which tables it reads
  static Planned plan(Qualified query) {
    var planner = new CompoundPlanner(query);
    Plan plan = planner.unionAll();
    return new Planned(plan != null ? plan : planner.plan(), List.of());
  }

  /// If nothing but `UNION ALL` joins them, the rows of each query stay what they are, and their
  /// identity begins with the number of the query. Null if that does not do.
  private @Nullable Plan unionAll() {
    if (select.limit() != null
        || select.arms().stream()
            .anyMatch(arm -> arm.combination() != Select.Combination.UNION_ALL)) {
      return null;
    }
    List<List<Expression>> identities =
        cores.stream()
            .map(
                core ->
                    core.distinct()
                        ? CorePlanner.cells(core)
                        : CorePlanner.identity(
                            new Select(core), Frame.of(core, query.tables()).getFirst()))
            .toList();
    int width = 1 + identities.stream().mapToInt(List::size).max().orElse(0);
    var draft = new PlanDraft();
    var planners = new ArrayList<CorePlanner>();
    for (int i = 0; i < cores.size(); i++) {
      var identity = new ArrayList<Expression>(List.of(Expression.Literal.integer(i)));
      identity.addAll(identities.get(i));
      identity.addAll(Collections.nCopies(width - identity.size(), Expression.Literal.NULL));
      planners.add(CorePlanner.ofArm(query, cores.get(i), identity, draft));
    }
    if (planners.stream().anyMatch(planner -> planner.reason() != null)) {
      return null;
    }
    planners.forEach(CorePlanner::addParts);
    Select all =
        planners
            .getFirst()
            .result()
            .withArms(
                planners.stream()
                    .skip(1)
                    .map(
                        planner ->
                            new Select.Arm(
                                Select.Combination.UNION_ALL, planner.result().core(), Span.MADE))
                    .toList())
            .withOrderBy(CorePlanner.shifted(select.orderBy(), width));
    return new Plan.Keyed(draft.touched(), draft.parts(), new Rows(all.sql(), width), 0);
  }

  private Plan plan() {
    var anchors = new ArrayList<List<Anchor>>();
    var open = new ArrayList<TableDependency>();
    for (Select.Plain core : cores) {
      var ofCore = new ArrayList<Anchor>();
      for (Frame frame : Frame.of(core, query.tables())) {
        List<TableDependency> touches =
            DependencyAnalyzer.of(frame, CorePlanner.computed(core, List.of()), List.of(), query);
        ofCore.addAll(Anchor.add(draft, frame, touches));
        touches.stream().filter(TableDependency::concernsAll).forEach(open::add);
      }
      anchors.add(ofCore);
    }
    String reason = reason();
    if (reason == null && !open.isEmpty()) {
      reason = TableDependency.CONCERNS_ALL;
    }
    var all = new Rows(select.sql(), 0);
    if (reason != null) {
      int part = draft.addPart(0);
      anchors.forEach(some -> some.forEach(one -> one.leadTo(draft, part, List.of(), forms)));
      open.forEach(touch -> touch.addTo(draft, part));
      draft.setRows(part, all);
      return new Plan.Whole(draft.touched(), draft.parts(), all, 0, reason);
    }
    int part = draft.addPart(cores.getFirst().columns().size());
    for (int i = 0; i < cores.size(); i++) {
      List<Expression> cells = CorePlanner.cells(cores.get(i));
      anchors.get(i).forEach(anchor -> anchor.leadTo(draft, part, cells, forms));
    }
    draft.setRows(part, new Rows(Correlated.of(ofOneValue(), forms).sql(), 0));
    return new Plan.Keyed(draft.touched(), draft.parts(), all, 0);
  }

  private @Nullable String reason() {
    if (select.limit() != null) {
      return "LIMIT: a row that comes or goes moves others in or out";
    }
    if (select.arms().getLast().combination() == Select.Combination.UNION_ALL) {
      return "UNION ALL may give a row more than once";
    }
    for (Select.Plain core : cores) {
      if (!core.groupBy().isEmpty()
          || core.having() != null
          || core.columns().stream()
              .anyMatch(column -> Aggregates.in(column) || Aggregates.windowIn(column))) {
        return "one of its queries makes values of many rows";
      }
    }
    for (int i = 0; i < cores.getFirst().columns().size(); i++) {
      if (!forms.areExact(column(i))) {
        return "values of column "
            + (i + 1)
            + " may be equal and yet differ, and which "
            + "one is given depends on the order of rows";
      }
    }
    return null;
  }

  /// The query, of which only the row `?1`, `?2`, ... is left if it is there.
  private Select ofOneValue() {
    return new Select(ofOneValue(cores.getFirst()))
        .withArms(
            select.arms().stream()
                .map(
                    arm ->
                        new Select.Arm(
                            arm.combination(), ofOneValue((Select.Plain) arm.core()), Span.MADE))
                .toList());
  }

  /// Values come from all of the queries. Where their columns convert what they are compared with
  /// in different ways, a plus keeps them from it.
  private Select.Plain ofOneValue(Select.Plain core) {
    var cells = new ArrayList<>(CorePlanner.cells(core));
    for (int i = 0; i < cells.size(); i++) {
      if (forms.common(column(i)) == null) {
        cells.set(i, new Expression.Unary(Expression.UnaryOperator.PLUS, cells.get(i)));
      }
    }
    return core.andWhere(Objects.requireNonNull(Terms.all(Terms.sameAsParameters(cells, 1))));
  }

  /// A column of the result, as each of the queries computes it.
  private List<Expression> column(int column) {
    return cores.stream().map(core -> CorePlanner.cells(core).get(column)).toList();
  }
}
