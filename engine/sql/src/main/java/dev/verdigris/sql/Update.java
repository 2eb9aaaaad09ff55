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

    @Override
    public List<Node> children() {
      return Children.of(value);
    }
  }
}
