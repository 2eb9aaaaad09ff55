package dev.verdigris.sql;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What the names in a query stand for. Nodes are told apart by identity, so ask with those of the
/// very tree that was resolved.
public final class Resolution {
  /// A place where rows of a table are read.
  ///
  /// @param place a [Source.Table], [Source.Function] or [Expression.InTable]
  /// @param query the query with `place` behind its `FROM`; null for an `IN`
  /// @param view the outermost view through which it is read; null if it is named in the query
  /// @param columns those that are read, as the table calls them; `rowid` if it has no other name
  public record TableUse(
      Catalog.Table table,
      Node place,
      Select.@Nullable Plain query,
      @Nullable String view,
      Set<String> columns) {
    public TableUse {
      columns = Set.copyOf(columns);
    }
  }

  /// What a column is read from.
  ///
  /// @param sources one; several if `USING` or `NATURAL` made one column of theirs. Its value is
  ///     that of the first, behind a `RIGHT JOIN` that of the last, and behind a `FULL JOIN` that
  ///     of the first that is not NULL
  /// @param name as the source calls it
  /// @param correlated whether it belongs to a query around the one it is written in
  public record ColumnUse(List<Source> sources, String name, boolean correlated) {
    public ColumnUse {
      sources = List.copyOf(sources);
    }

    /// The first source, and for most columns the only one.
    public Source source() {
      return sources.getFirst();
    }
  }

  private final List<TableUse> tables;
  private final Set<String> functions;
  private final IdentityHashMap<Expression.Column, ColumnUse> columns;
  private final IdentityHashMap<ResultColumn, List<ResultColumn.Single>> stars;

  Resolution(
      List<TableUse> tables,
      Set<String> functions,
      IdentityHashMap<Expression.Column, ColumnUse> columns,
      IdentityHashMap<ResultColumn, List<ResultColumn.Single>> stars) {
    this.tables = List.copyOf(tables);
    this.functions = Set.copyOf(functions);
    this.columns = columns;
    this.stars = stars;
  }

  /// Every place where the rows of a table are read. Of each query, those behind `FROM` come
  /// first, in their order; those of a view stand where it is used, those of a query of `WITH`
  /// where it is used first.
  public List<TableUse> tables() {
    return tables;
  }

  /// The functions that are called, in small letters; operators that are functions to SQLite
  /// included, as `like` and `->`.
  public Set<String> functions() {
    return functions;
  }

  /// @return null if it is no column of a source: a text in double quotes, `true`, or the alias
  ///     of a result column
  public @Nullable ColumnUse column(Expression.Column column) {
    return columns.get(column);
  }

  /// The columns that a `*` or `table.*` stands for; the column itself if it is neither.
  public List<ResultColumn.Single> expanded(ResultColumn column) {
    return column instanceof ResultColumn.Single single
        ? List.of(single)
        : stars.getOrDefault(column, List.of());
  }
}
