package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.With;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sql.resolver.Catalog.Relation;
import dev.verdigris.sql.resolver.Resolution.ColumnUse;
import dev.verdigris.sql.resolver.Scope.VisibleSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Resolves the table and column names in a query by SQLite's rules.
///
/// Sources: SQLite's `resolve.c` and `select.c`.
public final class Resolver {

  /// The maximum number of table references.
  public static final int TABLES_MAX = 10_000;

  /// The maximum number of result columns, as in SQLite. With `*`, each query can double the
  /// columns of another.
  public static final int COLUMNS_MAX = 32_767;

  private final Catalog catalog;
  private final IdentityHashMap<Expression.Column, ColumnUse> columns = new IdentityHashMap<>();
  private final IdentityHashMap<ResultColumn, List<ResultColumn.Single>> stars =
      new IdentityHashMap<>();
  private int depth;
  private int tableCount;

  private Resolver(Catalog catalog) {
    this.catalog = catalog;
  }

  /// @throws UnresolvedNameException if a table or column is missing or ambiguous
  /// @throws MalformedSqlException if the query is too large
  public static Resolution resolve(Select select, Catalog catalog) {
    var resolver = new Resolver(catalog);
    resolver.select(select, new Context(null, null), null);
    return new Resolution(resolver.columns, resolver.stars);
  }

  /// The context in which a node is resolved.
  ///
  /// @param scope the visible columns
  /// @param commonTables the visible CTEs
  private record Context(@Nullable Scope scope, @Nullable CommonTables commonTables) {
    Context in(@Nullable Scope inner) {
      return new Context(inner, commonTables);
    }

    Context with(CommonTables inner) {
      return new Context(scope, inner);
    }
  }

  /// The CTEs of one `WITH` clause, by folded name.
  private record CommonTables(Map<String, CommonTable> tables, @Nullable CommonTables outer) {}

  private static final class CommonTable {
    final With.Table table;
    boolean started;

    /// Set once the first core has been resolved, which is when a recursive CTE needs them.
    @Nullable List<String> columns;

    CommonTable(With.Table table) {
      this.table = table;
      this.columns =
          table.columns().isEmpty() ? null : table.columns().stream().map(Name::text).toList();
    }
  }

  private void enter(Node node) {
    if (++depth > 2 * Sql.DEPTH_MAX) {
      throw new MalformedSqlException(
          MalformedSqlException.Code.TOO_LARGE, "query is nested too deeply", node.span().start());
    }
  }

  /// @param common the CTE that this query defines, or null
  /// @return the names of the result columns
  private List<String> select(Select select, Context outerContext, @Nullable CommonTable common) {
    enter(select);
    Context context =
        select.with() == null
            ? outerContext
            : outerContext.with(commonTables(select.with(), outerContext));
    Scope scope = new Scope(context.scope);
    List<String> names = core(select.core(), context, scope);
    if (common != null && common.columns == null) {
      common.columns = names;
    }
    for (Select.Arm arm : select.arms()) {
      core(arm.core(), context, new Scope(context.scope));
    }
    // In a compound query, ORDER BY terms refer to the result columns resolved above, by number,
    // alias or text.
    if (select.arms().isEmpty()) {
      for (OrderTerm term : select.orderBy()) {
        if (!scope.hasAlias(term.expression())) {
          node(term.expression(), context.in(scope));
        }
      }
    }
    if (select.limit() != null) {
      node(select.limit(), context.in(null));
    }
    depth--;
    return names;
  }

  private CommonTables commonTables(With with, Context outerContext) {
    var tables = new HashMap<String, CommonTable>();
    with.tables().forEach(table -> tables.put(table.name().folded(), new CommonTable(table)));
    return new CommonTables(tables, outerContext.commonTables);
  }

  private List<String> core(Select.Core core, Context outerContext, Scope scope) {
    Context context = outerContext.in(scope);
    return switch (core) {
      case Select.Plain plain -> plain(plain, outerContext, context, scope);
      case Select.Values values -> {
        values.children().forEach(tuple -> node(tuple, context));
        int width = values.tuples().getFirst().values().size();
        var names = new ArrayList<String>();
        for (int i = 1; i <= width; i++) {
          names.add("column" + i);
        }
        yield names;
      }
    };
  }

  private List<String> plain(
      Select.Plain plain, Context outerContext, Context context, Scope scope) {
    if (plain.from() != null) {
      from(plain.from(), outerContext, scope);
    }
    var names = new ArrayList<String>();
    for (ResultColumn column : plain.columns()) {
      resultColumn(column, context, scope, names);
    }
    plain.columns().forEach(column -> registerAliases(column, scope));
    if (plain.from() != null) {
      conditions(plain.from(), context);
    }
    for (Node child : plain.children()) {
      if (!(child instanceof ResultColumn) && !(child instanceof From)) {
        node(child, context);
      }
    }
    return unique(names);
  }

