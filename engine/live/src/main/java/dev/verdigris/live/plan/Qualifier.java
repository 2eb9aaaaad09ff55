package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import dev.verdigris.sql.resolver.Resolution;
import dev.verdigris.sql.resolver.Resolution.ColumnUse;
import dev.verdigris.sql.resolver.Resolver;
import dev.verdigris.sql.resolver.UnresolvedNameException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Rewrites a query into an equivalent form in which no expression depends on its scope.
///
/// Every source gets a unique alias, every column is qualified with its source, every result column
/// is named, and `*`, `USING`, `NATURAL` and `WITH` are expanded.
final class Qualifier extends Rewriter {
  /// The limit on sources. A common table expression is inlined at each use, which can grow
  /// exponentially.
  static final int SOURCES_MAX = 64;

  /// @param tables the tables by alias
  /// @param outer the aliases of the sources that an outer join can make NULL
  record Qualified(Select select, Map<String, Catalog.Table> tables, Set<String> outer) {}

  /// The common table expressions of one `WITH` clause, and the enclosing scope.
  private record CteScope(List<With.Table> tables, @Nullable CteScope enclosing) {}

  private final Catalog catalog;
  private final Resolution names;
  private final Map<String, Catalog.Table> tables = new HashMap<>();
  private final Set<String> outer = new HashSet<>();
  private final Set<With.Table> inlining = Collections.newSetFromMap(new IdentityHashMap<>());

  /// The current alias of each source. A source in a `WITH` clause gets a new alias each time it is
  /// inlined.
  private final IdentityHashMap<Source, String> aliases = new IdentityHashMap<>();

  /// The columns of each source, by alias.
  private final Map<String, List<Name>> columns = new HashMap<>();

  /// The result columns that can be referenced, by case-folded alias, with the innermost query
  /// first.
  private final Deque<Map<String, Expression>> results = new ArrayDeque<>();

  private @Nullable CteScope cteScope;
  private int count;

  private Qualifier(Catalog catalog, Resolution names) {
    this.catalog = catalog;
    this.names = names;
  }

  /// @throws NotIncrementalException if the query uses an unsupported construct
  static Qualified qualify(Select select, Catalog catalog) {
    try {
      var qualifier = new Qualifier(catalog, Resolver.resolve(select, catalog));
      Select qualified = qualifier.select(select);
      return new Qualified(qualified, Map.copyOf(qualifier.tables), Set.copyOf(qualifier.outer));
      // SQLite compiled the query, so the name exists but is not in the catalog.
    } catch (UnresolvedNameException unknown) {
      throw new NotIncrementalException("the query reads a view or a table-valued function");
    }
  }

  // Queries.

  @Override
  public Select select(Select select) {
    CteScope savedScope = cteScope;
    if (select.with() != null) {
      cteScope = new CteScope(select.with().tables(), savedScope);
    }
    var arms = new ArrayList<Select.Arm>();
    for (Select.Arm arm : select.arms()) {
      results.push(new HashMap<>());
      arms.add(new Select.Arm(arm.operator(), core(arm.core()), Span.SYNTHETIC));
      results.pop();
    }
    results.push(new HashMap<>());
    Select.Core core = core(select.core());
    List<OrderTerm> orderBy =
        arms.isEmpty()
            ? select.orderBy().stream().map(this::resultOrder).toList()
            : select.orderBy();
    Select.Limit limit = select.limit() == null ? null : limit(select.limit());
    results.pop();
    cteScope = savedScope;
    return new Select(null, core, arms, orderBy, limit, Span.SYNTHETIC);
  }

  @Override
  public Select.Core core(Select.Core core) {
    if (!(core instanceof Select.Plain plain)) {
      return super.core(core);
    }
    if (!plain.windows().isEmpty()) {
      throw new NotIncrementalException("the query has a WINDOW clause");
    }
    From from = plain.from() == null ? null : from(plain.from());
    List<ResultColumn> columns = columns(plain.columns());
    for (ResultColumn column : columns) {
      var single = (ResultColumn.Single) column;
      if (single.alias() != null) {
        results.element().putIfAbsent(single.alias().folded(), single.expression());
      }
    }
    Expression where = plain.where() == null ? null : expression(plain.where());
    List<Expression> groupBy =
        plain.groupBy().stream()
            .map(term ->
                ordinal(term) > 0 && ordinal(term) <= columns.size()
                    ? ((ResultColumn.Single) columns.get(ordinal(term) - 1)).expression()
                    : expression(term))
            .toList();
    Expression having = plain.having() == null ? null : expression(plain.having());
    return new Select.Plain(
        plain.distinct(), columns, from, where, groupBy, having, List.of(), Span.SYNTHETIC);
  }

