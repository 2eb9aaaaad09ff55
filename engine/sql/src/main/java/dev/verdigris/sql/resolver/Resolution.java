package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Source;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of resolving the names in a query. Lookups use node identity, so pass nodes of the
/// same tree instance that was resolved.
public final class Resolution {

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

  private final IdentityHashMap<Expression.Column, ColumnUse> columns;
  private final IdentityHashMap<ResultColumn, List<ResultColumn.Single>> stars;

  Resolution(
      IdentityHashMap<Expression.Column, ColumnUse> columns,
      IdentityHashMap<ResultColumn, List<ResultColumn.Single>> stars) {

    this.columns = columns;
    this.stars = stars;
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