  /// Registers a column's aliases. SQLite also treats the names that `*` expands to as aliases.
  private void registerAliases(ResultColumn column, Scope scope) {
    if (column instanceof ResultColumn.Single single) {
      if (single.alias() != null) {
        scope.addAlias(single.alias());
      }
    } else {
      for (ResultColumn.Single single : Objects.requireNonNull(stars.get(column))) {
        scope.addAlias(((Expression.Column) single.expression()).name());
      }
    }
  }

  /// Renames duplicates to `name:1`, `name:2` and so on, as SQLite does.
  private static List<String> unique(List<String> names) {
    var nextNumbers = new HashMap<String, Integer>();
    var unique = new ArrayList<String>();
    for (String name : names) {
      String candidate = name;
      while (nextNumbers.putIfAbsent(Name.folded(candidate), 1) != null) {
        int number = nextNumbers.merge(Name.folded(name), 1, Integer::sum) - 1;
        candidate = name + ":" + number;
      }
      unique.add(candidate);
    }
    return unique;
  }

  private void from(From from, Context outerContext, Scope scope) {
    if (isRedundantGroup(from.first())) {
      from(((Source.Group) from.first()).from(), outerContext, scope);
    } else {
      source(from.first(), outerContext, scope);
    }
    for (Join join : from.joins()) {
      int left = scope.sources().size();
      source(join.source(), outerContext, scope);
      merge(
          join,
          scope.sources().subList(0, left),
          scope.sources().subList(left, scope.sources().size()));
    }
  }

  /// Parentheses around the leading sources have no effect unless they have an alias.
  private static boolean isRedundantGroup(Source first) {
    return first instanceof Source.Group group && group.alias() == null;
  }

  /// Merges the columns that `USING` or `NATURAL` equates.
  private static void merge(Join join, List<VisibleSource> left, List<VisibleSource> right) {
    for (String column : joinColumns(join, left, right)) {
      List<VisibleSource> leftMatches = sourcesWithColumn(column, left);
      List<VisibleSource> rightMatches = sourcesWithColumn(column, right);
      if (leftMatches.isEmpty() || rightMatches.isEmpty()) {
        throw new UnresolvedNameException(
            "cannot join using column " + column + " - column not present in both tables");
      }
      rightMatches.forEach(visible -> visible.merged().add(column));
    }
  }

  private static List<String> joinColumns(
      Join join, List<VisibleSource> left, List<VisibleSource> right) {
    if (join.condition() instanceof Join.Using using) {
      return using.columns().stream().map(Name::folded).toList();
    }
    return !join.natural()
        ? List.of()
        : right.stream()
            .flatMap(visible -> visible.columns().keySet().stream())
            .distinct()
            .filter(
                column -> left.stream().anyMatch(visible -> visible.columns().containsKey(column)))
            .toList();
  }

  private static List<VisibleSource> sourcesWithColumn(String column, List<VisibleSource> sources) {
    return sources.stream().filter(visible -> visible.column(column) != null).toList();
  }

  /// Resolves join conditions and function arguments, which can reference any of the sources.
  private void conditions(From from, Context context) {
    if (isRedundantGroup(from.first())) {
      conditions(((Source.Group) from.first()).from(), context);
    }
    for (Source source : from.sources()) {
      if (source instanceof Source.Function function) {
        function.arguments().forEach(argument -> node(argument, context));
      }
    }
    for (Join join : from.joins()) {
      if (join.condition() != null) {
        node(join.condition(), context);
      }
    }
  }

  private void source(Source source, Context outerContext, Scope scope) {
    switch (source) {
      case Source.Table table ->
          add(
              source,
              table.exposedName(),
              table(table.schema(), table.name(), outerContext),
              scope);
      case Source.Function function ->
          add(
              source,
              source.alias() == null ? function.name() : source.alias(),
              find(function.schema(), function.name()),
              scope);
      case Source.Subselect subselect ->
          add(
              source,
              source.alias(),
              derived(select(subselect.select(), outerContext, null)),
              scope);
      case Source.Group group -> group(group, outerContext, scope);
    }
  }

  /// Finds a CTE, or else a table of the catalog.
  private Relation table(@Nullable Name schema, Name name, Context context) {
    CommonTables found = schema == null ? tablesWith(name, context.commonTables) : null;
    return found == null ? find(schema, name) : derived(commonTable(name, found, context));
  }

  /// Resolves a parenthesized join, whose conditions see only its own sources. From outside, each
  /// source is visible under its own name and under the group's alias.
  private void group(Source.Group group, Context outerContext, Scope scope) {
    var inner = new Scope(outerContext.scope);
    from(group.from(), outerContext, inner);
    conditions(group.from(), outerContext.in(inner));
    if (group.alias() != null) {
      inner.sources().forEach(visible -> visible.groups().add(group.alias().folded()));
    }
    scope.sources().addAll(inner.sources());
  }

  /// Returns the innermost `WITH` clause that defines `name`.
  private static @Nullable CommonTables tablesWith(Name name, @Nullable CommonTables innermost) {
    CommonTables tables = innermost;
    while (tables != null && !tables.tables.containsKey(name.folded())) {
      tables = tables.outer;
    }
    return tables;
  }

