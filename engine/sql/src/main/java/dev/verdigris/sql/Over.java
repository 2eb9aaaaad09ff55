package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `OVER` clause of a window function.
public sealed interface Over extends Node {
  /// `OVER name`
  record Named(Name window, Span span) implements Over {}

  /// `(base PARTITION BY ... ORDER BY ... ROWS ...)`
  ///
  /// @param base a window from the `WINDOW` clause that this one extends
  record Window(
      @Nullable Name base,
      List<Expression> partitionBy,
      List<OrderTerm> orderBy,
      @Nullable Frame frame,
      Span span)
      implements Over {
    public Window {
      partitionBy = List.copyOf(partitionBy);
      orderBy = List.copyOf(orderBy);
    }

    @Override
    public List<Node> children() {
      return new Children().and(partitionBy).and(orderBy).and(frame).list();
    }
  }

  /// `ROWS BETWEEN start AND end EXCLUDE ...`
  ///
  /// @param end null if omitted, which means the current row
  record Frame(Unit unit, Bound start, @Nullable Bound end, Exclude exclude, Span span)
      implements Node {
    public enum Unit {
      ROWS,
      RANGE,
      GROUPS
    }

    /// The `EXCLUDE` clause. `NO OTHERS` means the same as the default, but SQLite compiles it
    /// differently.
    public enum Exclude {
      DEFAULT(""),
      NO_OTHERS("NO OTHERS"),
      CURRENT_ROW("CURRENT ROW"),
      GROUP("GROUP"),
      TIES("TIES");

      final String sql;

      Exclude(String sql) {
        this.sql = sql;
      }
    }

    @Override
    public List<Node> children() {
      return Children.of(start, end);
    }
  }

  /// @param distance the offset of `PRECEDING` and `FOLLOWING`; null for the other kinds
  record Bound(Kind kind, @Nullable Expression distance, Span span) implements Node {
    public enum Kind {
      UNBOUNDED_PRECEDING("UNBOUNDED PRECEDING"),
      PRECEDING("PRECEDING"),
      CURRENT_ROW("CURRENT ROW"),
      FOLLOWING("FOLLOWING"),
      UNBOUNDED_FOLLOWING("UNBOUNDED FOLLOWING");

      final String sql;

      Kind(String sql) {
        this.sql = sql;
      }
    }

    @Override
    public List<Node> children() {
      return Children.of(distance);
    }
  }
}
