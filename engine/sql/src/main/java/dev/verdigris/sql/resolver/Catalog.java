package dev.verdigris.sql.resolver;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks up the tables that a query refers to. Implementations read a database's schema.
public interface Catalog {
  /// Finds a table or table-valued function.
  ///
  /// @param schema `main`, `temp` or the name of an attached database; null for SQLite's search
  ///     order
  /// @return null if there is none
  @Nullable Relation relation(@Nullable String schema, String name);

  /// The columns of a row source.
  ///
  /// @param schema null for a subquery
  /// @param columns the columns that `*` expands to
  /// @param hidden the columns that must be named explicitly, such as a function's arguments
  /// @param rowid the column that aliases the rowid; `rowid` if there is no alias; null if the
  ///     table has no rowid
  record Relation(
      @Nullable String schema, List<String> columns, List<String> hidden, @Nullable String rowid) {
    public Relation {
      columns = List.copyOf(columns);
      hidden = List.copyOf(hidden);
    }
  }
}
