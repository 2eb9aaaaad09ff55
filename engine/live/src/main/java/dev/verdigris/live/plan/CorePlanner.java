package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans a query that is one `SELECT`.
final class CorePlanner {
  private final Select select;
  private final Select.Plain core;
  private final EqualityAnalysis forms;
  private final List<Frame> frames;
  private final RoutingPredicates routes;
  private final List<Expression> identity;
  private final List<List<TableDependency>> touches;
  private final PlanDraft draft;

  private CorePlanner(
      Qualified query,
      Select select,
      List<Frame> frames,
      RoutingPredicates routes,
      List<Expression> identity,
      PlanDraft draft) {
    this.select = select;
    this.core = (Select.Plain) select.core();
    this.forms = new EqualityAnalysis(query);
    this.frames = frames;
    this.routes = routes;
    this.identity = identity;
    this.draft = draft;
    this.touches =
        frames.stream()
            .map(
                frame ->
                    DependencyAnalyzer.of(
                        frame, computed(core, select.orderBy()), routes.columns(), query))
            .toList();
  }

  /// @throws NotIncrementalException if nothing can be said but which tables it reads
  static Planned plan(Qualified query) {
    Select.Limit limit = query.select().limit();
    Select select = query.select();
    if (!(select.core() instanceof Select.Plain core)) {
      throw new NotIncrementalException("it has VALUES");
    }
    if (limit != null && Terms.hasSubquery(limit)) {
      throw new NotIncrementalException("its LIMIT is a query");
    }
    List<Frame> frames = Frame.of(core, query.tables());
    List<Expression> identity = identity(select, frames.getFirst());
    if (frames.size() == 1) {
      RoutingPredicates routes =
          RoutingPredicates.of(frames.getFirst(), new EqualityAnalysis(query));
      var routed =
          new CorePlanner(
              query, select, List.of(routes.frame()), routes, identity, new PlanDraft());
      if (!routed.isOpen()) {
        return new Planned(routed.plan(), routes.values());
      }
    }
    var planner =
        new CorePlanner(
            query,
            select,
            frames,
            RoutingPredicates.none(frames.getFirst()),
            identity,
            new PlanDraft());
    return new Planned(planner.plan(), List.of());
  }

  /// The whole result, whatever finds its changes.
  static Rows all(Qualified query) {
    List<Frame> frames = Frame.of((Select.Plain) query.select().core(), query.tables());
    return new CorePlanner(
            query,
            query.select(),
            frames,
            RoutingPredicates.none(frames.getFirst()),
            identity(query.select(), frames.getFirst()),
            new PlanDraft())
        .all();
  }

  /// For a query that is a part of another one.
  ///
  /// @param identity tells its rows apart from those of the others too
  static CorePlanner ofArm(
      Qualified query, Select.Plain core, List<Expression> identity, PlanDraft draft) {
    List<Frame> frames = Frame.of(core, query.tables());
    return new CorePlanner(
        query,
        new Select(core),
        frames,
        RoutingPredicates.none(frames.getFirst()),
        identity,
        draft);
  }

  /// What a row keeps while it is updated; empty if that is all of it.
  static List<Expression> identity(Select select, Frame frame) {
    var core = (Select.Plain) select.core();
    if (core.distinct()) {
      return List.of();
    }
    if (!core.groupBy().isEmpty()) {
      return core.groupBy();
    }
    boolean single = computed(core, select.orderBy()).stream().anyMatch(Aggregates::in);
    return single ? List.of(Expression.Literal.integer(0)) : frame.identity();
  }

  /// What is computed from the rows of a frame, besides its conditions.
  static List<Node> computed(Select.Plain core, List<OrderTerm> orderBy) {
    var computed = new ArrayList<Node>(core.columns());
    computed.addAll(core.groupBy());
    if (core.having() != null) {
      computed.add(core.having());
    }
    computed.addAll(orderBy);
    return computed;
  }

  /// Whether some row of a table can concern all of the result.
  private boolean isOpen() {
    return touches.stream().flatMap(List::stream).anyMatch(TableDependency::concernsAll);
  }

  private Plan plan() {
    String reason = reason();
    if (reason != null) {
      return whole(reason);
    }
    addParts();
    return new Plan.Keyed(draft.touched(), draft.parts(), all(), routes.columns().size());
  }

  /// To be called only if there is no [#reason] against it.
  void addParts() {
    List<Anchor> anchors = anchors();
    if (core.distinct() || !core.groupBy().isEmpty()) {
      groups(anchors);
    } else {
      anchors.forEach(this::rows);
    }
  }

  private List<Anchor> anchors() {
    var anchors = new ArrayList<Anchor>();
    for (int i = 0; i < frames.size(); i++) {
      anchors.addAll(Anchor.add(draft, frames.get(i), touches.get(i)));
    }
    return anchors;
  }

