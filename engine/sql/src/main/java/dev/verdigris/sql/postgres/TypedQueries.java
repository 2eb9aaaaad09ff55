package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Over;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import dev.verdigris.sql.postgres.PostgresCommand.Output;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
import dev.verdigris.sql.postgres.Scope.KnownColumn;
import dev.verdigris.sql.postgres.SqlType.Kind;
import dev.verdigris.sql.postgres.TypedTranslator.NamedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Translates the queries of the `postgres` dialect: their result types, grouping, ordering and set
/// operations.
final class TypedQueries {
  private final TypedTranslator translator;
  private final Coercions coercions;
  private final TypedComparisons comparisons;
  private final TypedCalls calls;
  private final IdentityHashMap<Select, List<Output>> outputs = new IdentityHashMap<>();

  /// The core that is being translated.
  private Core current = new Core();

  /// Who receives the rows of a query, which determines the names and forms of its columns.
  private enum Use {
    CLIENT,
    /// An enclosing query, which references the columns by their names.
    SOURCE,
    /// An expression, which references the columns by their positions.
    OPERAND
  }

  /// A `SELECT` or `VALUES` whose values are translated but not yet converted to the result types.
  private static final class Core {
    final List<String> names = new ArrayList<>();
    final List<List<Expression>> rows = new ArrayList<>();
    final List<Expression> groupKeys = new ArrayList<>();
    final List<Expression> distinctOn = new ArrayList<>();
    List<ResultColumn> written = List.of();

    /// The other clauses; null for `VALUES`.
    Select.@Nullable Plain clauses;

    /// Set while the select list is translated.
    @Nullable SetReturningFunctions sets;

    /// Set if a `*` stands for unknown columns, so that SQLite must expand it.
    @Nullable List<ResultColumn> unexpanded;

    final List<Output> unexpandedOutputs = new ArrayList<>();
    boolean isAggregated;
    boolean returnsSets;

    List<Expression> values() {
      return rows.getFirst();
    }

    boolean hasVolatileValue() {
      return written.stream().anyMatch(TypedCalls::isVolatile);
    }
  }

  /// A query in an expression.
  ///
  /// @param columns references to its columns from an enclosing query; empty if they are unknown
  record Operand(Select select, List<Expression> columns, boolean hasOneRowAtMost) {}

  TypedQueries(
      TypedTranslator translator,
      Coercions coercions,
      TypedComparisons comparisons,
      TypedCalls calls) {
    this.translator = translator;
    this.coercions = coercions;
    this.comparisons = comparisons;
    this.calls = calls;
  }

  List<Output> outputs(Select select) {
    return outputs.getOrDefault(select, List.of());
  }

  @Nullable SetReturningFunctions sets() {
    return current.sets;
  }

  void markAggregated() {
    current.isAggregated = true;
  }

  /// Returns the value that has an alias in the current select list, or null. Only SQLite lets
  /// expressions use an alias.
  @Nullable Expression aliased(Name name) {
    boolean isAlias =
        current.written.stream()
            .anyMatch(
                column -> column instanceof ResultColumn.Single single && name.is(single.alias()));
    return isAlias
        ? current.values().get(position(new Column(null, null, name), current, "alias"))
        : null;
  }

  // The uses of a query.

  Select result(Select written) {
    return query(written, Use.CLIENT, List.of(), _ -> {}).select();
  }

  Select source(Select written) {
    return query(written, Use.SOURCE, List.of(), _ -> {}).select();
  }

  Operand operand(Select written) {
    return query(written, Use.OPERAND, List.of(), _ -> {});
  }

  /// Translates a query whose rows are stored in the given columns.
  Select stored(Select written, List<TypeHint> targets) {
    Operand query = query(written, Use.OPERAND, targets, _ -> {});
    if (targets.isEmpty() || isAssignedInPlace(written) && !query.columns.isEmpty()) {
      return query.select;
    }
    if (query.columns.isEmpty()) {
      throw new UnsupportedSqlException(
          "the columns that * stands for are unknown here; check the table's name, or list the"
              + " columns");
    }
    return over(query.select, translator.assigned(query.columns, targets));
  }

