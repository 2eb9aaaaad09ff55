package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates only the syntax that SQLite lacks, so that everything else has SQLite's meaning. Types
/// are inferred where that is possible.
///
/// These rules apply in the `sqlite` dialect and, in both dialects, to catalog queries and stored
/// definitions. A query that needs no translation is not [changed][#hasChanged].
public final class UntypedTranslator extends Translator {
  private final Expressions expressions = new Expressions(this);
  private List<Output> coreOutputs = List.of();
  private @Nullable SetReturningFunctions sets;
  private int depth;

  public UntypedTranslator(TranslationContext context, Node statement) {
    super(context, statement);
  }

  /// Returns the collector for set-returning functions while a select list is translated; otherwise
  /// null.
  @Nullable SetReturningFunctions sets() {
    return sets;
  }

  @Override
  protected Expression assign(Expression value, TypeHint column) {
    types.expect(value, column);
    return new Literals(types, this::markChanged).coerce(value, column);
  }

  @Override
  protected Select insertedRows(Select written, List<TypeHint> targets) {
    Select rows = select(written);
    rows.arms().forEach(arm -> assigned(arm.core(), targets));
    return rows.withCore(assigned(rows.core(), targets));
  }

  private Select.Core assigned(Select.Core rows, List<TypeHint> targets) {
    if (!(rows instanceof Select.Values values)) {
      assigned(values(rows), targets);
      return rows;
    }
    return new Select.Values(
        values.tuples().stream()
            .map(tuple -> new Select.Tuple(assigned(tuple.values(), targets), tuple.span()))
            .toList(),
        values.span());
  }

  @Override
  public Select select(Select select) {
    SetReturningFunctions outerSets = sets;
    sets = null;
    depth++;
    Scope queryScope = new Scope(scope());
    Scope outerScope = enter(queryScope);
    With with = select.with() == null ? null : with(select.with());
    DistinctOn distinctOn = DistinctOn.of(select.core());
    Select.Core core = core(distinctOn == null ? select.core() : distinctOn.rest());
    Scope inner = scope();
    List<Output> columns = coreOutputs;
    var arms = new ArrayList<Select.Arm>();
    for (Select.Arm arm : select.arms()) {
      enter(queryScope);
      Select.Core next = core(arm.core());
      unify(values(core), values(next));
      arms.add(arm.withCore(next));
    }
    enter(inner);
    List<OrderTerm> orderBy =
        select.orderBy().stream().map(term -> orderTerm(byPosition(term, columns))).toList();
    Select.Limit limit = select.limit() == null ? null : limit(select.limit());
    var translated = new Select(with, core, arms, orderBy, limit, select.span());
    if (distinctOn != null) {
      translated = distinctOn.apply(translated, columns, this::expression);
    }
    enter(outerScope);
    sets = outerSets;
    depth--;
    recordOutputs(translated, columns);
    return translated;
  }

  /// Replaces a term that uses PostgreSQL's name for a result column with the column's position.
  private OrderTerm byPosition(OrderTerm term, List<Output> columns) {
    if (!(term.expression() instanceof Column column)
        || column.table() != null
        || scope().mayHave(column.name())) {
      return term;
    }
    for (int i = 0; i < columns.size() && columns.get(i).name() != null; i++) {
      if (column.name().is(columns.get(i).name())) {
        markChanged();
        return term.withExpression(Literal.integer(i + 1));
      }
    }
    return term;
  }

  /// Unifies the types of corresponding values in two rows, which infers the types of parameters.
  private void unify(List<Expression> left, List<Expression> right) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      types.unify(List.of(left.get(i), right.get(i)));
    }
  }

  @Override
  public With with(With with) {
    var tables = new ArrayList<With.Table>();
    for (With.Table table : with.tables()) {
      scope()
          .addCte(
              table.name(),
              table.columns().isEmpty()
                  ? null
                  : table.columns().stream()
                      .map(name -> new KnownColumn(name.text(), TypeHint.UNKNOWN))
                      .toList()); // for recursive references
      Select select = select(table.select());
      scope().addCte(table.name(), Scope.columns(outputs(select), table.columns()));
      tables.add(
          new With.Table(
              table.name(), table.columns(), table.materialized(), select, table.span()));
    }
    return new With(with.recursive(), tables, with.span());
  }

  /// Translates a core and leaves its scope current, because `ORDER BY` needs it.
  @Override
  public Select.Core core(Select.Core core) {
    return switch (core) {
      case Select.Values values -> values(values);
      case Select.Plain plain -> plain(plain);
    };
  }

  private Select.Core values(Select.Values written) {
    var values = (Select.Values) super.core(written);
    List<Expression> first = values.tuples().getFirst().values();
    for (Select.Tuple tuple : values.tuples()) {
      unify(first, tuple.values());
    }
    var columns = new ArrayList<Output>();
    for (Expression value : first) {
      columns.add(new Output("column" + (columns.size() + 1), types.of(value)));
    }
    coreOutputs = columns;
    return values;
  }

  private Select.Core plain(Select.Plain plain) {
    enter(new Scope(scope()));
    From from = plain.from() == null ? null : from(plain.from());
    SetReturningFunctions found = new SetReturningFunctions(types);
    sets = found;
    List<ResultColumn> written = new Sources(this).expanded(plain.columns());
    List<ResultColumn> columns = written.stream().map(this::resultColumn).toList();
    sets = null;
    var rest = (Select.Plain) super.core(plain.withColumns(List.of()).withFrom(null));
    coreOutputs = outputs(written, columns);
    if (!found.isEmpty()) {
      from = found.joined(from);
    }
    return rest.withColumns(columns).withFrom(from);
  }

  /// Adds PostgreSQL's column name as an alias if the statement references the column by that name.
  @Override
  public ResultColumn resultColumn(ResultColumn column) {
    if (!(column instanceof ResultColumn.Single single)) {
      return column;
    }
    Expression expression = expression(single.expression());
    Expression translated = depth > 1 ? expression : expressions.forClient(expression);
    if (single.alias() != null) {
      return new ResultColumn.Single(translated, single.alias());
    }
    Name name = Name.of(ResultNames.of(single));
    boolean needsNoAlias =
        single.expression() instanceof Column
            ? translated == single.expression()
                || translated instanceof Column same && same.name().is(name)
            : depth == 1 || !referencesColumn(name.folded()) || scope().has(name);
    if (needsNoAlias) {
      return new ResultColumn.Single(translated, null); // clients receive the names separately
    }
    markChanged();
    return new ResultColumn.Single(translated, name);
  }

  @Override
  public Select.Limit limit(Select.Limit limit) {
    Select.Limit translated = super.limit(limit);
    types.expect(translated.count(), Types.INT8);
    types.expect(translated.offset(), Types.INT8);
    return translated;
  }

  @Override
  public Join join(Join join) {
    if (join.natural() || join.condition() instanceof Join.Using) {
      scope().markMergedColumns();
    }
    return super.join(join);
  }

  @Override
  public Expression expression(Expression expression) {
    return expressions.translate(expression);
  }
}
