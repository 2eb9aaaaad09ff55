package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What names in a query can stand for. Whoever has a database answers from it.
public interface Catalog {
  /// Finds a table or view, or a function that gives rows.
  ///
  /// @param schema `main`, `temp` or that of an attached database; null to look where SQLite does
  /// @return null if there is none
  @Nullable Relation relation(@Nullable String schema, String name);

  /// What has rows.
  sealed interface Relation {}

  /// What keeps or makes its rows itself.
  ///
  /// @param columns those that `*` stands for
  /// @param hidden those that have to be named, as the arguments of a function
  /// @param rowid the column that `rowid` is another name for; `rowid` if there is none; null if
  ///     rows have no number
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

  /// Where rows come from.
  enum Kind {
    /// From the database file.
    STORED,
    /// From a module: a virtual table, or a function.
    COMPUTED
  }

  /// A query with a name.
  ///
  /// @param columns as SQLite names them
  /// @param sql the whole `CREATE VIEW`
  record View(String schema, String name, List<String> columns, String sql) implements Relation {
    public View {
      columns = List.copyOf(columns);
    }
  }
}