  /// Gives every result column a unique name, as SQLite does for a subquery.
  private List<ResultColumn> columns(List<ResultColumn> written) {
    var usedNames = new HashSet<String>();
    var named = new ArrayList<ResultColumn>();
    for (ResultColumn column : written) {
      for (ResultColumn.Single single : names.expanded(column)) {
        String wanted = nameOf(single);
        String name = wanted;
        for (int i = 1; !usedNames.add(Name.of(name).folded()); i++) {
          name = wanted + ":" + i;
        }
        named.add(new ResultColumn.Single(expression(single.expression()), Name.of(name)));
      }
    }
    return named;
  }

  private String nameOf(ResultColumn.Single single) {
    if (single.alias() != null) {
      return single.alias().text();
    }
    if (withoutCollation(single.expression()) instanceof Expression.Column column) {
      ColumnUse use = names.column(column);
      return use == null ? column.name().text() : use.name();
    }
    return single.span().text();
  }

  /// Leaves a term unchanged if it is a column number or the name of a result column.
  private OrderTerm resultOrder(OrderTerm term) {
    Expression bare = withoutCollation(term.expression());
    boolean result =
        bare instanceof Expression.Column column
            && column.table() == null
            && results.element().containsKey(column.name().folded());
    return result || ordinal(bare) > 0 ? term : orderTerm(term);
  }

  static Expression withoutCollation(Expression expression) {
    Expression bare = expression;
    while (bare instanceof Expression.Collate collate) {
      bare = collate.left();
    }
    return bare;
  }

  /// Returns the column number that the term specifies, or 0 if it is not one.
  static int ordinal(Expression term) {
    return term instanceof Expression.Literal(var kind, var text, _)
            && kind == Expression.Literal.Kind.INTEGER
            && text.length() < 6
            && text.chars().allMatch(Character::isDigit)
        ? Integer.parseInt(text)
        : 0;
  }

  // Sources.

  @Override
  public From from(From from) {
    if (from.first() instanceof Source.Group(var inner, var alias, _) && alias == null) {
      var joins = new ArrayList<>(inner.joins());
      joins.addAll(from.joins());
      return from(new From(inner.first(), joins, Span.SYNTHETIC));
    }
    var left = new ArrayList<Source>(List.of(from.first()));
    Source first = source(from.first());
    var joins = new ArrayList<Join>();
    for (Join join : from.joins()) {
      joins.add(join(join, left));
      left.add(join.source());
    }
    return new From(first, joins, Span.SYNTHETIC);
  }

  private Join join(Join join, List<Source> left) {
    Source source = source(join.source());
    if (join.kind() == Join.Kind.LEFT || join.kind() == Join.Kind.FULL) {
      outer.add(aliasOf(join.source()));
    }
    if (join.kind() == Join.Kind.RIGHT || join.kind() == Join.Kind.FULL) {
      left.forEach(one -> outer.add(aliasOf(one)));
    }
    Expression on =
        join.condition() instanceof Join.On(var condition, _)
            ? expression(condition)
            : impliedCondition(join, left);
    return new Join(
        join.kind() == Join.Kind.CROSS ? Join.Kind.INNER : join.kind(),
        source,
        on == null ? null : new Join.On(on));
  }

  /// Returns the join condition that `USING` or `NATURAL` implies.
  private @Nullable Expression impliedCondition(Join join, List<Source> left) {
    String right = aliasOf(join.source());
    List<Name> shared =
        join.condition() instanceof Join.Using(var columns, _)
            ? columns
            : join.natural()
                ? columnsOf(right).stream()
                    .filter(name -> left.stream().anyMatch(one -> has(one, name)))
                    .toList()
                : List.of();
    if (!shared.isEmpty() && outer.contains(aliasOf(left.getFirst()))) {
      throw new NotIncrementalException("the query has a RIGHT or FULL join with USING");
    }
    Expression equal = null;
    for (Name name : shared) {
      String first =
          left.stream().filter(one -> has(one, name)).findFirst().map(this::aliasOf).orElseThrow();
      equal =
          Expression.and(
              equal,
              Terms.equal(Terms.column(first, name.text()), Terms.column(right, name.text())));
    }
    return equal;
  }

  private boolean has(Source source, Name column) {
    return columnsOf(aliasOf(source)).stream().anyMatch(column::is);
  }

  private List<Name> columnsOf(String alias) {
    return columns.getOrDefault(alias, List.of());
  }

