package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The result of resolving the names in a query. Lookups use node identity, so pass nodes of the
/// same tree instance that was resolved.
public final class Resolution {
  /// One occurrence of a table in a query.
  ///
  /// @param reference the [Source.Table], [Source.Function] or [Expression.InTable] that references
  ///     it
  /// @param query the query whose `FROM` clause contains `reference`; null for an `IN`
  /// @param view the outermost view through which the table is read; null if the query references
  ///     it directly
  /// @param columns the columns read, by their declared names; `rowid` if the rowid has no alias
  public record TableUse(
      Catalog.Table table,
      Node reference,
      Select.@Nullable Plain query,
      @Nullable String view,
      Set<String> columns) {
    public TableUse {
      columns = Set.copyOf(columns);
    }
  }

  /// The origin of a column reference.
  ///
  /// @param sources usually one; several if `USING` or `NATURAL` merged their columns. The value
  ///     then comes from the first source, after a `RIGHT JOIN` from the last, and after a `FULL
  ///     JOIN` from the first that is not NULL
  /// @param name the column's name in the source
  /// @param correlated whether the source belongs to an enclosing query
  public record ColumnUse(List<Source> sources, String name, boolean correlated) {
    public ColumnUse {
      sources = List.copyOf(sources);
    }

    /// Returns the first source, which for most columns is the only one.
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

  /// Returns every occurrence of a table. For each query, the tables in `FROM` come first, in
  /// order. A view's tables appear where the view is used, and a CTE's tables where it is first
  /// used.
  public List<TableUse> tables() {
    return tables;
  }

  /// Returns the lowercase names of the functions called, including operators that SQLite
  /// implements as functions, such as `like` and `->`.
  public Set<String> functions() {
    return functions;
  }

  /// @return null if the name is not a source column but a double-quoted string, `true` or a result
  ///     alias
  public @Nullable ColumnUse column(Expression.Column column) {
    return columns.get(column);
  }

  /// Returns the columns that `*` or `table.*` expands to, or the column itself if it is neither.
  public List<ResultColumn.Single> expanded(ResultColumn column) {
    return column instanceof ResultColumn.Single single
        ? List.of(single)
        : stars.getOrDefault(column, List.of());
  }
}