  /// Returns whether a query returns the same rows if its values are converted in its select list.
  private static boolean isAssignedInPlace(Select written) {
    return written.arms().isEmpty()
        && !(written.core() instanceof Select.Plain plain
            && (plain.distinct() || DistinctOn.of(plain) != null));
  }

  /// Translates a subquery that is used as a value.
  Expression scalar(Select written) {
    Operand query = operand(written);
    if (query.columns.size() > 1) {
      throw new UnsupportedSqlException("42601", "subquery must return only one column");
    }
    if (query.columns.isEmpty()) {
      return new Expression.Subquery(query.select);
    }
    return value(query, query.columns.getFirst());
  }

  /// Translates a subquery that is compared with a row.
  Expression row(Select written) {
    Operand query = operand(written);
    return new Expression.Row(query.columns.stream().map(column -> value(query, column)).toList());
  }

  /// Returns one column of a query that must not have more than one row.
  private Expression value(Operand query, Expression column) {
    Select select =
        query.hasOneRowAtMost && query.columns.size() == 1
            ? query.select
            : over(
                query.select,
                List.of(
                    coercions.call(
                        CallSpec.AGGREGATE,
                        "$single",
                        0,
                        List.of(column),
                        List.of(SqlType.DYNAMIC),
                        SqlType.DYNAMIC)));
    return translator.types.record(new Expression.Subquery(select), translator.types.of(column));
  }

  /// Translates `ARRAY(SELECT ...)`.
  Expression array(Select written) {
    Operand query = operand(written);
    if (query.columns.size() != 1) {
      throw new UnsupportedSqlException("42601", "subquery must return only one column");
    }
    SqlType element = coercions.typeOf(query.columns.getFirst());
    Expression elements =
        coercions.call(
            CallSpec.AGGREGATE, "array_agg", 0, query.columns, List.of(element), element.array());
    return coercions.typed(
        new Expression.Subquery(
            over(query.select, List.of(Casts.call("coalesce", elements, Literal.text("[]"))))),
        element.array());
  }

  /// Returns a query that computes values from the rows of another.
  static Select over(Select query, List<Expression> values) {
    List<ResultColumn> columns =
        values.stream().<ResultColumn>map(value -> new ResultColumn.Single(value, null)).toList();
    return new Select(new Select.Plain(columns, new From(new Source.Subselect(query, null)), null));
  }

  With with(With with) {
    var tables = new ArrayList<With.Table>();
    Scope scope = translator.scope();
    for (With.Table table : with.tables()) {
      // A recursive reference has the types of the first operand of the UNION.
      Select select =
          query(
                  table.select(),
                  Use.SOURCE,
                  List.of(),
                  first -> {
                    if (with.recursive() || translator.columns(table.name().text()) == null) {
                      scope.addCte(table.name(), Scope.columns(first, table.columns()));
                    }
                  })
              .select();
      List<KnownColumn> columns = Scope.columns(outputs(select), table.columns());
      scope.addCte(table.name(), columns);
      List<Name> names =
          columns == null || table.columns().isEmpty() || table.columns().size() > columns.size()
              ? table.columns()
              : uniqueNames(columns.stream().map(KnownColumn::name).toList()).stream()
                  .map(Name::of)
                  .toList();
      tables.add(new With.Table(table.name(), names, table.materialized(), select, table.span()));
    }
    return new With(with.recursive(), tables, with.span());
  }

  /// Numbers the names that occur more than once.
  static List<String> uniqueNames(List<String> names) {
    var counts = new HashMap<String, Integer>();
    var unique = new ArrayList<String>();
    for (String name : names) {
      int count = counts.merge(Name.folded(name), 1, Integer::sum);
      unique.add(count == 1 ? name : name + ':' + (count - 1));
    }
    return unique;
  }

  // Queries.

