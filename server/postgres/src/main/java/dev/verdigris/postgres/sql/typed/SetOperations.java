package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.typed.QueryResults.Use;
import dev.verdigris.postgres.sql.typed.TypedQueries.Operand;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/// Translates `UNION`, `INTERSECT`, `EXCEPT` and `VALUES` in the `postgres` dialect.
final class SetOperations {
  private final TypedQueries queries;
  private final Coercions coercions;
  private final TypedComparisons comparisons;
  private final SelectClauses selects;
  private final QueryResults results;

  SetOperations(
      TypedQueries queries,
      Coercions coercions,
      TypedComparisons comparisons,
      SelectClauses selects,
      QueryResults results) {
    this.queries = queries;
    this.coercions = coercions;
    this.comparisons = comparisons;
    this.selects = selects;
    this.results = results;
  }

  /// Nests each `INTERSECT` that follows another operator, because it binds more tightly in
  /// PostgreSQL.
  static Select withIntersectionsFirst(Select select) {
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
      arms.add(previous.withCore(Select.all(nested).core()));
    }
    return select.withArms(arms);
  }

  /// Translates `VALUES` and set operations, whose columns have the common type of their values.
  Operand compound(Select written, List<QueryCore> cores, Use use, List<TypeHint> targets) {
    QueryCore first = cores.getFirst();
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
      return results.described(
          new Select(values), describe(first, coercions.typesOf(first.values())), false);
    }
    List<SqlType> types = resultTypes(cores);
    boolean comparesRows =
        written.arms().stream().anyMatch(arm -> arm.operator() != Select.SetOperator.UNION_ALL);
    // SQLite orders a compound query only by its columns, so sort keys need an enclosing query.
    boolean isWrapped = use == Use.CLIENT || !written.orderBy().isEmpty();
    var converted = new ArrayList<Select.Core>();
    for (QueryCore core : cores) {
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
    written.arms().forEach(arm -> arms.add(arm.withCore(converted.get(arms.size() + 1))));
    List<Output> columns = describe(first, types);
    Select select = new Select(converted.getFirst()).withArms(arms);
    Operand inner = results.described(select, columns, false);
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
      int position = selects.position(key, first, "ORDER BY");
      if (position < 0) {
        throw new UnsupportedSqlException(
            "ORDER BY of a set operation can use only the names and positions of result columns");
      }
      orderBy.add(queries.orderTerm(inner.columns().get(position), term));
    }
    List<Expression> values =
        use == Use.CLIENT
            ? inner.columns().stream().map(results::forClient).toList()
            : inner.columns();
    Select outer =
        Select.of(
            QueryResults.aliased(values, first.names, use), new Source.Subselect(select, null));
    return results.described(outer.withOrderBy(orderBy), columns, false);
  }

  /// Returns the columns that an operand has by itself.
  List<Output> columns(QueryCore core) {
    return core.unexpanded != null
        ? core.unexpandedOutputs
        : describe(core, resultTypes(List.of(core)));
  }

  private List<SqlType> resultTypes(List<QueryCore> cores) {
    int count = cores.getFirst().names.size();
    if (cores.stream().anyMatch(core -> core.names.size() != count)) {
      throw new UnsupportedSqlException(
          "42601", "each query of a set operation must have the same number of columns");
    }
    return IntStream.range(0, count)
        .mapToObj(i ->
            coercions.common(
                cores.stream().flatMap(core -> core.rows.stream()).map(row -> row.get(i)).toList(),
                cores.size() > 1 ? "UNION" : "VALUES"))
        .toList();
  }

  private List<Output> describe(QueryCore core, List<SqlType> types) {
    return IntStream.range(0, types.size())
        .mapToObj(i -> new Output(core.names.get(i), coercions.hint(types.get(i))))
        .toList();
  }

  /// Builds a core with each value converted.
  private static Select.Core rebuilt(
      QueryCore core, Use use, BiFunction<Expression, Integer, Expression> conversion) {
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
        : core.clauses.withColumns(
            QueryResults.aliased(tuples.getFirst().values(), core.names, use));
  }
}
