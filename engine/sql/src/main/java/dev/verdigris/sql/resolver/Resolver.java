package dev.verdigris.sql.resolver;

import dev.verdigris.sql.Command;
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
import dev.verdigris.sql.resolver.Resolution.TableUse;
import dev.verdigris.sql.resolver.Scope.VisibleSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Resolves the table and column names in a query by SQLite's rules.
///
/// Sources: SQLite's `resolve.c` and `select.c`.
public final class Resolver {
  /// The maximum number of table and view references, including those inside views. The count can
  /// grow exponentially, because each view may use another view twice.
  public static final int TABLES_MAX = 10_000;

  /// The maximum number of result columns, as in SQLite. With `*`, each query can double the
  /// columns of another.
  public static final int COLUMNS_MAX = 32_767;

  private final Catalog catalog;
  private final List<Use> tables = new ArrayList<>();
  private final Set<String> functions = new HashSet<>();
  private final IdentityHashMap<Expression.Column, ColumnUse> columns = new IdentityHashMap<>();
  private final IdentityHashMap<ResultColumn, List<ResultColumn.Single>> stars =
      new IdentityHashMap<>();
  private int depth;
  private int relationCount;

  private Resolver(Catalog catalog) {
    this.catalog = catalog;
  }

  /// @throws UnresolvedNameException if a table or column is missing or ambiguous
  /// @throws MalformedSqlException if a view cannot be parsed, or the query is too large once its
  ///     views are expanded
  public static Resolution resolve(Select select, Catalog catalog) {
    var resolver = new Resolver(catalog);
    resolver.select(select, new Context(null, null, null, null), null);
    return new Resolution(
        resolver.tables.stream().map(Use::toTableUse).toList(),
        resolver.functions,
        resolver.columns,
        resolver.stars);
  }