  @Override
  public Source source(Source source) {
    return switch (source) {
      case Source.Table table -> table(table);
      case Source.Subselect(var select, _, _) -> subselect(select(select), source);
      case Source.Function(_, var name, var arguments, _, _) -> {
        List<Expression> values = arguments.stream().map(this::expression).toList();
        yield new Source.Function(null, name, values, Name.of(assignAlias(source)), Span.SYNTHETIC);
      }
      case Source.Group _ ->
          throw new NotIncrementalException("the query has a parenthesized join");
    };
  }

  private Source table(Source.Table table) {
    for (CteScope scope = table.schema() == null ? cteScope : null;
        scope != null;
        scope = scope.enclosing()) {
      for (With.Table cte : scope.tables()) {
        if (cte.name().is(table.name())) {
          return inlineCte(cte, scope, table);
        }
      }
    }
    Catalog.Table definition = catalog.find(table.name().text());
    if (definition == null) {
      throw new IllegalStateException("resolved table is missing from the catalog: " + table.sql());
    }
    String alias = assignAlias(table);
    tables.put(alias, definition);
    columns.put(alias, definition.columns().stream().map(one -> Name.of(one.name())).toList());
    return new Source.Table(null, Name.of(definition.name()), Name.of(alias));
  }

  private Source inlineCte(With.Table cte, CteScope where, Source.Table use) {
    if (!inlining.add(cte)) {
      throw new NotIncrementalException("the query is recursive");
    }
    CteScope savedScope = cteScope;
    cteScope = where;
    Select inner = select(cte.select());
    cteScope = savedScope;
    inlining.remove(cte);
    if (!cte.columns().isEmpty()) {
      inner = renamed(inner, cte.columns());
    }
    return subselect(inner, use);
  }

  private Source subselect(Select inner, Source written) {
    String alias = assignAlias(written);
    if (inner.core() instanceof Select.Plain plain) {
      columns.put(
          alias,
          plain.columns().stream()
              .map(column -> ((ResultColumn.Single) column).alias())
              .filter(Objects::nonNull)
              .toList());
    }
    return new Source.Subselect(inner, Name.of(alias));
  }

  private static Select renamed(Select select, List<Name> names) {
    if (!(select.core() instanceof Select.Plain plain)) {
      throw new NotIncrementalException("a WITH clause uses VALUES");
    }
    var columns = new ArrayList<ResultColumn>();
    for (int i = 0; i < names.size(); i++) {
      columns.add(
          new ResultColumn.Single(
              ((ResultColumn.Single) plain.columns().get(i)).expression(), names.get(i)));
    }
    return select.withCore(plain.withColumns(columns));
  }

  /// Assigns the next alias to a source.
  private String assignAlias(Source source) {
    if (++count > SOURCES_MAX) {
      throw new NotIncrementalException(
          "the query has more than " + SOURCES_MAX + " tables and subqueries in FROM");
    }
    String alias = "s" + count;
    aliases.put(source, alias);
    return alias;
  }

  private String aliasOf(Source source) {
    String alias = aliases.get(source);
    if (alias == null) {
      throw new IllegalStateException("source has no alias yet: " + source.sql());
    }
    return alias;
  }

  // Columns.

  @Override
  public Expression expression(Expression expression) {
    return switch (expression) {
      case Expression.Column column -> column(column);
      case Expression.InTable _ ->
          throw new NotIncrementalException("the query uses IN with a table name");
      case Expression.Call call when Aggregates.isAggregate(call) -> {
        rejectOuterAggregate(call);
        yield super.expression(call);
      }
      default -> super.expression(expression);
    };
  }

  /// Rejects an aggregate in a subquery that uses only columns of an outer query, because SQL
  /// assigns it to that outer query.
  private void rejectOuterAggregate(Expression.Call aggregate) {
    var uses = new ArrayList<ColumnUse>();
    aggregate.walk(node -> {
      if (node instanceof Expression.Column column && names.column(column) != null) {
        uses.add(names.column(column));
      }
      return !(node instanceof Select);
    });
    if (!uses.isEmpty() && uses.stream().allMatch(ColumnUse::correlated)) {
      throw new NotIncrementalException("a subquery contains an aggregate of an outer query");
    }
  }

  private Expression column(Expression.Column column) {
    ColumnUse use = names.column(column);
    if (use != null) {
      String alias = aliasOf(use.source());
      Catalog.Table table = tables.get(alias);
      if (table != null && table.find(use.name()) == null) {
        throw new NotIncrementalException("the query reads a rowid that is not a declared column");
      }
      return Terms.column(alias, use.name());
    }
    if (column.table() == null) {
      for (Map<String, Expression> resultColumns : results) {
        Expression result = resultColumns.get(column.name().folded());
        if (result != null) {
          return result;
        }
      }
    }
    return column; // A constant.
  }
}
