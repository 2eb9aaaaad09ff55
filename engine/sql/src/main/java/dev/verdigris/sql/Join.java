package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A source joined to all that stand left of it. A comma is an inner join.
///
/// @param condition null if there is none, or if it is natural
public record Join(
    Kind kind, boolean natural, Source source, @Nullable Condition condition, Span span)
    implements Node {
  public Join(Kind kind, Source source, @Nullable Condition condition) {
    this(kind, false, source, condition, Span.MADE);
  }

  public Join withKind(Kind changed) {
    return new Join(changed, natural, source, condition, span);
  }

  public Join withSource(Source changed) {
    return new Join(kind, natural, changed, condition, span);
  }

  public Join withCondition(@Nullable Condition changed) {
    return new Join(kind, natural, source, changed, span);
  }

  @Override
  public List<Node> children() {
    return Children.of(source, condition);
  }

  /// Which rows without a partner stay.
  public enum Kind {
    INNER("JOIN"),
    /// An inner join whose order SQLite keeps.
    CROSS("CROSS JOIN"),
    LEFT("LEFT JOIN"),
    RIGHT("RIGHT JOIN"),
    FULL("FULL JOIN");

    final String sql;

    Kind(String sql) {
      this.sql = sql;
    }
  }

  /// Which rows are partners.
  public sealed interface Condition extends Node {}

  public record On(Expression expression, Span span) implements Condition {
    public On(Expression expression) {
      this(expression, Span.MADE);
    }

    @Override
    public List<Node> children() {
      return Children.of(expression);
    }
  }

  /// Equal in all these columns, which the result of `*` has once.
  public record Using(List<Name> columns, Span span) implements Condition {
    public Using {
      columns = List.copyOf(columns);
    }
  }
}
