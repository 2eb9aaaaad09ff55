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

/// Plans a query that consists of a single `SELECT`.
final class CorePlanner {
  private final Select select;
  private final Select.Plain core;
  private final EqualityAnalysis equality;
  private final List<QueryBlock> blocks;
  private final RoutingPredicates routing;
  private final List<Expression> identity;
  private final List<List<TableDependency>> dependencies;
  private final PlanBuilder builder;

  private CorePlanner(
      Qualified query,
      Select select,
      List<QueryBlock> blocks,
      RoutingPredicates routing,
      List<Expression> identity,
      PlanBuilder builder) {
    this.select = select;
    this.core = (Select.Plain) select.core();
    this.equality = new EqualityAnalysis(query);
    this.blocks = blocks;
    this.routing = routing;
    this.identity = identity;
    this.builder = builder;
    this.dependencies =
        blocks.stream()
            .map(block ->
                DependencyAnalyzer.of(
                    block, computed(core, select.orderBy()), routing.columns(), query))
            .toList();
  }

  /// @throws NotIncrementalException if only the tables that the query reads can be determined
  static BoundPlan plan(Qualified query) {
    Select.Limit limit = query.select().limit();
    Select select = query.select();
    if (!(select.core() instanceof Select.Plain core)) {
      throw new NotIncrementalException("the query uses VALUES");
    }
    if (limit != null && Terms.hasSubquery(limit)) {
      throw new NotIncrementalException("the LIMIT contains a subquery");
    }
    List<QueryBlock> blocks = QueryBlock.of(core, query.tables());
    List<Expression> identity = identity(select, blocks.getFirst());
    if (blocks.size() == 1) {
      RoutingPredicates routing =
          RoutingPredicates.of(blocks.getFirst(), new EqualityAnalysis(query));
      var routed =
          new CorePlanner(
              query, select, List.of(routing.block()), routing, identity, new PlanBuilder());
      if (!routed.hasUnboundedDependency()) {
        return new BoundPlan(routed.plan(), routing.values());
      }
    }
    var planner =
        new CorePlanner(
            query,
            select,
            blocks,
            RoutingPredicates.none(blocks.getFirst()),
            identity,
            new PlanBuilder());
    return new BoundPlan(planner.plan(), List.of());
  }

  /// Returns the query for the full result, independent of how changes are computed.
  static RowQuery all(Qualified query) {
    List<QueryBlock> blocks = QueryBlock.of((Select.Plain) query.select().core(), query.tables());
    return new CorePlanner(
            query,
            query.select(),
            blocks,
            RoutingPredicates.none(blocks.getFirst()),
            identity(query.select(), blocks.getFirst()),
            new PlanBuilder())
        .all();
  }

  /// Creates a planner for one arm of a compound query.
  ///
  /// @param identity identifies the arm's rows among the rows of all arms
  static CorePlanner ofArm(
      Qualified query, Select.Plain core, List<Expression> identity, PlanBuilder builder) {
    List<QueryBlock> blocks = QueryBlock.of(core, query.tables());
    return new CorePlanner(
        query,
        new Select(core),
        blocks,
        RoutingPredicates.none(blocks.getFirst()),
        identity,
        builder);
  }

  /// Returns the expressions that identify a row across updates. The list is empty if a row is
  /// identified by all of its cells.
  static List<Expression> identity(Select select, QueryBlock block) {
    var core = (Select.Plain) select.core();
    if (core.distinct()) {
      return List.of();
    }
    if (!core.groupBy().isEmpty()) {
      return core.groupBy();
    }
    boolean isSingleRow =
        computed(core, select.orderBy()).stream().anyMatch(Aggregates::containsAggregate);
    return isSingleRow ? List.of(Expression.Literal.integer(0)) : block.identity();
  }

  /// Returns the expressions that are computed from the rows of a query block, other than its
  /// conditions.
  static List<Node> computed(Select.Plain core, List<OrderTerm> orderBy) {
    var computed = new ArrayList<Node>(core.columns());
    computed.addAll(core.groupBy());
    if (core.having() != null) {
      computed.add(core.having());
    }
    computed.addAll(orderBy);
    return computed;
  }

  /// Returns whether a single table row can affect any row of the result.
  private boolean hasUnboundedDependency() {
    return dependencies.stream().flatMap(List::stream).anyMatch(TableDependency::isUnbounded);
  }

  private Plan plan() {
    String reason = fullEvaluationReason();
    if (reason != null) {
      return fullPlan(reason);
    }
    addPartitions();
    return new Plan.Keyed(
        builder.tableProbes(), builder.partitions(), all(), routing.columns().size());
  }

  /// Adds the partitions. May be called only if [#fullEvaluationReason] returns null.
  void addPartitions() {
    List<Anchor> anchors = anchors();
    if (core.distinct() || !core.groupBy().isEmpty()) {
      partitionByGroup(anchors);
    } else {
      anchors.forEach(this::partitionByKey);
    }
  }

  private List<Anchor> anchors() {
    var anchors = new ArrayList<Anchor>();
    for (int i = 0; i < blocks.size(); i++) {
      anchors.addAll(Anchor.add(builder, blocks.get(i), dependencies.get(i)));
    }
    return anchors;
  }

