package dev.verdigris.sql.resolver;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks up the tables and views that a query refers to. Implementations read a database's schema.
public interface Catalog {
  /// Finds a table, view or table-valued function.
  ///
  /// @param schema `main`, `temp` or the name of an attached database; null for SQLite's search
  ///     order
  /// @return null if there is none
  @Nullable Relation relation(@Nullable String schema, String name);

  /// A table or view.
  sealed interface Relation {}

  /// A stored table, virtual table or table-valued function.
  ///
  /// @param columns the columns that `*` expands to
  /// @param hidden the columns that must be named explicitly, such as a function's arguments
  /// @param rowid the column that aliases the rowid; `rowid` if there is no alias; null if the
  ///     table has no rowid
  record Table(
      String schema,
      String name,
      Kind kind,
      List<String> columns,
      List<String> hidden,
      @Nullable String rowid)
      implements Relation {
    public Table {
      columns = List.copyOf(columns);
      hidden = List.copyOf(hidden);
    }
  }

  /// How a table's rows are produced.
  enum Kind {
    /// Stored in the database file.
    STORED,
    /// Computed by a virtual table module or a function.
    COMPUTED
  }

  /// A view.
  ///
  /// @param columns the column names as SQLite reports them
  /// @param sql the complete `CREATE VIEW` statement
  record View(String schema, String name, List<String> columns, String sql) implements Relation {
    public View {
      columns = List.copyOf(columns);
    }
  }
}
