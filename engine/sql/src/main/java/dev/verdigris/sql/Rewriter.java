package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Transforms a syntax tree, top-down and in source order.
///
/// The base class copies the tree. Override the method for a node type, and call `super` to
/// descend into the children:
///
/// ```java
/// var rewriter = new Rewriter() {
///     @Override
///     public Expression expression(Expression expression) {
///         return expression instanceof Expression.Literal literal
///                 ? parameterFor(literal)
///                 : super.expression(expression);
///     }
/// };
/// ```
///
/// Result columns keep their names even if their expressions change.
public class Rewriter {
  /// Creates a rewriter that copies the tree unchanged.
  public Rewriter() {}

  /// Replaces the outermost parts of an expression for which `replacement` does not return null.
  public static Expression replace(
      Expression tree, Function<Expression, @Nullable Expression> replacement) {
    return new Rewriter() {
      @Override
      public Expression expression(Expression node) {
        Expression replaced = replacement.apply(node);
        return replaced == null ? super.expression(node) : replaced;
      }
    }.expression(tree);
  }

  public Select select(Select select) {
    With with = select.with() == null ? null : with(select.with());
    Select.Core core = core(select.core());
    List<Select.Arm> arms = all(select.arms(), arm -> arm.withCore(core(arm.core())));
    List<OrderTerm> orderBy = all(select.orderBy(), this::orderTerm);
    Select.Limit limit = select.limit() == null ? null : limit(select.limit());
    return new Select(with, core, arms, orderBy, limit, select.span());
  }

  public With with(With with) {
    return new With(
        with.recursive(),
        all(
            with.tables(),
            table ->
                new With.Table(
                    table.name(),
                    table.columns(),
                    table.materialized(),
                    select(table.select()),
                    table.span())),
        with.span());
  }

  public Select.Core core(Select.Core core) {
    return switch (core) {
      case Select.Plain plain ->
          new Select.Plain(
              plain.distinct(),
              all(plain.columns(), this::resultColumn),
              plain.from() == null ? null : from(plain.from()),
              optional(plain.where()),
              all(plain.groupBy(), this::expression),
              optional(plain.having()),
              all(
                  plain.windows(),
                  named ->
                      new Select.NamedWindow(named.name(), window(named.window()), named.span())),
              plain.span());
      case Select.Values values ->
          new Select.Values(
              all(
                  values.tuples(),
                  tuple -> new Select.Tuple(all(tuple.values(), this::expression), tuple.span())),
              values.span());
    };
  }

  public ResultColumn resultColumn(ResultColumn column) {
    return column instanceof ResultColumn.Single single
        ? single.withExpression(expression(single.expression()))
        : column;
  }

  public From from(From from) {
    return new From(source(from.first()), all(from.joins(), this::join), from.span());
  }

  public Join join(Join join) {
    Source source = source(join.source());
    Join.Condition condition =
        join.condition() instanceof Join.On on
            ? new Join.On(expression(on.expression()), on.span())
            : join.condition();
    return join.withSource(source).withCondition(condition);
  }

  public Source source(Source source) {
    return switch (source) {
      case Source.Table table -> table;
      case Source.Function function ->
          new Source.Function(
              function.schema(),
              function.name(),
              all(function.arguments(), this::expression),
              function.alias(),
              function.span());
      case Source.Subselect subselect ->
          new Source.Subselect(select(subselect.select()), subselect.alias(), subselect.span());
      case Source.Group group -> new Source.Group(from(group.from()), group.alias(), group.span());
    };
  }

  public OrderTerm orderTerm(OrderTerm term) {
    return term.withExpression(expression(term.expression()));
  }

  public Select.Limit limit(Select.Limit limit) {
    if (limit.offsetFirst()) {
      Expression offset = optional(limit.offset());
      return new Select.Limit(expression(limit.count()), offset, true, limit.span());
    }
    return new Select.Limit(
        expression(limit.count()), optional(limit.offset()), false, limit.span());
  }

