package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `UPDATE table SET ... FROM ... WHERE ... RETURNING ...`
///
/// @param conflict null if there is no conflict clause
/// @param returning empty if there is no `RETURNING` clause
/// @param orderBy the order in which a `LIMIT` selects rows
public record Update(
    @Nullable With with,
    @Nullable Conflict conflict,
    Source.Table table,
    List<Assignment> assignments,
    @Nullable From from,
    @Nullable Expression where,
    List<ResultColumn> returning,
    List<OrderTerm> orderBy,
    Select.@Nullable Limit limit,
    Span span)
    implements Command {
  public Update {
    assignments = List.copyOf(assignments);
    returning = List.copyOf(returning);
    orderBy = List.copyOf(orderBy);
  }

  /// Creates `UPDATE table SET column = value WHERE where`.
  public static Update of(Name table, Name column, Expression value, @Nullable Expression where) {
    return new Update(
        null,
        null,
        new Source.Table(null, table, null),
        List.of(new Assignment(List.of(column), value, Span.SYNTHETIC)),
        null,
        where,
        List.of(),
        List.of(),
        null,
        Span.SYNTHETIC);
  }

  public Update withAssignments(List<Assignment> changed) {
    return new Update(with, conflict, table, changed, from, where, returning, orderBy, limit, span);
  }

  public Update withFrom(@Nullable From changed) {
    return new Update(
        with, conflict, table, assignments, changed, where, returning, orderBy, limit, span);
  }

  public Update withReturning(List<ResultColumn> changed) {
    return new Update(
        with, conflict, table, assignments, from, where, changed, orderBy, limit, span);
  }

  /// Returns a statement with other clauses up to `WHERE`.
  public Update withRows(
      @Nullable With with, Source.Table table, @Nullable From from, @Nullable Expression where) {
    return new Update(
        with, conflict, table, assignments, from, where, returning, orderBy, limit, span);
  }

  /// Returns a statement whose `ORDER BY` and `LIMIT` are rewritten.
  public Update withOrderAndLimit(Rewriter rewriter) {
    return new Update(
        with,
        conflict,
        table,
        assignments,
        from,
        where,
        returning,
        orderBy.stream().map(rewriter::orderTerm).toList(),
        limit == null ? null : rewriter.limit(limit),
        span);
  }

  @Override
  public List<Node> children() {
    return new Children()
        .and(with)
        .and(table)
        .and(assignments)
        .and(from)
        .and(where)
        .and(returning)
        .and(orderBy)
        .and(limit)
        .list();
  }

  /// `column = value` or `(column, column) = row`
  public record Assignment(List<Name> columns, Expression value, Span span) implements Node {
    public Assignment {
      columns = List.copyOf(columns);
    }

    public Assignment withValue(Expression changed) {
      return new Assignment(columns, changed, span);
    }

    @Override
    public List<Node> children() {
      return Children.of(value);
    }
  }
}
