package dev.verdigris.sql;

import java.util.List;

/// Queries with names, for the statement behind it.
///
/// @param recursive whether the word stands there; SQLite lets queries name themselves without it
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
  /// @param columns empty if the query names them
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

  /// Whether the rows are to be computed once and kept.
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