  /// @param targets the columns that store the rows; empty if they are not stored
  /// @param afterFirst receives the columns of a compound query's first operand
  private Operand query(
      Select original, Use use, List<TypeHint> targets, Consumer<List<Output>> afterFirst) {
    Select written = withIntersectionsFirst(original);
    Core outerCore = current;
    Scope queryScope = new Scope(translator.scope());
    Scope outerScope = translator.enter(queryScope);
    With with = written.with() == null ? null : with(written.with());
    Core first = core(written.core());
    var cores = new ArrayList<>(List.of(first));
    if (!written.arms().isEmpty()) {
      afterFirst.accept(
          first.unexpanded != null ? first.unexpandedOutputs : describe(first, resultTypes(cores)));
    }
    for (Select.Arm arm : written.arms()) {
      translator.enter(queryScope);
      cores.add(core(arm.core()));
    }
    if (cores.size() == 1) {
      for (List<Expression> row : first.rows) {
        for (int i = 0; i < Math.min(row.size(), targets.size()); i++) {
          SqlType target = coercions.typeOf(targets.get(i));
          boolean adoptsTarget =
              coercions.typeOf(row.get(i)).is(Kind.UNKNOWN) && !isAssignedInPlace(written);
          row.set(i, adoptsTarget ? coercions.coerce(row.get(i), target) : row.get(i));
        }
      }
    }
    Operand query =
        cores.size() == 1 && first.clauses != null
            ? simple(written, first, use, isAssignedInPlace(written) ? targets : List.of())
            : compound(written, cores, use, isAssignedInPlace(written) ? targets : List.of());
    translator.enter(queryScope);
    Select.Limit limit = written.limit() == null ? null : limit(written.limit());
    if (use == Use.SOURCE
        && (limit == null || limit.offset() == null)
        && cores.stream().anyMatch(Core::hasVolatileValue)
        && cores.getLast().clauses != null) {
      // An offset keeps SQLite from evaluating a column once for each reference to it.
      limit =
          new Select.Limit(
              limit == null ? Literal.integer(-1) : limit.count(),
              Literal.integer(0),
              false,
              Span.SYNTHETIC);
    }
    Select select = query.select.withWith(with).withLimit(limit);
    outputs.put(select, outputs(query.select));
    translator.enter(outerScope);
    current = outerCore;
    boolean hasLimitOne =
        written.limit() != null
            && written.limit().count() instanceof Literal count
            && count.text().equals("1");
    return new Operand(select, query.columns, query.hasOneRowAtMost || hasLimitOne);
  }

  /// Nests each `INTERSECT` that follows another operator, because it binds more tightly in
  /// PostgreSQL.
  private static Select withIntersectionsFirst(Select select) {
    var arms = new ArrayList<Select.Arm>();
    for (Select.Arm arm : select.arms()) {
      if (arm.operator() != Select.SetOperator.INTERSECT
          || arms.isEmpty()
          || arms.getLast().operator() == Select.SetOperator.INTERSECT) {
        arms.add(arm);
        continue;
      }
      Select.Arm previous = arms.removeLast();
      var nested = new Source.Subselect(new Select(previous.core()).withArms(List.of(arm)), null);
      arms.add(
          new Select.Arm(
              previous.operator(),
              new Select.Plain(
                  List.of(new ResultColumn.All(Span.SYNTHETIC)), new From(nested), null),
              previous.span()));
    }
    return select.withArms(arms);
  }

  /// Translates a core and leaves its scope current, because `ORDER BY` needs it.
  private Core core(Select.Core written) {
    var core = new Core();
    current = core;
    translator.enter(new Scope(translator.scope()));
    if (written instanceof Select.Plain plain) {
      plain(plain, core);
      return core;
    }
    for (Select.Tuple tuple : ((Select.Values) written).tuples()) {
      core.rows.add(
          tuple.values().stream()
              .map(translator::expression)
              .collect(Collectors.toCollection(ArrayList::new)));
    }
    core.values().forEach(_ -> core.names.add("column" + (core.names.size() + 1)));
    return core;
  }

