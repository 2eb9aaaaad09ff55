package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Over;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Translates `SELECT DISTINCT ON (a) b ... ORDER BY a, c`, which returns the first row for each
/// value of `a`.
///
/// It becomes three nested queries: the innermost computes the result columns and all terms, the
/// middle one numbers the rows of each `a`, and the outermost keeps the rows numbered 1.
public final class DistinctOn {
  private static final Name RANK = Name.of("pg_rank");

  private final List<Expression> terms;
  private final Select.Plain rest;
  private final List<ResultColumn> computed = new ArrayList<>();

  private DistinctOn(List<Expression> terms, Select.Plain rest) {
    this.terms = terms;
    this.rest = rest;
  }

  /// @return null if the query has no `DISTINCT ON`
  public static @Nullable DistinctOn of(Select.Core core) {
    if (core instanceof Select.Plain plain
        && !plain.columns().isEmpty()
        && plain.columns().getFirst() instanceof ResultColumn.Single single
        && single.expression() instanceof Expression.Call call
        && call.function().is("distinct on")) {
      List<ResultColumn> columns = plain.columns();
      return new DistinctOn(
          call.arguments(), plain.withColumns(columns.subList(1, columns.size())));
    }
    return null;
  }

  /// Returns the query without its `DISTINCT ON`.
  public Select.Plain rest() {
    return rest;
  }

  public List<Expression> terms() {
    return terms;
  }

  /// @param select the translation of [#rest]
  /// @param outputs its result columns
  /// @param translate translates a `DISTINCT ON` term
  Select apply(Select select, List<Output> outputs, UnaryOperator<Expression> translate) {
    var plain = (Select.Plain) select.core();
    var resultColumns = new ArrayList<ResultColumn>();
    for (ResultColumn column : plain.columns()) {
      if (!(column instanceof ResultColumn.Single single)) {
        throw new UnsupportedSqlException(
            "DISTINCT ON with * is not supported; list the columns explicitly");
      }
      String name = String.valueOf(outputs.get(resultColumns.size()).name());
      resultColumns.add(new ResultColumn.Single(column(single.expression()), Name.of(name)));
    }
    List<Expression> partition = new ArrayList<>();
    for (Expression term : terms) {
      Column column = resultColumnFor(term);
      partition.add(column != null ? column : column(translate.apply(term)));
    }
    List<OrderTerm> orderBy = new ArrayList<>();
    for (OrderTerm term : select.orderBy()) {
      Column column = resultColumnFor(term.expression());
      orderBy.add(term.withExpression(column != null ? column : column(term.expression())));
    }
    return select
        .withCore(firstRows(plain.withColumns(computed), resultColumns, partition, orderBy))
        .withOrderBy(orderBy);
  }

  /// Numbers the rows of each partition, and keeps the first.
  ///
  /// @param rows computes all columns that the other arguments read
  public static Select.Core firstRows(
      Select.Core rows,
      List<ResultColumn> result,
      List<Expression> partition,
      List<OrderTerm> orderBy) {
    var rank =
        new Expression.Call(
            Name.of("row_number"),
            false,
            false,
            List.of(),
            List.of(),
            null,
            new Over.Window(null, partition, orderBy, null, Span.SYNTHETIC),
            Span.SYNTHETIC);
    Select ranked =
        Select.of(
            List.of(new ResultColumn.All(Span.SYNTHETIC), new ResultColumn.Single(rank, RANK)),
            new Source.Subselect(new Select(rows), null));
    var isFirst =
        new Expression.Binary(
            new Column(null, null, RANK), BinaryOperator.EQUAL, Literal.integer(1));
    return new Select.Plain(result, new From(new Source.Subselect(ranked, null)), isFirst);
  }

  /// Adds an expression to the innermost query.
  ///
  /// @return the column by which the outer queries reference it
  private Column column(Expression expression) {
    Column column = SetReturningFunctions.column(null, computed.size());
    computed.add(new ResultColumn.Single(expression, column.name()));
    return column;
  }

  /// Returns the result column that a term references by position, alias or name, or null.
  private @Nullable Column resultColumnFor(Expression term) {
    List<ResultColumn> columns = rest.columns();
    for (int i = 0; i < columns.size(); i++) {
      var single = (ResultColumn.Single) columns.get(i);
      boolean matches =
          term instanceof Literal literal && literal.text().equals(Integer.toString(i + 1))
              || term instanceof Column column
                  && column.table() == null
                  && column.name().is(single.alias())
              || term instanceof Column && term.equals(single.expression());
      if (matches) {
        return SetReturningFunctions.column(null, i);
      }
    }
    return null;
  }
}
