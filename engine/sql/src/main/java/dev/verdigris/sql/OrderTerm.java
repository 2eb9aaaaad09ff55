package dev.verdigris.sql;

import java.util.List;

/// A term of `ORDER BY`.
public record OrderTerm(Expression expression, boolean descending, Nulls nulls, Span span)
    implements Node {
  /// Where NULLs sort. By default, NULL is the smallest value.
  public enum Nulls {
    DEFAULT,
    FIRST,
    LAST
  }

  public OrderTerm(Expression expression) {
    this(expression, false, Nulls.DEFAULT, Span.SYNTHETIC);
  }

  public OrderTerm withExpression(Expression changed) {
    return new OrderTerm(changed, descending, nulls, span);
  }

  @Override
  public List<Node> children() {
    return Children.of(expression);
  }
}
