package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What stands between `SELECT` and `FROM`, or behind `RETURNING`.
public sealed interface ResultColumn extends Node {
  /// `*`
  record All(Span span) implements ResultColumn {}

  /// `table.*`
  record AllOf(Name table, Span span) implements ResultColumn {}

  /// One column. SQLite calls a column without alias by the text of its expression; the printer
  /// keeps that name with an alias if it writes the expression differently from [#span].
  record Single(Expression expression, @Nullable Name alias, Span span) implements ResultColumn {
    public Single(Expression expression, @Nullable Name alias) {
      this(expression, alias, Span.MADE);
    }

    /// Another value under the same name.
    public Single withExpression(Expression changed) {
      return new Single(changed, alias, span);
    }

    @Override
    public List<Node> children() {
      return Children.of(expression);
    }
  }
}
