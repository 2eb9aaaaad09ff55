package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.DistinctOn;
import dev.verdigris.postgres.sql.translator.ResultNames;
import dev.verdigris.postgres.sql.translator.Scope;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.postgres.sql.typed.TypedTranslator.NamedValue;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Translates the clauses of one `SELECT` or `VALUES` into a [QueryCore], and resolves the names and
/// positions of its result columns.
final class SelectClauses {
  private final TypedTranslator translator;
  private final Coercions coercions;
  private final TypedComparisons comparisons;
  private final TypedCalls calls;

  SelectClauses(
      TypedTranslator translator,
      Coercions coercions,
      TypedComparisons comparisons,
      TypedCalls calls) {
    this.translator = translator;
    this.coercions = coercions;
    this.comparisons = comparisons;
    this.calls = calls;
  }

  /// Fills an empty core and leaves its scope current, because `ORDER BY` needs it.
  void translate(Select.Core written, QueryCore core) {
    translator.enter(new Scope(translator.scope()));
    if (written instanceof Select.Plain plain) {
      plain(plain, core);
      return;
    }
    for (Select.Tuple tuple : ((Select.Values) written).tuples()) {
      core.rows.add(
          tuple.values().stream()
              .map(translator::expression)
              .collect(Collectors.toCollection(ArrayList::new)));
    }
    core.values().forEach(_ -> core.names.add("column" + (core.names.size() + 1)));
  }

  private void plain(Select.Plain original, QueryCore core) {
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
          term instanceof Column column
              && (translator.scope().mayHave(column.name())
                  || TypedExpressions.isSystemColumn(column.name()));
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
      distinctOn.terms().forEach(term -> core.distinctOn.add(term(term, core, "DISTINCT ON")));
    }
    List<Select.NamedWindow> windows =
        written.windows().stream()
            .map(named ->
                new Select.NamedWindow(named.name(), calls.window(named.window()), named.span()))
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

  void checkGrouping(QueryCore core, List<? extends Node> translated) {
    if (core.isAggregated) {
      var grouping = new Grouping(translator, translator.scope().relations(), core.groupKeys);
      translated.forEach(grouping::check);
    }
  }

  /// @param star what `*` expands to; null if that is unknown
  private void selectList(
      List<ResultColumn> written, @Nullable List<NamedValue> star, QueryCore core) {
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
  Expression term(Expression written, QueryCore core, String clause) {
    int position = position(written, core, clause);
    return position < 0 ? translator.expression(written) : core.values().get(position);
  }

  /// Returns the index of the result column that a term references, or -1.
  int position(Expression term, QueryCore core, String clause) {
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

  String canonical(Expression value) {
    return Grouping.canonical(translator, value);
  }

  /// Keeps SQLite from reading a constant key as the position of a result column.
  static Expression notAPosition(Expression key) {
    Expression inner = key instanceof Expression.Collate collate ? collate.left() : key;
    // SQLite's parser also folds some tests to a constant.
    boolean mayBeConstant =
        inner instanceof Literal
            || inner instanceof Expression.InList
            || inner instanceof Expression.Binary test
                && (test.operator() == BinaryOperator.IS
                    || test.operator() == BinaryOperator.IS_NOT
                    || test.operator() == BinaryOperator.AND);
    return mayBeConstant ? Expression.call("coalesce", inner, Literal.NULL) : key;
  }
}