  private void plain(Select.Plain original, Core core) {
    DistinctOn distinctOn = DistinctOn.of(original);
    Select.Plain written = distinctOn == null ? original : distinctOn.rest();
    From from = written.from() == null ? null : translator.from(written.from());
    var sets = new SetReturningFunctions(translator.types);
    core.sets = sets;
    selectList(written.columns(), from == null ? null : translator.starColumns(), core);
    core.sets = null;
    core.written = written.columns();
    core.returnsSets = !sets.isEmpty();
    Expression where = written.where() == null ? null : translator.condition(written.where());
    var groupBy = new ArrayList<Expression>();
    for (Expression term : written.groupBy()) {
      boolean isInputColumn =
          term instanceof Column column && translator.scope().mayHave(column.name());
      Expression key = isInputColumn ? translator.expression(term) : term(term, core, "GROUP BY");
      core.groupKeys.add(key);
      groupBy.add(notAPosition(comparisons.groupKey(key)));
    }
    Expression having =
        written.having() == null
            ? null
            : coercions.condition(translator.expression(written.having()), "HAVING");
    core.isAggregated |= having != null || !groupBy.isEmpty();
    if (core.isAggregated && core.returnsSets) {
      throw new UnsupportedSqlException(
          "set-returning functions are not supported in the select list of a grouped query; move"
              + " them to FROM");
    }
    if (distinctOn != null) {
      var terms =
          (Expression.Call) ((ResultColumn.Single) original.columns().getFirst()).expression();
      terms.arguments().forEach(term -> core.distinctOn.add(term(term, core, "DISTINCT ON")));
    }
    List<Select.NamedWindow> windows =
        written.windows().stream()
            .map(
                named ->
                    new Select.NamedWindow(
                        named.name(), calls.window(named.window()), named.span()))
            .toList();
    core.clauses =
        new Select.Plain(
            written.distinct(),
            List.of(),
            core.returnsSets ? sets.joined(from) : from,
            where,
            groupBy,
            having,
            windows,
            written.span());
    var checked = new ArrayList<Node>(core.values());
    if (having != null) {
      checked.add(having);
    }
    checkGrouping(core, checked);
  }

  private void checkGrouping(Core core, List<? extends Node> translated) {
    if (core.isAggregated) {
      var grouping = new Grouping(translator, translator.scope().relations(), core.groupKeys);
      translated.forEach(grouping::check);
    }
  }

  /// @param star what `*` expands to; null if that is unknown
  private void selectList(List<ResultColumn> written, @Nullable List<NamedValue> star, Core core) {
    var values = new ArrayList<Expression>();
    var unexpanded = new ArrayList<ResultColumn>();
    boolean isKnown = true;
    for (ResultColumn column : written) {
      List<NamedValue> expanded =
          switch (column) {
            case ResultColumn.Single single ->
                List.of(new NamedValue(name(single), translator.expression(single.expression())));
            case ResultColumn.All _ -> star;
            case ResultColumn.AllOf all ->
                translator.scope().relations().stream()
                    .filter(relation -> all.table().is(relation.name()))
                    .findFirst()
                    .map(translator::columnsOf)
                    .orElse(null);
          };
      if (expanded == null) {
        isKnown = false;
        unexpanded.add(column);
        core.unexpandedOutputs.add(new Output(null, TypeHint.UNKNOWN));
        continue;
      }
      for (NamedValue each : expanded) {
        if (each.value() instanceof Expression.Row) {
          throw new UnsupportedSqlException(
              "a row is not supported as a result; list its values as columns");
        }
        core.names.add(each.name());
        values.add(each.value());
        unexpanded.add(new ResultColumn.Single(each.value(), Name.of(each.name())));
        core.unexpandedOutputs.add(new Output(each.name(), translator.types.of(each.value())));
      }
    }
    core.rows.add(values);
    core.unexpanded = isKnown ? null : unexpanded;
  }

