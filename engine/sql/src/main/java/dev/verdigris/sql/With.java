package dev.verdigris.sql;

import java.util.List;

/// A `WITH` clause, which defines common table expressions (CTEs).
///
/// @param recursive whether `RECURSIVE` is present; SQLite allows recursive CTEs without it
public record With(boolean recursive, List<Table> tables, Span span) implements Node {
  public With {
    tables = List.copyOf(tables);
  }

  @Override
  public List<Node> children() {
    return Children.of(tables);
  }

  /// `name(columns) AS (SELECT ...)`
  ///
  /// @param columns empty if the column names come from the query
  public record Table(
      Name name, List<Name> columns, Materialized materialized, Select select, Span span)
      implements Node {
    public Table {
      columns = List.copyOf(columns);
    }

    @Override
    public List<Node> children() {
      return Children.of(select);
    }
  }

  /// The `MATERIALIZED` hint: whether the rows are computed once and stored.
  public enum Materialized {
    DEFAULT(""),
    YES("MATERIALIZED "),
    NO("NOT MATERIALIZED ");

    final String sql;

    Materialized(String sql) {
      this.sql = sql;
    }
  }
}
