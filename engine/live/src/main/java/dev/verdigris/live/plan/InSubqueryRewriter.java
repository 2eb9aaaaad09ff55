package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites `x IN (SELECT y ...)` as a correlated subquery, for queries that evaluate only a few
/// values of `x`.
///
/// SQLite materializes the whole list first. That suits many rows, but for one row it costs as much
/// as the full query. With `x = y` inside the subquery, SQLite looks up only the relevant rows. The
/// result is unchanged, including where it is NULL.
final class InSubqueryRewriter extends Rewriter {
  private final EqualityAnalysis equality;

  private InSubqueryRewriter(EqualityAnalysis equality) {
    this.equality = equality;
  }

  static Select of(Select select, EqualityAnalysis equality) {
    return new InSubqueryRewriter(equality).select(select);
  }

  @Override
  public Select.Core core(Select.Core core) {
    if (!(core instanceof Select.Plain plain) || plain.where() == null) {
      return super.core(core);
    }
    var rest = (Select.Plain) super.core(plain.withWhere(null));
    return rest.withWhere(
        Terms.all(
            Terms.conjuncts(plain.where()).stream()
                .map(condition ->
                    condition instanceof Expression.InSelect in && !in.not()
                        ? correlate(in, true)
                        : expression(condition))
                .toList()));
  }

  @Override
  public Expression expression(Expression expression) {
    return expression instanceof Expression.InSelect in
        ? correlate(in, false)
        : super.expression(expression);
  }

  /// @param onlyTrue whether the context treats false and NULL alike
  private Expression correlate(Expression.InSelect in, boolean onlyTrue) {
    var child = (Expression.InSelect) super.expression(in);
    Expression operand = child.left();
    Expression value = value(child);
    if (value == null || operand instanceof Expression.Row || Terms.hasSubquery(operand)) {
      return child;
    }
    Expression link = Terms.equal(operand, value);
    if (!onlyTrue && !equality.isNeverNull(value)) {
      link = Terms.or(link, Terms.same(value, Expression.Literal.NULL));
    }
    var core = (Select.Plain) child.select().core();
    var linked =
        new Expression.InSelect(
            operand, child.not(), child.select().withCore(core.andWhere(link)), child.span());
    if (onlyTrue || equality.isNeverNull(operand)) {
      return linked;
    }
    var whenNull =
        new Expression.When(Terms.same(operand, Expression.Literal.NULL), child, child.span());
    return new Expression.Case(null, List.of(whenNull), linked, child.span());
  }

  /// Returns the expression that the subquery selects, or null unless it is a plain per-row value.
  static @Nullable Expression value(Expression.InSelect in) {
    Select select = in.select();
    if (!select.arms().isEmpty()
        || select.limit() != null
        || !(select.core() instanceof Select.Plain plain)) {
      return null;
    }
    return value(plain);
  }

  static @Nullable Expression value(Select.Plain plain) {
    boolean isPlainProjection =
        plain.groupBy().isEmpty()
            && plain.having() == null
            && plain.columns().size() == 1
            && !Aggregates.containsAggregate(plain.columns().getFirst())
            && !Aggregates.containsWindow(plain.columns().getFirst());
    return isPlainProjection
        ? ((ResultColumn.Single) plain.columns().getFirst()).expression()
        : null;
  }
}
