package dev.verdigris.live.plan;

import dev.verdigris.live.plan.Qualifier.Qualified;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Walks the subqueries in the expressions of a query block recursively. For every table in them,
/// it determines which rows of the outermost block the table's rows affect.
final class SubqueryAnalyzer {
  private final Qualified query;
  private final EqualityAnalysis equality;
  private final List<Expression> routingColumns;
  private final Consumer<TableDependency> found;

  /// The query blocks from the outermost to the one being analyzed.
  private final List<QueryBlock> blocks;

  /// The conditions that link the operands of `IN` to the rows of their subqueries.
  private final List<Expression> links;

  /// The sources of the outermost block that the subquery's result depends on; null outside a
  /// subquery.
  private final @Nullable Set<String> outerDependencies;

  /// @param routingColumns columns of the block
  SubqueryAnalyzer(
      Qualified query,
      QueryBlock block,
      List<Expression> routingColumns,
      Consumer<TableDependency> found) {
    this(query, routingColumns, List.of(block), List.of(), null, found);
  }

  private SubqueryAnalyzer(
      Qualified query,
      List<Expression> routingColumns,
      List<QueryBlock> blocks,
      List<Expression> links,
      @Nullable Set<String> outerDependencies,
      Consumer<TableDependency> found) {
    this.query = query;
    this.routingColumns = routingColumns;
    this.equality = new EqualityAnalysis(query);
    this.found = found;
    this.blocks = blocks;
    this.links = links;
    this.outerDependencies = outerDependencies;
  }

  /// Analyzes the conditions of the innermost block.
  void analyzeConditions(QueryBlock block) {
    for (FromItem item : block.items()) {
      if (item.isFunction() && Terms.hasSubquery(item.source())) {
        throw new NotIncrementalException(
            "the arguments of a table-valued function contain a subquery");
      }
      item.on().forEach(condition -> analyze(condition, !item.nullable()));
    }
    block.where().forEach(condition -> analyze(condition, true));
  }

  /// Analyzes an expression that is computed from the rows of the innermost block.
  void analyze(Node node) {
    analyze(node, false);
  }

  /// @param required whether the node is a condition that every row satisfies
  private void analyze(Node node, boolean required) {
    switch (node) {
      case Expression.Exists exists -> enter(exists, exists.select(), null, false);
      case Expression.Subquery value -> enter(value, value.select(), null, false);
      case Expression.InSelect in -> {
        analyze(in.left());
        enter(in, in.select(), in.left(), required && !in.not());
      }
      default -> node.children().forEach(this::analyze);
    }
  }

  /// @param enclosing the expression that contains the subquery
  /// @param operand the left operand of `IN`; null for other subqueries
  /// @param onlyTrue whether the context treats false and NULL alike
  private void enter(
      Expression enclosing, Select select, @Nullable Expression operand, boolean onlyTrue) {
    Set<String> deciding = outerDependencies;
    if (deciding == null) {
      deciding = new LinkedHashSet<>(Terms.sources(enclosing));
      deciding.retainAll(blocks.getFirst().aliases());
    }
    if (select.limit() != null && Terms.hasSubquery(select.limit())) {
      throw new NotIncrementalException("the LIMIT of a subquery contains a subquery");
    }
    List<Select.Core> cores =
        Stream.concat(Stream.of(select.core()), select.arms().stream().map(Select.Arm::core))
            .toList();
    for (Select.Core core : cores) {
      if (core instanceof Select.Plain plain && plain.from() != null) {
        Expression sought = select.limit() == null ? operand : null;
        enter(plain, select, sought, onlyTrue, deciding);
      } else if (Terms.hasSubquery(core)) {
        throw new NotIncrementalException("a subquery without FROM contains another subquery");
      }
    }
  }

  private void enter(
      Select.Plain plain,
      Select select,
      @Nullable Expression operand,
      boolean onlyTrue,
      Set<String> deciding) {
    List<QueryBlock> inner = QueryBlock.of(plain, query.tables());
    if (inner.size() > 1) {
      throw new NotIncrementalException("a subquery has a FULL JOIN");
    }
    QueryBlock block = inner.getFirst();
    var path = new ArrayList<>(blocks);
    path.add(block);
    var all = new ArrayList<>(links);
    Expression link = operand == null ? null : link(operand, plain, block, onlyTrue);
    if (link != null) {
      all.add(link);
    }
    for (FromItem item : block.items()) {
      for (TableOccurrence occurrence : item.occurrences()) {
        found.accept(
            new DeltaJoinQuery(path, item, occurrence, all).toDependency(deciding, routingColumns));
      }
    }
    var nested = new SubqueryAnalyzer(query, routingColumns, path, all, deciding, found);
    nested.analyzeConditions(block);
    CorePlanner.computed(plain, select.orderBy()).forEach(nested::analyze);
  }

  /// Returns the condition that links a row of the subquery to the operand values it affects.
  private @Nullable Expression link(
      Expression operand, Select.Plain plain, QueryBlock inner, boolean onlyTrue) {
    Expression value = InSubqueryRewriter.value(plain);
    if (value == null
        || operand instanceof Expression.Row
        || Terms.sources(value).stream()
            .map(inner::find)
            .anyMatch(item -> item == null || item.nullable())) {
      return null;
    }
    Expression link = Terms.equal(operand, value);
    for (Expression side : List.of(operand, value)) {
      if (!onlyTrue && !equality.isNeverNull(side)) {
        link = Terms.or(link, Terms.same(side, Expression.Literal.NULL));
      }
    }
    return link;
  }
}