  /// Returns a column's name. PostgreSQL folds an alias unless it is quoted.
  private String name(ResultColumn.Single column) {
    Name alias = column.alias();
    // A column that SQLite declares with uppercase letters keeps the spelling of the query.
    if (alias == null
        && column.expression() instanceof Column reference
        && reference.name().quotes() == Name.Quotes.NONE) {
      Scope.Relation owner = translator.owner(reference);
      Scope.KnownColumn known = owner == null ? null : owner.column(reference.name());
      if (known != null && known.name().equals(reference.name().folded())) {
        return known.name();
      }
    }
    return alias != null && alias.quotes() == Name.Quotes.NONE
        ? alias.folded()
        : ResultNames.of(column);
  }

  /// Translates a term that may be the position or name of a result column.
  private Expression term(Expression written, Core core, String clause) {
    int position = position(written, core, clause);
    return position < 0 ? translator.expression(written) : core.values().get(position);
  }

  /// Returns the index of the result column that a term references, or -1.
  private int position(Expression term, Core core, String clause) {
    if (term instanceof Literal literal && literal.kind() == Literal.Kind.INTEGER) {
      if (core.unexpanded != null) {
        throw new UnsupportedSqlException(
            "a position in " + clause + " is not supported with this *; use the column's name");
      }
      int position = literal.text().matches("\\d{1,9}") ? Integer.parseInt(literal.text()) : 0;
      if (position < 1 || position > core.names.size()) {
        throw new UnsupportedSqlException(
            "42P10", clause + " position " + literal.text() + " is not in select list");
      }
      return position - 1;
    }
    int found = -1;
    for (int i = 0;
        term instanceof Column column && column.table() == null && i < core.names.size();
        i++) {
      if (column.name().is(core.names.get(i))) {
        if (found >= 0
            && !canonical(core.values().get(found)).equals(canonical(core.values().get(i)))) {
          throw new UnsupportedSqlException(
              "42702", clause + " \"" + column.name().text() + "\" is ambiguous");
        }
        found = i;
      }
    }
    return found;
  }

  private String canonical(Expression value) {
    return Grouping.canonical(translator, value);
  }

  /// Keeps SQLite from reading a constant key as the position of a result column.
  private static Expression notAPosition(Expression key) {
    Expression inner = key instanceof Expression.Collate collate ? collate.left() : key;
    // SQLite's parser also folds some tests to a constant.
    boolean mayBeConstant =
        inner instanceof Literal
            || inner instanceof Expression.InList
            || inner instanceof Expression.Binary test
                && (test.operator() == BinaryOperator.IS
                    || test.operator() == BinaryOperator.IS_NOT
                    || test.operator() == BinaryOperator.AND);
    return mayBeConstant ? Casts.call("coalesce", inner, Literal.NULL) : key;
  }