  /// Returns why the result cannot be partitioned, or null if it can.
  @Nullable String fullEvaluationReason() {
    List<Node> computed = computed(core, select.orderBy());
    if (select.limit() != null) {
      return "with LIMIT, inserting or deleting a row moves other rows into or out of the result";
    }
    if (computed.stream().anyMatch(Aggregates::containsWindow)) {
      return "a window function depends on other rows";
    }
    if (core.groupBy().isEmpty() && computed.stream().anyMatch(Aggregates::containsAggregate)) {
      return "an aggregate without GROUP BY depends on all rows";
    }
    if (core.distinct() && !core.groupBy().isEmpty()) {
      return "the query combines DISTINCT with GROUP BY";
    }
    List<Expression> keys = core.distinct() ? cells() : core.groupBy();
    for (Expression key : keys) {
      if (!equality.isExact(key)) {
        return "values of "
            + Terms.asWritten(key)
            + " may compare equal without being identical, so the value that represents a group"
            + " depends on row order";
      }
    }
    boolean isOrderIndependent =
        core.groupBy().isEmpty()
            || core.columns().stream().allMatch(column -> isDeterminedByGroup(column, true))
                && (core.having() == null || isDeterminedByGroup(core.having(), true));
    if (!isOrderIndependent) {
      return "a value computed for a group depends on the order of its rows";
    }
    return hasUnboundedDependency() ? TableDependency.UNBOUNDED_REASON : null;
  }

  /// Returns whether an expression has one value per group, regardless of the order of the group's
  /// rows.
  ///
  /// @param isTopLevel whether aggregates in it belong to this query rather than to a subquery
  private boolean isDeterminedByGroup(Node node, boolean isTopLevel) {
    if (node instanceof Expression expression && core.groupBy().contains(expression)) {
      return true;
    }
    return switch (node) {
      case Expression.Call call when isTopLevel && Aggregates.isAggregate(call) ->
          Aggregates.isOrderIndependent(call, equality);
      case Expression.Column column ->
          column.table() == null || blocks.getFirst().find(column.table().text()) == null;
      default ->
          node.children().stream()
              .allMatch(
                  child -> isDeterminedByGroup(child, isTopLevel && !(node instanceof Select)));
    };
  }

  /// Partitions the result by the primary keys of the tables that its rows come from.
  private void partitionByKey(Anchor anchor) {
    int partition = anchor.partition();
    int first = routing.columns().size() + 1;
    if (first == 1) {
      anchor.addProbes(builder, equality);
    } else {
      partition = builder.addPartition(first - 1 + anchor.key().size());
      anchor.mapToRouted(builder, partition, routing.columns(), equality);
    }
    List<Expression> conditions = conditions();
    conditions.addAll(Terms.equalToParameters(anchor.key(), first));
    Select.Plain rows = anchor.block().select(columns(), conditions);
    builder.setRows(
        partition,
        new RowQuery(InSubqueryRewriter.of(new Select(rows), equality).sql(), identity.size()));
  }

  /// Partitions the result by group, or by distinct row.
  private void partitionByGroup(List<Anchor> anchors) {
    List<Expression> key = core.distinct() ? cells() : core.groupBy();
    var values = new ArrayList<>(routing.columns());
    values.addAll(key);
    int partition = builder.addPartition(values.size());
    anchors.forEach(anchor -> anchor.mapTo(builder, partition, values, equality));
    List<Expression> conditions = conditions();
    conditions.addAll(Terms.sameAsParameters(key, routing.columns().size() + 1));
    builder.setRows(
        partition,
        new RowQuery(InSubqueryRewriter.of(result(conditions), equality).sql(), identity.size()));
  }

  private Plan fullPlan(String reason) {
    List<Anchor> anchors = anchors();
    int partition = builder.addPartition(routing.columns().size());
    anchors.forEach(anchor -> anchor.mapTo(builder, partition, routing.columns(), equality));
    dependencies.stream()
        .flatMap(List::stream)
        .filter(TableDependency::isUnbounded)
        .forEach(dependency -> dependency.addTo(builder, partition));
    RowQuery all = all();
    builder.setRows(partition, all);
    return new Plan.Full(
        builder.tableProbes(), builder.partitions(), all, routing.columns().size(), reason);
  }

  private RowQuery all() {
    return new RowQuery(
        result()
            .withOrderBy(shifted(select.orderBy(), identity.size()))
            .withLimit(select.limit())
            .sql(),
        identity.size());
  }

  /// Returns the query for all rows, unordered.
  Select result() {
    return result(conditions());
  }

  private Select result(List<Expression> conditions) {
    Select.Plain plain =
        core.withColumns(columns())
            .withFrom(QueryBlock.from(blocks))
            .withWhere(Terms.all(conditions));
    return new Select(plain);
  }

  /// Returns the conditions that every row satisfies, with the routing values as parameters.
  private List<Expression> conditions() {
    var conditions = new ArrayList<>(blocks.getFirst().where());
    conditions.addAll(Terms.equalToParameters(routing.columns(), 1));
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

  /// Adjusts `ORDER BY` column numbers for `by` columns that were inserted in front.
  static List<OrderTerm> shifted(List<OrderTerm> terms, int by) {
    return terms.stream()
        .map(term ->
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
