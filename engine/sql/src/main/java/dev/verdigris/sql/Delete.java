package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `DELETE FROM table WHERE ... RETURNING ...`
///
/// @param returning empty if there is no `RETURNING` clause
/// @param orderBy the order in which a `LIMIT` selects rows
public record Delete(
    @Nullable With with,
    Source.Table table,
    @Nullable Expression where,
    List<ResultColumn> returning,
    List<OrderTerm> orderBy,
    Select.@Nullable Limit limit,
    Span span)
    implements Command {
  public Delete {
    returning = List.copyOf(returning);
    orderBy = List.copyOf(orderBy);
  }

  public Delete withReturning(List<ResultColumn> changed) {
    return new Delete(with, table, where, changed, orderBy, limit, span);
  }

  /// Returns a statement with other clauses up to `WHERE`.
  public Delete withRows(@Nullable With with, Source.Table table, @Nullable Expression where) {
    return new Delete(with, table, where, returning, orderBy, limit, span);
  }

  /// Returns a statement whose `ORDER BY` and `LIMIT` are rewritten.
  public Delete withOrderAndLimit(Rewriter rewriter) {
    return new Delete(
        with,
        table,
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
        .and(where)
        .and(returning)
        .and(orderBy)
        .and(limit)
        .list();
  }
}