  private Operand simple(Select written, Core core, Use use, List<TypeHint> targets) {
    Select.Plain clauses = Objects.requireNonNull(core.clauses);
    List<Expression> sorted =
        written.orderBy().stream().map(term -> term(term.expression(), core, "ORDER BY")).toList();
    checkGrouping(core, sorted);
    requireSortedByKeys(core.distinctOn, sorted);
    var orderBy = new ArrayList<OrderTerm>();
    for (Expression value : sorted) {
      if (clauses.distinct()
          && core.unexpanded == null
          && core.values().stream().map(this::canonical).noneMatch(canonical(value)::equals)) {
        throw new UnsupportedSqlException(
            "42P10", "for SELECT DISTINCT, ORDER BY expressions must appear in select list");
      }
      orderBy.add(orderTerm(value, written.orderBy().get(orderBy.size())));
    }
    if (core.unexpanded != null) {
      if (!core.distinctOn.isEmpty()) {
        throw new UnsupportedSqlException(
            "DISTINCT ON is not supported with this *; list the columns explicitly");
      }
      return unexpanded(
          new Select(clauses.withColumns(core.unexpanded)).withOrderBy(orderBy), core);
    }
    var values = new ArrayList<Expression>();
    var described = new ArrayList<Output>();
    for (Expression raw : core.values()) {
      int index = values.size();
      boolean isStored = index < targets.size();
      Expression value =
          !isStored && coercions.typeOf(raw).is(Kind.UNKNOWN)
              ? coercions.coerce(raw, SqlType.TEXT)
              : raw;
      Expression shown =
          isStored
              ? coercions.assign(value, targets.get(index))
              : use == Use.CLIENT ? forClient(value) : value;
      described.add(new Output(core.names.get(index), translator.types.of(shown)));
      if (clauses.distinct()) {
        shown = comparisons.groupKey(shown);
      }
      values.add(shown);
    }
    List<ResultColumn> columns = aliased(values, core.names, use);
    Select select =
        core.distinctOn.isEmpty()
            ? new Select(clauses.withColumns(columns)).withOrderBy(orderBy)
            : firstRows(clauses, columns, core.distinctOn, orderBy);
    boolean hasOneRow =
        !core.returnsSets
            && (clauses.from() == null || core.isAggregated && clauses.groupBy().isEmpty());
    return described(select, described, hasOneRow);
  }

  /// `ORDER BY` must list all keys of `DISTINCT ON` before any other value.
  private void requireSortedByKeys(List<Expression> keys, List<Expression> sorted) {
    Set<String> missing =
        keys.stream().map(this::canonical).collect(Collectors.toCollection(HashSet::new));
    Set<String> all = Set.copyOf(missing);
    for (int i = 0; i < sorted.size() && !missing.isEmpty(); i++) {
      String value = canonical(sorted.get(i));
      if (!all.contains(value)) {
        throw new UnsupportedSqlException(
            "42P10", "SELECT DISTINCT ON expressions must match initial ORDER BY expressions");
      }
      missing.remove(value);
    }
  }

  private Operand unexpanded(Select select, Core core) {
    outputs.put(select, core.unexpandedOutputs);
    return new Operand(select, List.of(), false);
  }

  private Operand described(Select select, List<Output> columns, boolean hasOneRowAtMost) {
    outputs.put(select, columns);
    var references = new ArrayList<Expression>();
    for (Output column : columns) {
      int index = references.size();
      Column reference =
          select.core() instanceof Select.Values
              ? new Column(null, null, Name.of("column" + (index + 1)))
              : operandColumn(index);
      references.add(translator.types.record(reference, column.type()));
    }
    return new Operand(select, references, hasOneRowAtMost);
  }

  private static Column operandColumn(int index) {
    return new Column(null, null, Name.of("pg_value_" + index));
  }

  /// Names the columns. A client receives the names separately.
  private static List<ResultColumn> aliased(List<Expression> values, List<String> names, Use use) {
    List<String> unique = use == Use.SOURCE ? uniqueNames(names) : names;
    var columns = new ArrayList<ResultColumn>();
    for (Expression value : values) {
      Name alias =
          switch (use) {
            case CLIENT -> null;
            case SOURCE -> Name.of(unique.get(columns.size()));
            case OPERAND -> operandColumn(columns.size()).name();
          };
      columns.add(new ResultColumn.Single(value, alias));
    }
    return columns;
  }

