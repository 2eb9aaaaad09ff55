package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites `x IN (SELECT y ...)` for queries that look at few `x`.
///
/// SQLite computes the whole list first, which is right for many rows and as dear as the whole
/// query for one. With `x = y` within the subquery it looks up only what matters. The answer is the
/// same, and NULL where it was NULL.
final class Correlated extends Rewriter {
  private final EqualityAnalysis forms;

  private Correlated(EqualityAnalysis forms) {
    this.forms = forms;
  }

  static Select of(Select select, EqualityAnalysis forms) {
    return new Correlated(forms).select(select);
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
                .map(
                    condition ->
                        condition instanceof Expression.InSelect in && !in.not()
                            ? member(in, true)
                            : expression(condition))
                .toList()));
  }

  @Override
  public Expression expression(Expression expression) {
    return expression instanceof Expression.InSelect in
        ? member(in, false)
        : super.expression(expression);
  }

  /// @param onlyTrue whether false and NULL are the same to whoever asks
  private Expression member(Expression.InSelect in, boolean onlyTrue) {
    var below = (Expression.InSelect) super.expression(in);
    Expression operand = below.left();
    Expression value = value(below);
    if (value == null || operand instanceof Expression.Row || Terms.hasSubquery(operand)) {
      return below;
    }
    Expression link = Terms.equal(operand, value);
    if (!onlyTrue && !forms.isNeverNull(value)) {
      link = Terms.or(link, Terms.same(value, Expression.Literal.NULL));
    }
    var core = (Select.Plain) below.select().core();
    var linked =
        new Expression.InSelect(
            operand, below.not(), below.select().withCore(core.andWhere(link)), below.span());
    if (onlyTrue || forms.isNeverNull(operand)) {
      return linked;
    }
    var missing =
        new Expression.When(Terms.same(operand, Expression.Literal.NULL), below, below.span());
    return new Expression.Case(null, List.of(missing), linked, below.span());
  }

  /// What the subquery compares with; null if that is not just a value of each of its rows.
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
    boolean picks =
        plain.groupBy().isEmpty()
            && plain.having() == null
            && plain.columns().size() == 1
            && !Aggregates.in(plain.columns().getFirst())
            && !Aggregates.windowIn(plain.columns().getFirst());
    return picks ? ((ResultColumn.Single) plain.columns().getFirst()).expression() : null;
  }
}