  /// Why the result cannot be taken in parts; null if it can.
  @Nullable String reason() {
    List<Node> computed = computed(core, select.orderBy());
    if (select.limit() != null) {
      return "LIMIT: a row that comes or goes moves others in or out";
    }
    if (computed.stream().anyMatch(Aggregates::windowIn)) {
      return "a window function sees other rows than its own";
    }
    if (core.groupBy().isEmpty() && computed.stream().anyMatch(Aggregates::in)) {
      return "all rows make one value";
    }
    if (core.distinct() && !core.groupBy().isEmpty()) {
      return "DISTINCT of groups";
    }
    List<Expression> keys = core.distinct() ? cells() : core.groupBy();
    for (Expression key : keys) {
      if (!forms.isExact(key)) {
        return "values of "
            + Terms.asWritten(key)
            + " may be equal and yet differ, and "
            + "which one stands for its group depends on the order of rows";
      }
    }
    boolean steady =
        core.groupBy().isEmpty()
            || core.columns().stream().allMatch(column -> isOfGroup(column, true))
                && (core.having() == null || isOfGroup(core.having(), true));
    if (!steady) {
      return "a value of a group depends on the order of its rows";
    }
    return isOpen() ? TableDependency.CONCERNS_ALL : null;
  }

  /// Whether a group has one value for it, whatever the order of its rows.
  ///
  /// @param own whether aggregates in it are of this query, not of a subquery
  private boolean isOfGroup(Node node, boolean own) {
    if (node instanceof Expression expression && core.groupBy().contains(expression)) {
      return true;
    }
    return switch (node) {
      case Expression.Call call when own && Aggregates.isAggregate(call) ->
          Aggregates.isSteady(call, forms);
      case Expression.Column column ->
          column.table() == null || frames.getFirst().find(column.table().text()) == null;
      default ->
          node.children().stream()
              .allMatch(child -> isOfGroup(child, own && !(node instanceof Select)));
    };
  }

  /// One part for each key of tables, with the rows of the result that come from them.
  private void rows(Anchor anchor) {
    int part = anchor.part();
    int first = routes.columns().size() + 1;
    if (first == 1) {
      anchor.addProbes(draft, forms);
    } else {
      part = draft.addPart(first - 1 + anchor.key().size());
      anchor.leadToRouted(draft, part, routes.columns(), forms);
    }
    List<Expression> conditions = conditions();
    conditions.addAll(Terms.equalToParameters(anchor.key(), first));
    Select.Plain rows = anchor.frame().select(columns(), conditions);
    draft.setRows(part, new Rows(Correlated.of(new Select(rows), forms).sql(), identity.size()));
  }

  /// One part for each group, or for each different row.
  private void groups(List<Anchor> anchors) {
    List<Expression> key = core.distinct() ? cells() : core.groupBy();
    var values = new ArrayList<>(routes.columns());
    values.addAll(key);
    int part = draft.addPart(values.size());
    anchors.forEach(anchor -> anchor.leadTo(draft, part, values, forms));
    List<Expression> conditions = conditions();
    conditions.addAll(Terms.sameAsParameters(key, routes.columns().size() + 1));
    draft.setRows(part, new Rows(Correlated.of(result(conditions), forms).sql(), identity.size()));
  }

  private Plan whole(String reason) {
    List<Anchor> anchors = anchors();
    int part = draft.addPart(routes.columns().size());
    anchors.forEach(anchor -> anchor.leadTo(draft, part, routes.columns(), forms));
    touches.stream()
        .flatMap(List::stream)
        .filter(TableDependency::concernsAll)
        .forEach(touch -> touch.addTo(draft, part));
    Rows all = all();
    draft.setRows(part, all);
    return new Plan.Whole(draft.touched(), draft.parts(), all, routes.columns().size(), reason);
  }

  private Rows all() {
    return new Rows(
        result()
            .withOrderBy(shifted(select.orderBy(), identity.size()))
            .withLimit(select.limit())
            .sql(),
        identity.size());
  }

  /// All rows, in no order.
  Select result() {
    return result(conditions());
  }

  private Select result(List<Expression> conditions) {
    Select.Plain plain =
        core.withColumns(columns()).withFrom(Frame.from(frames)).withWhere(Terms.all(conditions));
    return new Select(plain);
  }

  /// What is true of every row, with the routes as parameters.
  private List<Expression> conditions() {
    var conditions = new ArrayList<>(frames.getFirst().where());
    conditions.addAll(Terms.equalToParameters(routes.columns(), 1));
    return conditions;
  }

  private List<ResultColumn> columns() {
    var columns = new ArrayList<>(Terms.columns(identity));
    columns.addAll(core.columns());
    return columns;
  }

  private List<Expression> cells() {
    return cells(core);
  }

  static List<Expression> cells(Select.Plain core) {
    return core.columns().stream()
        .map(column -> ((ResultColumn.Single) column).expression())
        .toList();
  }

  /// Terms that are numbers of columns, when more columns stand in front.
  static List<OrderTerm> shifted(List<OrderTerm> terms, int by) {
    return terms.stream()
        .map(
            term ->
                new OrderTerm(
                    shifted(term.expression(), by), term.descending(), term.nulls(), term.span()))
        .toList();
  }

  private static Expression shifted(Expression term, int by) {
    if (term instanceof Expression.Collate(var operand, var collation, var span)) {
      return new Expression.Collate(shifted(operand, by), collation, span);
    }
    int ordinal = Qualifier.ordinal(term);
    return ordinal == 0 ? term : Expression.Literal.integer(ordinal + by);
  }
}