  /// Translates `DISTINCT ON`: numbers the rows of each key, and keeps the first.
  private Select firstRows(
      Select.Plain clauses,
      List<ResultColumn> columns,
      List<Expression> keys,
      List<OrderTerm> orderBy) {
    var computed = new ArrayList<ResultColumn>();
    Function<Expression, Expression> compute =
        value -> {
          Column column = new Column(null, null, Name.of("pg_first_" + computed.size()));
          computed.add(new ResultColumn.Single(value, column.name()));
          return column;
        };
    var result = new ArrayList<ResultColumn>();
    for (ResultColumn column : columns) {
      var single = (ResultColumn.Single) column;
      result.add(new ResultColumn.Single(compute.apply(single.expression()), single.alias()));
    }
    List<Expression> partition = keys.stream().map(comparisons::groupKey).map(compute).toList();
    List<OrderTerm> order =
        orderBy.stream()
            .map(
                term ->
                    new OrderTerm(
                        compute.apply(term.expression()),
                        term.descending(),
                        term.nulls(),
                        term.span()))
            .toList();
    var number =
        new Expression.Call(
            Name.of("row_number"),
            false,
            false,
            List.of(),
            List.of(),
            null,
            new Over.Window(null, partition, order, null, Span.SYNTHETIC),
            Span.SYNTHETIC);
    Column rank = new Column(null, null, Name.of("pg_rank"));
    var ranked =
        new Select.Plain(
            List.of(
                new ResultColumn.All(Span.SYNTHETIC), new ResultColumn.Single(number, rank.name())),
            new From(new Source.Subselect(new Select(clauses.withColumns(computed)), null)),
            null);
    var isFirst = new Expression.Binary(rank, BinaryOperator.EQUAL, Literal.integer(1));
    return new Select(
            new Select.Plain(
                result, new From(new Source.Subselect(new Select(ranked), null)), isFirst))
        .withOrderBy(order);
  }

  /// Translates `VALUES` and set operations, whose columns have the common type of their values.
  private Operand compound(Select written, List<Core> cores, Use use, List<TypeHint> targets) {
    Core first = cores.getFirst();
    if (cores.stream().anyMatch(core -> core.unexpanded != null || !core.distinctOn.isEmpty())) {
      throw new UnsupportedSqlException(
          "an operand of a set operation has DISTINCT ON, or a * whose columns are unknown; check"
              + " the table's name, list the columns, or use a subquery");
    }
    if (!targets.isEmpty()) {
      Select.Core values =
          rebuilt(
              first,
              use,
              (value, index) ->
                  index < targets.size() ? coercions.assign(value, targets.get(index)) : value);
      return described(
          new Select(values), describe(first, coercions.typesOf(first.values())), false);
    }
    List<SqlType> types = resultTypes(cores);
    boolean comparesRows =
        written.arms().stream().anyMatch(arm -> arm.operator() != Select.SetOperator.UNION_ALL);
    // SQLite orders a compound query only by its columns, so sort keys need an enclosing query.
    boolean isWrapped = use == Use.CLIENT || !written.orderBy().isEmpty();
    var converted = new ArrayList<Select.Core>();
    for (Core core : cores) {
      boolean isCompared = comparesRows || core.clauses != null && core.clauses.distinct();
      converted.add(
          rebuilt(
              core,
              isWrapped ? Use.OPERAND : use,
              (value, index) ->
                  isCompared
                      ? comparisons.equalityKey(value, types.get(index))
                      : coercions.computed(value, types.get(index))));
    }
    var arms = new ArrayList<Select.Arm>();
    written
        .arms()
        .forEach(
            arm ->
                arms.add(
                    new Select.Arm(arm.operator(), converted.get(arms.size() + 1), arm.span())));
    List<Output> columns = describe(first, types);
    Select select = new Select(converted.getFirst()).withArms(arms);
    Operand inner = described(select, columns, false);
    if (!isWrapped) {
      return inner;
    }
    var orderBy = new ArrayList<OrderTerm>();
    for (OrderTerm term : written.orderBy()) {
      // Only SQLite accepts a qualified name.
      Expression key =
          term.expression() instanceof Column column
              ? new Column(null, null, column.name())
              : term.expression();
      int position = position(key, first, "ORDER BY");
      if (position < 0) {
        throw new UnsupportedSqlException(
            "ORDER BY of a set operation can use only the names and positions of result columns");
      }
      orderBy.add(orderTerm(inner.columns.get(position), term));
    }
    List<Expression> values =
        use == Use.CLIENT ? inner.columns.stream().map(this::forClient).toList() : inner.columns;
    var outer =
        new Select.Plain(
            aliased(values, first.names, use), new From(new Source.Subselect(select, null)), null);
    return described(new Select(outer).withOrderBy(orderBy), columns, false);
  }

