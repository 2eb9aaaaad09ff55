package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An item of a select list or `RETURNING` clause.
public sealed interface ResultColumn extends Node {
  /// `*`
  record All(Span span) implements ResultColumn {}

  /// `table.*`
  record AllOf(Name table, Span span) implements ResultColumn {}

  /// A single column. SQLite names an unaliased column after the text of its expression. If the
  /// printed expression differs from [#span], the printer adds an alias to preserve that name.
  record Single(Expression expression, @Nullable Name alias, Span span) implements ResultColumn {
    public Single(Expression expression, @Nullable Name alias) {
      this(expression, alias, Span.SYNTHETIC);
    }

    /// Returns a column with the same name and a different expression.
    public Single withExpression(Expression changed) {
      return new Single(changed, alias, span);
    }

    @Override
    public List<Node> children() {
      return Children.of(expression);
    }
  }
}
