package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.resolver.Resolution.ColumnUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The columns that are visible to the expressions of one query.
///
/// Sources: `lookupName` in SQLite's `resolve.c`.
final class Scope {
  private static final Set<String> ROWID_NAMES = Set.of("rowid", "_rowid_", "oid");

  private final @Nullable Scope outer;
  private final List<VisibleSource> sources = new ArrayList<>();
  private final Set<String> aliases = new HashSet<>();

  /// @param outer the scope of the enclosing query, or null
  Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  /// A source, prepared for column lookup.
  ///
  /// @param name its folded name or alias in this query; null if it has none
  /// @param groups the folded aliases of the parenthesized joins that contain it
  /// @param schema null for a subquery
  /// @param columns the columns that `*` expands to, by folded name
  /// @param hidden the columns that must be named explicitly, by folded name
  /// @param merged the folded names of the columns that `USING` merged with columns to their left
  record VisibleSource(
      Source source,
      @Nullable String name,
      Set<String> groups,
      @Nullable String schema,
      Map<String, String> columns,
      Map<String, String> hidden,
      @Nullable String rowid,
      Set<String> merged) {
    /// Returns the column's declared name, or null if the source has no such column.
    @Nullable String column(String folded) {
      String column = columns.get(folded);
      return column == null ? hidden.get(folded) : column;
    }
  }

  static Map<String, String> byFoldedName(List<String> names) {
    var folded = new LinkedHashMap<String, String>();
    names.forEach(name -> folded.putIfAbsent(Name.folded(name), name));
    return folded;
  }

  List<VisibleSource> sources() {
    return sources;
  }

  /// Returns the sources that a column qualifier refers to. The alias of a parenthesized join
  /// applies only if no source has that name itself.
  ///
  /// @param table the qualifier, or null for all sources
  /// @param filter selects the candidate sources
  List<VisibleSource> matchingSources(@Nullable Name table, Predicate<VisibleSource> filter) {
    List<VisibleSource> all = sources.stream().filter(filter).toList();
    if (table == null) {
      return all;
    }
    String folded = table.folded();
    List<VisibleSource> matches =
        all.stream().filter(visible -> folded.equals(visible.name)).toList();
    return !matches.isEmpty()
        ? matches
        : all.stream().filter(visible -> visible.groups.contains(folded)).toList();
  }

  /// If a parenthesized join has several columns of one name, its alias refers to the first.
  private List<VisibleSource> matchingSources(
      Expression.Column column, Predicate<VisibleSource> filter) {
    Name table = column.table();
    Name schema = column.schema();
    List<VisibleSource> matches =
        matchingSources(
            table,
            filter.and(
                visible -> schema == null || visible.schema != null && schema.is(visible.schema)));
    boolean ofGroup = table != null && !matches.isEmpty() && !table.is(matches.getFirst().name);
    return ofGroup ? matches.subList(0, 1) : matches;
  }

  /// Makes a result alias visible to every expression outside the select list.
  void addAlias(Name alias) {
    aliases.add(alias.folded());
  }

  boolean hasAlias(Expression expression) {
    return expression instanceof Expression.Column column
        && column.table() == null
        && aliases.contains(column.name().folded());
  }

  /// @return null if the name is a result alias or a constant
  /// @throws UnresolvedNameException if the name is ambiguous, or is unknown and cannot be a
  ///     constant
  @Nullable ColumnUse find(Expression.Column column) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      ColumnUse found = scope.findHere(column, scope != this);
      if (found != null) {
        return found;
      }
      if (scope.hasAlias(column)) {
        return null;
      }
    }
    if (isConstant(column)) {
      return null;
    }
    throw new UnresolvedNameException("no such column: " + qualifiedName(column));
  }

  private @Nullable ColumnUse findHere(Expression.Column column, boolean correlated) {
    String folded = column.name().folded();
    List<VisibleSource> found = matchingSources(column, visible -> visible.column(folded) != null);
    if (found.stream().skip(1).anyMatch(visible -> !visible.merged.contains(folded))) {
      throw ambiguous(column);
    }
    if (!found.isEmpty()) {
      String name = Objects.requireNonNull(found.getFirst().column(folded));
      return new ColumnUse(found.stream().map(VisibleSource::source).toList(), name, correlated);
    }
    return ROWID_NAMES.contains(folded) ? findRowid(column, correlated) : null;
  }

  private @Nullable ColumnUse findRowid(Expression.Column column, boolean correlated) {
    List<VisibleSource> found = matchingSources(column, visible -> visible.rowid != null);
    if (found.size() > 1) {
      throw ambiguous(column);
    }
    if (found.isEmpty()) {
      return null;
    }
    VisibleSource visible = found.getFirst();

    return new ColumnUse(
        List.of(visible.source), Objects.requireNonNull(visible.rowid), correlated);
  }

  /// Returns whether SQLite treats this name as a constant when it is not a column.
  private static boolean isConstant(Expression.Column column) {
    Name name = column.name();
    return column.table() == null
        && (name.quotes() == Name.Quotes.DOUBLE
            || name.quotes() == Name.Quotes.NONE && (name.is("true") || name.is("false")));
  }

  private static UnresolvedNameException ambiguous(Expression.Column column) {
    return new UnresolvedNameException("ambiguous column name: " + qualifiedName(column));
  }

  private static String qualifiedName(Expression.Column column) {
    return (column.schema() == null ? "" : column.schema().text() + ".")
        + (column.table() == null ? "" : column.table().text() + ".")
        + column.name().text();
  }
}