  private List<SqlType> resultTypes(List<Core> cores) {
    int count = cores.getFirst().names.size();
    if (cores.stream().anyMatch(core -> core.names.size() != count)) {
      throw new UnsupportedSqlException(
          "42601", "each query of a set operation must have the same number of columns");
    }
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                coercions.common(
                    cores.stream()
                        .flatMap(core -> core.rows.stream())
                        .map(row -> row.get(i))
                        .toList(),
                    cores.size() > 1 ? "UNION" : "VALUES"))
        .toList();
  }

  private List<Output> describe(Core core, List<SqlType> types) {
    return IntStream.range(0, types.size())
        .mapToObj(i -> new Output(core.names.get(i), coercions.hint(types.get(i))))
        .toList();
  }

  /// Builds a core with each value converted.
  private static Select.Core rebuilt(
      Core core, Use use, BiFunction<Expression, Integer, Expression> conversion) {
    var tuples = new ArrayList<Select.Tuple>();
    for (List<Expression> row : core.rows) {
      tuples.add(
          new Select.Tuple(
              IntStream.range(0, row.size())
                  .mapToObj(i -> conversion.apply(row.get(i), i))
                  .toList(),
              Span.SYNTHETIC));
    }
    return core.clauses == null
        ? new Select.Values(tuples, Span.SYNTHETIC)
        : core.clauses.withColumns(aliased(tuples.getFirst().values(), core.names, use));
  }

  /// Converts a value to the form that a client receives.
  Expression forClient(Expression raw) {
    Expression value = new Casts(translator).oidToName(raw);
    SqlType type = coercions.typeOf(value);
    if (TypeRules.isUntyped(type)) {
      return type.is(Kind.UNKNOWN) ? coercions.coerce(value, SqlType.TEXT) : value;
    }
    TypeHint hint = translator.types.of(value);
    Expression shown =
        type.is(Kind.BPCHAR)
            ? coercions.internal("$output", SqlType.TEXT, value)
            : type.is(Kind.ARRAY) && type.requireElement().is(Kind.BPCHAR)
                ? coercions.internal("$padded", SqlType.TEXT.array(), value)
                : coercions.computed(value, type);
    if (shown != value) {
      return translator.types.record(shown, coercions.hint(type));
    }
    // SQLite would report the declared type of the column that a converted value comes from.
    boolean hidesColumn =
        (value instanceof Column || value instanceof Expression.Subquery)
            && !(hint instanceof TypeHint.OfColumn);
    return hidesColumn
        ? translator.types.record(new Expression.Unary(UnaryOperator.PLUS, value), hint)
        : value;
  }

  /// Sorts by a translated value. In PostgreSQL, NULL is larger than every other value.
  OrderTerm orderTerm(Expression value, OrderTerm written) {
    OrderTerm.Nulls nulls =
        written.nulls() != OrderTerm.Nulls.DEFAULT
            ? written.nulls()
            : written.descending() ? OrderTerm.Nulls.FIRST : OrderTerm.Nulls.LAST;
    // An index serves only one term that moves the NULLs.
    return new OrderTerm(
        notAPosition(comparisons.sortKey(value)),
        written.descending(),
        translator.isNeverNull(value) ? OrderTerm.Nulls.DEFAULT : nulls,
        written.span());
  }

  Select.Limit limit(Select.Limit written) {
    Expression offset = written.offset();
    return new Select.Limit(
        rowCount(written.count(), "$limit"),
        offset == null ? null : rowCount(offset, "$offset"),
        written.offsetFirst(),
        written.span());
  }

  private Expression rowCount(Expression written, String function) {
    if (written instanceof Literal literal && literal.kind() == Literal.Kind.INTEGER) {
      return written;
    }
    return calls.resolved(
        function, List.of(coercions.cast(translator.expression(written), SqlType.INT8)));
  }
}
