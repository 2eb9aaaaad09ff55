package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.DistinctOn;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Translates `DISTINCT ON` in the `postgres` dialect.
final class TypedDistinctOn {
  private final SelectClauses selects;
  private final TypedComparisons comparisons;

  TypedDistinctOn(SelectClauses selects, TypedComparisons comparisons) {
    this.selects = selects;
    this.comparisons = comparisons;
  }

  /// `ORDER BY` must list all keys of `DISTINCT ON` before any other value.
  void requireSortedByKeys(List<Expression> keys, List<Expression> sorted) {
    Set<String> missing =
        keys.stream().map(selects::canonical).collect(Collectors.toCollection(HashSet::new));
    Set<String> all = Set.copyOf(missing);
    for (int i = 0; i < sorted.size() && !missing.isEmpty(); i++) {
      String value = selects.canonical(sorted.get(i));
      if (!all.contains(value)) {
        throw new UnsupportedSqlException(
            "42P10", "SELECT DISTINCT ON expressions must match initial ORDER BY expressions");
      }
      missing.remove(value);
    }
  }

  /// Numbers the rows of each key, and keeps the first.
  Select firstRows(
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
            .map(term -> term.withExpression(compute.apply(term.expression())))
            .toList();
    return new Select(DistinctOn.firstRows(clauses.withColumns(computed), result, partition, order))
        .withOrderBy(order);
  }
}
