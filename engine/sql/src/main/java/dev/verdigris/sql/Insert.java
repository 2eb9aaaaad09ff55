package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `INSERT INTO` or `REPLACE INTO`.
///
/// @param conflict null if there is no conflict clause
/// @param columns empty if there is no column list
/// @param rows null for `DEFAULT VALUES`
/// @param returning empty if there is no `RETURNING` clause
public record Insert(
    @Nullable With with,
    @Nullable Conflict conflict,
    Source.Table table,
    List<Name> columns,
    @Nullable Select rows,
    List<Upsert> upserts,
    List<ResultColumn> returning,
    Span span)
    implements Command {
  public Insert {
    columns = List.copyOf(columns);
    upserts = List.copyOf(upserts);
    returning = List.copyOf(returning);
  }

  public Insert withRows(List<Name> columns, @Nullable Select rows) {
    return new Insert(with, conflict, table, columns, rows, upserts, returning, span);
  }

  public Insert withUpserts(List<Upsert> changed) {
    return new Insert(with, conflict, table, columns, rows, changed, returning, span);
  }

  public Insert withReturning(List<ResultColumn> changed) {
    return new Insert(with, conflict, table, columns, rows, upserts, changed, span);
  }

  @Override
  public List<Node> children() {
    return new Children().and(with).and(table).and(rows).and(upserts).and(returning).list();
  }

  /// `ON CONFLICT (target) WHERE ... DO ...`
  ///
  /// @param target the columns of a unique index; empty to match any index
  /// @param assignments empty for `DO NOTHING`
  public record Upsert(
      List<OrderTerm> target,
      @Nullable Expression targetWhere,
      List<Update.Assignment> assignments,
      @Nullable Expression where,
      Span span)
      implements Node {
    public Upsert {
      target = List.copyOf(target);
      assignments = List.copyOf(assignments);
    }

    public Upsert withUpdate(List<Update.Assignment> assignments, @Nullable Expression where) {
      return new Upsert(target, targetWhere, assignments, where, span);
    }

    @Override
    public List<Node> children() {
      return new Children().and(target).and(targetWhere).and(assignments).and(where).list();
    }
  }
}