  /// Resolves a CTE at its first use, because SQLite ignores unused ones.
  ///
  /// @return the names of its columns
  private List<String> commonTable(Name name, CommonTables tables, Context outerContext) {
    CommonTable common = Objects.requireNonNull(tables.tables.get(name.folded()));
    if (!common.started) {
      common.started = true;
      select(common.table.select(), outerContext.with(tables), common);
    }
    if (common.columns == null) {
      throw new UnresolvedNameException("circular reference: " + name.text());
    }
    return common.columns;
  }

  private static Relation derived(List<String> columns) {
    return new Relation(null, columns, List.of(), null);
  }

  private static void add(Source source, @Nullable Name exposedName, Relation table, Scope scope) {
    scope
        .sources()
        .add(
            new VisibleSource(
                source,
                exposedName == null ? null : exposedName.folded(),
                new HashSet<>(),
                table.schema(),
                Scope.byFoldedName(table.columns()),
                Scope.byFoldedName(table.hidden()),
                table.rowid(),
                new HashSet<>()));
  }

  private Relation find(@Nullable Name schema, Name name) {
    if (++tableCount > TABLES_MAX) {
      throw new MalformedSqlException(
          MalformedSqlException.Code.TOO_LARGE,
          "query reads more than " + TABLES_MAX + " tables",
          name.span().start());
    }
    Relation table = catalog.relation(schema == null ? null : schema.text(), name.text());
    if (table == null) {
      throw new UnresolvedNameException(
          "no such table: " + (schema == null ? "" : schema.text() + ".") + name.text());
    }
    return table;
  }

  private void resultColumn(ResultColumn column, Context context, Scope scope, List<String> names) {
    switch (column) {
      case ResultColumn.Single single -> {
        node(single.expression(), context);
        names.add(nameOf(single));
      }
      case ResultColumn.All all -> star(all, null, scope, names);
      case ResultColumn.AllOf all -> star(all, all.table(), scope, names);
    }
  }

  /// Returns the column's name as an enclosing query sees it. It is the name as written, even for
  /// `rowid`.
  private static String nameOf(ResultColumn.Single single) {
    if (single.alias() != null) {
      return single.alias().text();
    }
    Expression expression = single.expression();
    while (expression instanceof Expression.Collate collate) {
      expression = collate.left();
    }
    if (expression instanceof Expression.Column column) {
      return column.name().text();
    }
    return single.span().isSynthetic() ? single.expression().sql() : single.span().text();
  }

  private void star(ResultColumn star, @Nullable Name table, Scope scope, List<String> names) {
    var expanded = new ArrayList<ResultColumn.Single>();
    for (VisibleSource visible : scope.matchingSources(table, _ -> true)) {
      visible
          .columns()
          .forEach((folded, name) -> {
            if (table != null || !visible.merged().contains(folded)) {
              var column =
                  new Expression.Column(
                      null, qualifier(visible, folded, table, scope), Name.of(name));

              columns.put(column, new ColumnUse(List.of(visible.source()), name, false));
              expanded.add(new ResultColumn.Single(column, null));
              names.add(name);
            }
          });
    }
    if (names.size() > COLUMNS_MAX) {
      throw new MalformedSqlException(
          MalformedSqlException.Code.TOO_LARGE,
          "too many columns in result set",
          star.span().start());
    }
    if (expanded.isEmpty()) {
      throw new UnresolvedNameException(
          table == null ? "no tables specified" : "no such table: " + table.text());
    }
    stars.put(star, expanded);
  }

  /// Returns the qualifier for a column expanded from `*`. A column merged by `USING` stays
  /// unqualified, because only then does it evaluate to the first non-NULL value.
  private static @Nullable Name qualifier(
      VisibleSource visible, String column, @Nullable Name table, Scope scope) {
    boolean merged =
        table == null
            && scope.sources().stream().anyMatch(other -> other.merged().contains(column));
    if (merged) {
      return null;
    }
    return switch (visible.source()) {
      case Source.Table source -> source.exposedName();
      case Source.Function source -> source.alias() == null ? source.name() : source.alias();
      case Source.Subselect source -> source.alias();
      case Source.Group group -> group.alias();
    };
  }

  /// Resolves an expression, or a node that contains expressions.
  private void node(Node node, Context context) {
    enter(node);

    if (node instanceof Select select) {
      select(select, context, null);
    } else if (node instanceof Expression.Column column) {
      column(column, context.scope);
    } else {
      if (node instanceof Expression.InTable in) {
        table(in.schema(), in.table(), context);
      }
      for (Node child : node.children()) {
        node(child, context);
      }
    }
    depth--;
  }

  private void column(Expression.Column column, @Nullable Scope scope) {
    ColumnUse use = (scope == null ? new Scope(null) : scope).find(column);
    if (use != null) {
      columns.put(column, use);
    }
  }
}
