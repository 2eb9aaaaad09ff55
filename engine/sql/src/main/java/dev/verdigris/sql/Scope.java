package dev.verdigris.sql;

import dev.verdigris.sql.Resolution.ColumnUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The columns that expressions of one query can name.
///
/// Sources: `lookupName` in SQLite's `resolve.c`.
final class Scope {
  private static final Set<String> ROWID_NAMES = Set.of("rowid", "_rowid_", "oid");

  private final @Nullable Scope outer;
  private final List<Visible> sources = new ArrayList<>();
  private final Set<String> aliases = new HashSet<>();

  /// @param outer the scope around a subquery
  Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  /// A source as its columns are looked up.
  ///
  /// @param name what it is called here, folded; null if it has no name
  /// @param groups folded aliases of the parentheses around it
  /// @param schema null for a query
  /// @param columns those that `*` stands for, by folded name
  /// @param hidden those that have to be named, by folded name
  /// @param merged folded names of the columns that `USING` made one with columns left of them
  /// @param read receives the columns that are named
  record Visible(
      Source source,
      @Nullable String name,
      Set<String> groups,
      @Nullable String schema,
      Map<String, String> columns,
      Map<String, String> hidden,
      @Nullable String rowid,
      Set<String> merged,
      Set<String> read) {
    /// What the source calls the column; null if it has none of that name.
    @Nullable String column(String folded) {
      String column = columns.get(folded);
      return column == null ? hidden.get(folded) : column;
    }

    /// Notes that a column is read.
    ///
    /// @return what the source calls it
    String use(String folded) {
      String column = Objects.requireNonNull(column(folded), folded);
      read.add(column);
      return column;
    }
  }

  static Map<String, String> byFoldedName(List<String> names) {
    var folded = new LinkedHashMap<String, String>();
    names.forEach(name -> folded.putIfAbsent(Name.folded(name), name));
    return folded;
  }

  List<Visible> sources() {
    return sources;
  }

  /// The sources that a name in front of a column stands for. That of parentheses counts if no
  /// source in them has it.
  ///
  /// @param table null for all
  /// @param having which of them count at all
  List<Visible> called(@Nullable Name table, Predicate<Visible> having) {
    List<Visible> all = sources.stream().filter(having).toList();
    if (table == null) {
      return all;
    }
    String folded = table.folded();
    List<Visible> called = all.stream().filter(visible -> folded.equals(visible.name)).toList();
    return !called.isEmpty()
        ? called
        : all.stream().filter(visible -> visible.groups.contains(folded)).toList();
  }

  /// Of columns that parentheses have several times, the first goes by their name.
  private List<Visible> called(Expression.Column column, Predicate<Visible> having) {
    Name table = column.table();
    Name schema = column.schema();
    List<Visible> called =
        called(
            table,
            having.and(
                visible -> schema == null || visible.schema != null && schema.is(visible.schema)));
    boolean ofGroup = table != null && !called.isEmpty() && !table.is(called.getFirst().name);
    return ofGroup ? called.subList(0, 1) : called;
  }

  /// Lets expressions name results: all but the results themselves may.
  void show(Name alias) {
    aliases.add(alias.folded());
  }

  boolean hasAlias(Expression expression) {
    return expression instanceof Expression.Column column
        && column.table() == null
        && aliases.contains(column.name().folded());
  }

  /// @return null if it is no column of a source
  /// @throws UnknownName if it is not even a text, or could be several columns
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
    throw new UnknownName("no such column: " + written(column), column.span());
  }

  private @Nullable ColumnUse findHere(Expression.Column column, boolean correlated) {
    String folded = column.name().folded();
    List<Visible> found = called(column, visible -> visible.column(folded) != null);
    if (found.stream().skip(1).anyMatch(visible -> !visible.merged.contains(folded))) {
      throw ambiguous(column);
    }
    if (!found.isEmpty()) {
      List<String> names = found.stream().map(visible -> visible.use(folded)).toList();
      return new ColumnUse(
          found.stream().map(Visible::source).toList(), names.getFirst(), correlated);
    }
    return ROWID_NAMES.contains(folded) ? findRowid(column, correlated) : null;
  }

  private @Nullable ColumnUse findRowid(Expression.Column column, boolean correlated) {
    List<Visible> found = called(column, visible -> visible.rowid != null);
    if (found.size() > 1) {
      throw ambiguous(column);
    }
    if (found.isEmpty()) {
      return null;
    }
    Visible visible = found.getFirst();
    String name = Objects.requireNonNull(visible.rowid);
    visible.read.add(name);
    return new ColumnUse(List.of(visible.source), name, correlated);
  }

  /// Whether SQLite takes a name that is no column for a constant.
  private static boolean isConstant(Expression.Column column) {
    Name name = column.name();
    return column.table() == null
        && (name.quotes() == Name.Quotes.DOUBLE
            || name.quotes() == Name.Quotes.NONE && (name.is("true") || name.is("false")));
  }

  private static UnknownName ambiguous(Expression.Column column) {
    return new UnknownName("ambiguous column name: " + written(column), column.span());
  }

  private static String written(Expression.Column column) {
    return (column.schema() == null ? "" : column.schema().text() + ".")
        + (column.table() == null ? "" : column.table().text() + ".")
        + column.name().text();
  }
}
