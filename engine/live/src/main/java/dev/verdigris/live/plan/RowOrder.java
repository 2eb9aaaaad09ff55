package dev.verdigris.live.plan;

import java.util.List;

/// How the rows of a result are sorted.
public sealed interface RowOrder {
  /// The query has no `ORDER BY`.
  record None() implements RowOrder {}

  /// A row's place follows from its own values, so it is independent of other rows.
  ///
  /// @param hiddenColumns the number of columns that follow the cells, for the terms that the query
  ///     does not select
  record ByValues(List<Term> terms, int hiddenColumns) implements RowOrder {}

  /// Only SQLite knows the order, so a row's place is its position in a full evaluation.
  record ByPosition() implements RowOrder {}

  /// @param column the index of the value, counted from the first cell
  record Term(int column, Collation collation, boolean descending, boolean nullsFirst) {}

  /// SQLite's built-in collations.
  enum Collation {
    BINARY,
    NOCASE,
    RTRIM
  }
}
