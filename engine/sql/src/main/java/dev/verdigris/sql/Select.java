package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A query: one core, or several combined from left to right by set operators such as `UNION`.
///
/// @param arms the cores after the first; empty unless the query is compound
public record Select(
    @Nullable With with,
    Core core,
    List<Arm> arms,
    List<OrderTerm> orderBy,
    @Nullable Limit limit,
    Span span)
    implements Command {
  public Select {
    arms = List.copyOf(arms);
    orderBy = List.copyOf(orderBy);
  }

  public Select(Core core) {
    this(null, core, List.of(), List.of(), null, Span.SYNTHETIC);
  }

  /// `SELECT columns FROM source`
  public static Select of(List<ResultColumn> columns, @Nullable Source source) {
    return new Select(new Plain(columns, source == null ? null : new From(source), null));
  }

  /// `SELECT value FROM source`
  public static Select of(Expression value, Source source) {
    return of(List.of(new ResultColumn.Single(value, null)), source);
  }

  /// `SELECT * FROM source`
  public static Select all(Source source) {
    return of(List.of(new ResultColumn.All(Span.SYNTHETIC)), source);
  }

  public Select withWith(@Nullable With changed) {
    return new Select(changed, core, arms, orderBy, limit, span);
  }

  public Select withCore(Core changed) {
    return new Select(with, changed, arms, orderBy, limit, span);
  }

  public Select withArms(List<Arm> changed) {
    return new Select(with, core, changed, orderBy, limit, span);
  }

  public Select withOrderBy(List<OrderTerm> changed) {
    return new Select(with, core, arms, changed, limit, span);
  }

  public Select withLimit(@Nullable Limit changed) {
    return new Select(with, core, arms, orderBy, changed, span);
  }

  @Override
  public List<Node> children() {
    return new Children().and(with).and(core).and(arms).and(orderBy).and(limit).list();
  }

  /// One operand of a compound query: a plain `SELECT` or `VALUES`.
  public sealed interface Core extends Node {}

  /// `SELECT ... FROM ... WHERE ...`
  ///
  /// @param distinct whether duplicate rows are removed
  /// @param from null if there is no `FROM` clause
  /// @param groupBy empty if there is no `GROUP BY` clause
  public record Plain(
      boolean distinct,
      List<ResultColumn> columns,
      @Nullable From from,
      @Nullable Expression where,
      List<Expression> groupBy,
      @Nullable Expression having,
      List<NamedWindow> windows,
      Span span)
      implements Core {
    public Plain {
      columns = List.copyOf(columns);
      groupBy = List.copyOf(groupBy);
      windows = List.copyOf(windows);
    }

    public Plain(List<ResultColumn> columns, @Nullable From from, @Nullable Expression where) {
      this(false, columns, from, where, List.of(), null, List.of(), Span.SYNTHETIC);
    }

    public Plain withDistinct(boolean changed) {
      return new Plain(changed, columns, from, where, groupBy, having, windows, span);
    }

    public Plain withColumns(List<ResultColumn> changed) {
      return new Plain(distinct, changed, from, where, groupBy, having, windows, span);
    }

    public Plain withFrom(@Nullable From changed) {
      return new Plain(distinct, columns, changed, where, groupBy, having, windows, span);
    }

    public Plain withWhere(@Nullable Expression changed) {
      return new Plain(distinct, columns, from, changed, groupBy, having, windows, span);
    }

    /// Returns a copy with `condition` added to the `WHERE` clause by `AND`.
    public Plain andWhere(Expression condition) {
      return withWhere(Expression.and(where, condition));
    }

    @Override
    public List<Node> children() {
      return new Children()
          .and(columns)
          .and(from)
          .and(where)
          .and(groupBy)
          .and(having)
          .and(windows)
          .list();
    }
  }

  /// `VALUES (1, 'a'), (2, 'b')`
  public record Values(List<Tuple> tuples, Span span) implements Core {
    public Values {
      tuples = List.copyOf(tuples);
    }

    @Override
    public List<Node> children() {
      return Children.of(tuples);
    }
  }

  /// One row of `VALUES`.
  public record Tuple(List<Expression> values, Span span) implements Node {
    public Tuple {
      values = List.copyOf(values);
    }

    @Override
    public List<Node> children() {
      return Children.of(values);
    }
  }

  /// A set operator and the core that follows it.
  public record Arm(SetOperator operator, Core core, Span span) implements Node {
    public Arm withCore(Core changed) {
      return new Arm(operator, changed, span);
    }

    @Override
    public List<Node> children() {
      return Children.of(core);
    }
  }

  /// The set operator that combines the rows of two cores.
  public enum SetOperator {
    UNION("UNION"),
    UNION_ALL("UNION ALL"),
    EXCEPT("EXCEPT"),
    INTERSECT("INTERSECT");

    public final String sql;

    SetOperator(String sql) {
      this.sql = sql;
    }
  }

  /// `name AS (PARTITION BY ...)` of the `WINDOW` clause.
  public record NamedWindow(Name name, Over.Window window, Span span) implements Node {
    @Override
    public List<Node> children() {
      return Children.of(window);
    }
  }

  /// @param offsetFirst whether it was written as `LIMIT offset, count`, which affects the
  ///     numbering of `?` parameters
  public record Limit(Expression count, @Nullable Expression offset, boolean offsetFirst, Span span)
      implements Node {
    public Limit(Expression count, @Nullable Expression offset) {
      this(count, offset, false, Span.SYNTHETIC);
    }

    @Override
    public List<Node> children() {
      return offsetFirst ? Children.of(offset, count) : Children.of(count, offset);
    }
  }
}
