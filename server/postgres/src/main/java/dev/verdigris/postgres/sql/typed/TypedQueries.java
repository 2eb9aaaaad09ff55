package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.DistinctOn;
import dev.verdigris.postgres.sql.translator.Scope;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.postgres.sql.typed.QueryResults.Use;
import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Translates the queries of the `postgres` dialect for each of their uses, with `WITH`, `ORDER BY`
/// and `LIMIT`. [SelectClauses] translates the other clauses, and [SetOperations] combines queries.
final class TypedQueries {
  private final TypedTranslator translator;
  private final Coercions coercions;
  private final TypedComparisons comparisons;
  private final TypedCalls calls;
  private final SelectClauses selects;
  private final SetOperations setOperations;
  private final TypedDistinctOn distinctOn;
  final QueryResults results;

  /// The core that is being translated.
  private QueryCore current = new QueryCore();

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
    this.results = new QueryResults(translator, coercions);
    this.selects = new SelectClauses(translator, coercions, comparisons, calls);
    this.setOperations = new SetOperations(this, coercions, comparisons, selects, results);
    this.distinctOn = new TypedDistinctOn(selects, comparisons);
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
        ? current.values().get(selects.position(new Column(null, null, name), current, "alias"))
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
            over(query.select, List.of(Expression.call("coalesce", elements, Literal.text("[]"))))),
        element.array());
  }

  /// Returns a query that computes values from the rows of another.
  static Select over(Select query, List<Expression> values) {
    List<ResultColumn> columns =
        values.stream().<ResultColumn>map(value -> new ResultColumn.Single(value, null)).toList();
    return Select.of(columns, new Source.Subselect(query, null));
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
      List<KnownColumn> columns = Scope.columns(translator.outputs(select), table.columns());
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
    Select written = SetOperations.withIntersectionsFirst(original);
    QueryCore outerCore = current;
    Scope queryScope = new Scope(translator.scope());
    Scope outerScope = translator.enter(queryScope);
    With with = written.with() == null ? null : with(written.with());
    QueryCore first = core(written.core());
    var cores = new ArrayList<>(List.of(first));
    if (!written.arms().isEmpty()) {
      afterFirst.accept(setOperations.columns(first));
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
            : setOperations.compound(
                written, cores, use, isAssignedInPlace(written) ? targets : List.of());
    translator.enter(queryScope);
    Select.Limit limit = written.limit() == null ? null : limit(written.limit());
    if (use == Use.SOURCE
        && (limit == null || limit.offset() == null)
        && cores.stream().anyMatch(QueryCore::hasVolatileValue)
        && cores.getLast().clauses != null) {
      // An offset keeps SQLite from evaluating a column once for each reference to it.
      limit =
          new Select.Limit(limit == null ? Literal.integer(-1) : limit.count(), Literal.integer(0));
    }
    Select select = query.select.withWith(with).withLimit(limit);
    translator.recordOutputs(select, translator.outputs(query.select));
    translator.enter(outerScope);
    current = outerCore;
    boolean hasLimitOne =
        written.limit() != null
            && written.limit().count() instanceof Literal count
            && count.text().equals("1");
    return new Operand(select, query.columns, query.hasOneRowAtMost || hasLimitOne);
  }

  private QueryCore core(Select.Core written) {
    var core = new QueryCore();
    current = core;
    selects.translate(written, core);
    return core;
  }

  private Operand simple(Select written, QueryCore core, Use use, List<TypeHint> targets) {
    Select.Plain clauses = Objects.requireNonNull(core.clauses);
    List<Expression> sorted =
        written.orderBy().stream()
            .map(term -> selects.term(term.expression(), core, "ORDER BY"))
            .toList();
    selects.checkGrouping(core, sorted);
    distinctOn.requireSortedByKeys(core.distinctOn, sorted);
    var orderBy = new ArrayList<OrderTerm>();
    for (Expression value : sorted) {
      if (clauses.distinct()
          && core.unexpanded == null
          && core.values().stream()
              .map(selects::canonical)
              .noneMatch(selects.canonical(value)::equals)) {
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
      return results.unexpanded(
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
              : use == Use.CLIENT ? results.forClient(value) : value;
      described.add(new Output(core.names.get(index), translator.types.of(shown)));
      if (clauses.distinct()) {
        shown = comparisons.groupKey(shown);
      }
      values.add(shown);
    }
    List<ResultColumn> columns = QueryResults.aliased(values, core.names, use);
    Select select =
        core.distinctOn.isEmpty()
            ? new Select(clauses.withColumns(columns)).withOrderBy(orderBy)
            : distinctOn.firstRows(clauses, columns, core.distinctOn, orderBy);
    boolean hasOneRow =
        !core.returnsSets
            && (clauses.from() == null || core.isAggregated && clauses.groupBy().isEmpty());
    return results.described(select, described, hasOneRow);
  }

  /// Sorts by a translated value. In PostgreSQL, NULL is larger than every other value.
  OrderTerm orderTerm(Expression value, OrderTerm written) {
    OrderTerm.Nulls nulls =
        written.nulls() != OrderTerm.Nulls.DEFAULT
            ? written.nulls()
            : written.descending() ? OrderTerm.Nulls.FIRST : OrderTerm.Nulls.LAST;
    // An index serves only one term that moves the NULLs.
    return new OrderTerm(
        SelectClauses.notAPosition(comparisons.sortKey(value)),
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
