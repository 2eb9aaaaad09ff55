package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Joins a source to all sources on its left. A comma is an inner join.
///
/// @param condition null if there is no condition or the join is natural
public record Join(
    Kind kind, boolean natural, Source source, @Nullable Condition condition, Span span)
    implements Node {
  public Join(Kind kind, Source source, @Nullable Condition condition) {
    this(kind, false, source, condition, Span.SYNTHETIC);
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

  /// The join type.
  public enum Kind {
    INNER("JOIN"),
    /// An inner join that SQLite's planner does not reorder.
    CROSS("CROSS JOIN"),
    LEFT("LEFT JOIN"),
    RIGHT("RIGHT JOIN"),
    FULL("FULL JOIN");

    final String sql;

    Kind(String sql) {
      this.sql = sql;
    }
  }

  /// The join condition.
  public sealed interface Condition extends Node {}

  public record On(Expression expression, Span span) implements Condition {
    public On(Expression expression) {
      this(expression, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return Children.of(expression);
    }
  }

  /// `USING`: the listed columns must be equal, and `*` returns each of them once.
  public record Using(List<Name> columns, Span span) implements Condition {
    public Using {
      columns = List.copyOf(columns);
    }
  }
}