  public Expression expression(Expression expression) {
    return switch (expression) {
      case Expression.Literal _,
          Expression.CurrentTime _,
          Expression.Parameter _,
          Expression.Column _ ->
          expression;
      case Expression.Unary unary -> unary(unary);
      case Expression.Binary binary -> binary(binary);
      case Expression.Like like -> like(like);
      case Expression.Between between -> between(between);
      case Expression.InList in -> in(in);
      case Expression.InSelect in -> in(in);
      case Expression.InTable in -> in(in);
      case Expression.Exists exists ->
          new Expression.Exists(select(exists.select()), exists.span());
      case Expression.Subquery subquery ->
          new Expression.Subquery(select(subquery.select()), subquery.span());
      case Expression.Row row ->
          new Expression.Row(all(row.values(), this::expression), row.span());
      case Expression.Case caseExpression -> caseExpression(caseExpression);
      case Expression.Cast cast ->
          new Expression.Cast(expression(cast.operand()), cast.type(), cast.span());
      case Expression.Collate collate ->
          new Expression.Collate(expression(collate.left()), collate.collation(), collate.span());
      case Expression.Call call -> call(call);
      case Expression.Raise raise ->
          new Expression.Raise(raise.resolution(), optional(raise.message()), raise.span());
    };
  }

  private Expression unary(Expression.Unary unary) {
    return new Expression.Unary(unary.operator(), expression(unary.operand()), unary.span());
  }

  private Expression binary(Expression.Binary binary) {
    Expression left = expression(binary.left());
    return new Expression.Binary(
        left, binary.operator(), expression(binary.right()), binary.span());
  }

  private Expression like(Expression.Like like) {
    return new Expression.Like(
        expression(like.left()),
        like.not(),
        like.matcher(),
        expression(like.pattern()),
        optional(like.escape()),
        like.span());
  }

  private Expression between(Expression.Between between) {
    return new Expression.Between(
        expression(between.left()),
        between.not(),
        expression(between.low()),
        expression(between.high()),
        between.span());
  }

  private Expression in(Expression.InList in) {
    return new Expression.InList(
        expression(in.left()), in.not(), all(in.items(), this::expression), in.span());
  }

  private Expression in(Expression.InSelect in) {
    return new Expression.InSelect(expression(in.left()), in.not(), select(in.select()), in.span());
  }

  private Expression in(Expression.InTable in) {
    return new Expression.InTable(
        expression(in.left()),
        in.not(),
        in.schema(),
        in.table(),
        in.arguments() == null ? null : all(in.arguments(), this::expression),
        in.span());
  }

  private Expression caseExpression(Expression.Case caseExpression) {
    return new Expression.Case(
        optional(caseExpression.operand()),
        all(caseExpression.whens(), this::when),
        optional(caseExpression.otherwise()),
        caseExpression.span());
  }

  private Expression call(Expression.Call call) {
    return new Expression.Call(
        call.function(),
        call.star(),
        call.distinct(),
        all(call.arguments(), this::expression),
        all(call.orderBy(), this::orderTerm),
        optional(call.filter()),
        call.over() instanceof Over.Window window ? window(window) : call.over(),
        call.span());
  }

  private Expression.When when(Expression.When when) {
    return new Expression.When(
        expression(when.condition()), expression(when.result()), when.span());
  }

  private Over.Window window(Over.Window window) {
    return new Over.Window(
        window.base(),
        all(window.partitionBy(), this::expression),
        all(window.orderBy(), this::orderTerm),
        window.frame() == null ? null : frame(window.frame()),
        window.span());
  }

  private Over.Frame frame(Over.Frame frame) {
    return new Over.Frame(
        frame.unit(),
        bound(frame.start()),
        frame.end() == null ? null : bound(frame.end()),
        frame.exclude(),
        frame.span());
  }

  private Over.Bound bound(Over.Bound bound) {
    return new Over.Bound(bound.kind(), optional(bound.distance()), bound.span());
  }

  private @Nullable Expression optional(@Nullable Expression expression) {
    return expression == null ? null : expression(expression);
  }

  private static <T> List<T> all(List<T> nodes, UnaryOperator<T> change) {
    // Streams would use much more stack.
    var changed = new ArrayList<T>(nodes.size());
    for (T node : nodes) {
      changed.add(change.apply(node));
    }
    return changed;
  }
}