  /// The context in which a node is resolved.
  ///
  /// @param scope the visible columns
  /// @param commonTables the visible CTEs
  /// @param view the outermost enclosing view
  /// @param schema the enclosing view's schema, to which its names are restricted
  private record Context(
      @Nullable Scope scope,
      @Nullable CommonTables commonTables,
      @Nullable String view,
      @Nullable String schema) {
    Context in(@Nullable Scope inner) {
      return new Context(inner, commonTables, view, schema);
    }

    Context with(CommonTables inner) {
      return new Context(scope, inner, view, schema);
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

  /// A table occurrence whose `columns` are still being collected.
  private record Use(
      Catalog.Table table,
      Node reference,
      Select.@Nullable Plain query,
      @Nullable String view,
      Set<String> columns) {
    TableUse toTableUse() {
      return new TableUse(table, reference, query, view, columns);
    }
  }

  private void enter(Node node) {
    if (++depth > 2 * Sql.DEPTH_MAX) {
      throw new MalformedSqlException(
          MalformedSqlException.Code.TOO_LARGE,
          "query and its views are nested too deeply",
          node.span().start());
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
      from(plain.from(), plain, outerContext, scope);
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

  private void from(From from, Select.Plain query, Context outerContext, Scope scope) {
    if (isRedundantGroup(from.first())) {
      from(((Source.Group) from.first()).from(), query, outerContext, scope);
    } else {
      source(from.first(), query, outerContext, scope);
    }
    for (Join join : from.joins()) {
      int left = scope.sources().size();
      source(join.source(), query, outerContext, scope);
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
            "cannot join using column " + column + " - column not present in both tables",
            join.span());
      }
      leftMatches.forEach(visible -> visible.use(column));
      rightMatches.forEach(
          visible -> {
            visible.use(column);
            visible.merged().add(column);
          });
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

  private void source(Source source, Select.Plain query, Context outerContext, Scope scope) {
    switch (source) {
      case Source.Table table -> {
        CommonTables found =
            table.schema() == null ? tablesWith(table.name(), outerContext.commonTables) : null;
        if (found == null) {
          relation(source, table.schema(), table.name(), query, outerContext, scope);
        } else {
          addDerivedTable(
              source, table.exposedName(), commonTable(table.name(), found, outerContext), scope);
        }
      }
      case Source.Function function ->
          relation(source, function.schema(), function.name(), query, outerContext, scope);
      case Source.Subselect subselect ->
          addDerivedTable(
              source, subselect.alias(), select(subselect.select(), outerContext, null), scope);
      case Source.Group group -> group(group, query, outerContext, scope);
    }
  }

  /// Resolves a parenthesized join, whose conditions see only its own sources. From outside, each
  /// source is visible under its own name and under the group's alias.
  private void group(Source.Group group, Select.Plain query, Context outerContext, Scope scope) {
    var inner = new Scope(outerContext.scope);
    from(group.from(), query, outerContext, inner);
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
      throw new UnresolvedNameException("circular reference: " + name.text(), name.span());
    }
    return common.columns;
  }

  /// Adds the result of a subquery, view or CTE to the scope.
  private static void addDerivedTable(
      Source source, @Nullable Name exposedName, List<String> columns, Scope scope) {
    scope
        .sources()
        .add(
            new VisibleSource(
                source,
                exposedName == null ? null : exposedName.folded(),
                new HashSet<>(),
                null,
                Scope.byFoldedName(columns),
                Map.of(),
                null,
                new HashSet<>(),
                new HashSet<>()));
  }

  private void relation(
      Source source,
      @Nullable Name schema,
      Name name,
      Select.Plain query,
      Context outerContext,
      Scope scope) {
    Name exposedName = source.alias() == null ? name : source.alias();
    switch (find(schema, name, outerContext)) {
      case Catalog.Table table -> {
        var read = new LinkedHashSet<String>();
        tables.add(new Use(table, source, query, outerContext.view, read));
        scope
            .sources()
            .add(
                new VisibleSource(
                    source,
                    exposedName.folded(),
                    new HashSet<>(),
                    table.schema(),
                    Scope.byFoldedName(table.columns()),
                    Scope.byFoldedName(table.hidden()),
                    table.rowid(),
                    new HashSet<>(),
                    read));
      }
      case Catalog.View view -> {
        view(view, outerContext);
        addDerivedTable(source, exposedName, view.columns(), scope);
      }
    }
  }

  private Relation find(@Nullable Name schema, Name name, Context outerContext) {
    if (++relationCount > TABLES_MAX) {
      throw tooLarge("query and its views read more than " + TABLES_MAX + " tables", name);
    }
    Relation relation =
        catalog.relation(schema == null ? outerContext.schema : schema.text(), name.text());
    if (relation == null) {
      throw new UnresolvedNameException(
          "no such table: " + (schema == null ? "" : schema.text() + ".") + name.text(),
          name.span());
    }
    return relation;
  }

  private static MalformedSqlException tooLarge(String message, Name name) {
    return new MalformedSqlException(
        MalformedSqlException.Code.TOO_LARGE, message, name.span().start());
  }

  private void view(Catalog.View view, Context outerContext) {
    if (!(Sql.parse(view.sql()) instanceof Command.CreateView create)) {
      throw new IllegalArgumentException("not a CREATE VIEW statement: " + view.sql());
    }
    // A view in a database file can reference only that file; a temporary view can reference any.
    String schema = view.schema().equals("temp") ? null : view.schema();
    select(
        create.select(),
        new Context(
            null, null, outerContext.view == null ? view.name() : outerContext.view, schema),
        null);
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
          .forEach(
              (folded, name) -> {
                if (table != null || !visible.merged().contains(folded)) {
                  var column =
                      new Expression.Column(
                          null, qualifier(visible, folded, table, scope), Name.of(name));
                  visible.use(folded);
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
          table == null ? "no tables specified" : "no such table: " + table.text(), star.span());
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
    String function = functionOf(node);
    if (function != null) {
      functions.add(function);
    }
    if (node instanceof Select select) {
      select(select, context, null);
    } else if (node instanceof Expression.Column column) {
      column(column, context.scope);
    } else {
      if (node instanceof Expression.InTable in) {
        inTable(in, context);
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

  /// `x IN table` reads the table as `x IN (SELECT * FROM table)` does.
  private void inTable(Expression.InTable in, Context context) {
    CommonTables found = in.schema() == null ? tablesWith(in.table(), context.commonTables) : null;
    if (found != null) {
      commonTable(in.table(), found, context);
      return;
    }
    switch (find(in.schema(), in.table(), context)) {
      case Catalog.Table table ->
          tables.add(new Use(table, in, null, context.view, new HashSet<>(table.columns())));
      case Catalog.View view -> view(view, context);
    }
  }

  /// Returns SQLite's name for the function that a node calls, or null.
  private static @Nullable String functionOf(Node node) {
    if (node instanceof Expression.Call call) {
      return call.function().folded();
    }
    if (node instanceof Expression.Like like) {
      return like.matcher().name().toLowerCase(Locale.ROOT);
    }
    if (node instanceof Expression.CurrentTime now) {
      return "current_" + now.part().name().toLowerCase(Locale.ROOT);
    }
    return node instanceof Expression.Binary binary
            && (binary.operator() == Expression.BinaryOperator.JSON
                || binary.operator() == Expression.BinaryOperator.JSON_VALUE)
        ? binary.operator().sql
        : null;
  }
}
