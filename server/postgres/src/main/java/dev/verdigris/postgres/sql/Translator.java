package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.PostgresCommand.Output;
import dev.verdigris.postgres.sql.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.Scope.KnownColumn;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.With;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Translates PostgreSQL queries into equivalent SQLite queries and infers types along the way.
///
/// A query that means the same in both dialects is not [changed][#hasChanged].
class Translator extends Rewriter {
  final Types types;

  private final TranslationContext context;
  private final @Nullable Schema schema;
  private final Supplier<Set<String>> columnNameFinder;
  private @Nullable Set<String> referencedColumns;
  private final Expressions expressions;
  private final Sources sources;
  private final IdentityHashMap<Select, List<Output>> outputs = new IdentityHashMap<>();
  private Scope scope = new Scope(null);
  private List<Output> coreOutputs = List.of();
  private @Nullable SetReturningFunctions sets;
  private int depth;
  private boolean changed;
  private boolean usesCatalogs;

  /// @param columnNameFinder returns the folded names of all columns that the statement references
  Translator(TranslationContext context, Supplier<Set<String>> columnNameFinder) {
    this.context = context;
    this.schema = context.schema();
    this.columnNameFinder = columnNameFinder;
    this.types = new Types(schema);
    this.expressions = new Expressions(this);
    this.sources = new Sources(this);
  }

  /// Returns whether the translated tree differs in meaning from the original text.
  boolean hasChanged() {
    return changed;
  }

  void markChanged() {
    changed = true;
  }

  boolean usesCatalogs() {
    return usesCatalogs;
  }

  void markUsesCatalogs() {
    usesCatalogs = true;
  }

  /// Returns whether the statement references a column of this name anywhere.
  boolean referencesColumn(String folded) {
    if (referencedColumns == null) {
      referencedColumns = columnNameFinder.get();
    }
    return referencedColumns.contains(folded);
  }

  Scope scope() {
    return scope;
  }

  /// Switches to another scope.
  ///
  /// @return the previous scope
  Scope enter(Scope other) {
    Scope before = scope;
    scope = other;
    return before;
  }

  /// Returns the collector for set-returning functions while a select list is translated; otherwise
  /// null.
  @Nullable SetReturningFunctions sets() {
    return sets;
  }

  /// Returns the result columns of a translated query.
  List<Output> outputs(Select select) {
    return outputs.getOrDefault(select, List.of());
  }

  /// Returns a table's columns, or null if no schema is available or the table does not exist.
  @Nullable List<KnownColumn> columns(String table) {
    List<Schema.Column> columns = schema == null ? null : schema.columns(table);
    return columns == null
        ? null
        : columns.stream()
            .map(
                column ->
                    new KnownColumn(column.name(), new TypeHint.OfColumn(table, column.name())))
            .toList();
  }

  @Nullable Schema schema() {
    return schema;
  }

  TranslationContext context() {
    return context;
  }

  // Clauses of INSERT, UPDATE and DELETE.

  /// Converts a translated value to the form that a column stores, and infers parameter types.
  Expression assign(Expression value, TypeHint column) {
    types.expect(value, column);
    return new Literals(this).coerce(value, column);
  }

  /// Translates a query whose rows are stored in columns of the given types.
  ///
  /// @param targets may be shorter than the rows, if the table is unknown
  Select insertedRows(Select written, List<TypeHint> targets) {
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

  /// Applies [#assign] to each value of a translated row.
  List<Expression> assigned(List<Expression> row, List<TypeHint> targets) {
    var assigned = new ArrayList<>(row);
    for (int i = 0; i < Math.min(row.size(), targets.size()); i++) {
      assigned.set(i, assign(row.get(i), targets.get(i)));
    }
    return assigned;
  }

  /// Translates the right side of `SET column = value` or `SET (a, b) = row`.
  Expression assignment(Expression written, List<TypeHint> targets) {
    Expression value = expression(written);
    return value instanceof Expression.Row row
        ? new Expression.Row(assigned(row.values(), targets), row.span())
        : assign(value, targets.getFirst());
  }

  /// Translates a `WHERE` clause.
  Expression condition(Expression written) {
    return expression(written);
  }

  /// Translates an expression that must match the stored definition of an index.
  Expression indexExpression(Expression written) {
    return expression(written);
  }

  /// Returns the columns of a `RETURNING` clause in the form in which they are translated.
  List<ResultColumn> returned(List<ResultColumn> written) {
    return written;
  }

  // Queries.

  /// Translates the query whose rows the client receives.
  Select result(Select select) {
    return select(select);
  }

  @Override
  public Select select(Select select) {
    SetReturningFunctions outerSets = sets;
    sets = null;
    depth++;
    Scope queryScope = new Scope(scope);
    Scope outerScope = enter(queryScope);
    With with = select.with() == null ? null : with(select.with());
    DistinctOn distinctOn = DistinctOn.of(select.core());
    Select.Core core = core(distinctOn == null ? select.core() : distinctOn.rest());
    Scope inner = scope;
    List<Output> columns = coreOutputs;
    var arms = new ArrayList<Select.Arm>();
    for (Select.Arm arm : select.arms()) {
      scope = queryScope;
      Select.Core next = core(arm.core());
      unify(values(core), values(next));
      arms.add(new Select.Arm(arm.operator(), next, arm.span()));
    }
    scope = inner;
    List<OrderTerm> orderBy =
        select.orderBy().stream().map(term -> orderTerm(byPosition(term, columns))).toList();
    Select.Limit limit = select.limit() == null ? null : limit(select.limit());
    var translated = new Select(with, core, arms, orderBy, limit, select.span());
    if (distinctOn != null) {
      translated = distinctOn.apply(translated, columns, this::expression);
    }
    scope = outerScope;
    sets = outerSets;
    depth--;
    outputs.put(translated, columns);
    return translated;
  }

  /// Replaces a term that uses PostgreSQL's name for a result column with the column's position.
  private OrderTerm byPosition(OrderTerm term, List<Output> columns) {
    if (!(term.expression() instanceof Column column)
        || column.table() != null
        || scope.mayHave(column.name())) {
      return term;
    }
    for (int i = 0; i < columns.size() && columns.get(i).name() != null; i++) {
      if (column.name().is(columns.get(i).name())) {
        markChanged();
        return new OrderTerm(Literal.integer(i + 1), term.descending(), term.nulls(), term.span());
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

  /// Returns the expressions of the first row, up to the first `*`.
  static List<Expression> values(Select.Core core) {
    if (core instanceof Select.Values values) {
      return values.tuples().getFirst().values();
    }
    var expressions = new ArrayList<Expression>();
    for (ResultColumn column : ((Select.Plain) core).columns()) {
      if (!(column instanceof ResultColumn.Single single)) {
        break;
      }
      expressions.add(single.expression());
    }
    return expressions;
  }

  @Override
  public With with(With with) {
    var tables = new ArrayList<With.Table>();
    for (With.Table table : with.tables()) {
      scope.addCte(
          table.name(),
          table.columns().isEmpty()
              ? null
              : table.columns().stream()
                  .map(name -> new KnownColumn(name.text(), TypeHint.UNKNOWN))
                  .toList()); // for recursive references
      Select select = select(table.select());
      scope.addCte(table.name(), Scope.columns(outputs(select), table.columns()));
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
    scope = new Scope(scope);
    From from = plain.from() == null ? null : from(plain.from());
    SetReturningFunctions found = new SetReturningFunctions(types);
    sets = found;
    List<ResultColumn> written = sources.expanded(plain.columns());
    List<ResultColumn> columns = written.stream().map(this::resultColumn).toList();
    sets = null;
    var rest = (Select.Plain) super.core(plain.withColumns(List.of()).withFrom(null));
    coreOutputs = outputs(written, columns);
    if (!found.isEmpty()) {
      from = found.joined(from);
    }
    return rest.withColumns(columns).withFrom(from);
  }

  /// Returns the result columns of a select list or `RETURNING` clause.
  List<Output> outputs(List<ResultColumn> written, List<ResultColumn> translated) {
    var columns = new ArrayList<Output>();
    for (int i = 0; i < written.size(); i++) {
      if (written.get(i) instanceof ResultColumn.Single single) {
        Expression expression = ((ResultColumn.Single) translated.get(i)).expression();
        TypeHint type =
            expression instanceof Expression.Parameter parameter
                ? new TypeHint.OfParameter(parameter.number())
                : types.of(expression);
        columns.add(new Output(ResultNames.of(single), type));
      } else {
        columns.addAll(scope.all(written.get(i)));
      }
    }
    return columns;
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
            : depth == 1 || !referencesColumn(name.folded()) || scope.has(name);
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

  // The FROM clause.

  @Override
  public Join join(Join join) {
    if (join.natural() || join.condition() instanceof Join.Using) {
      scope.markMergedColumns();
    }
    return super.join(join);
  }

  @Override
  public Source source(Source source) {
    return sources.source(source);
  }

  // Expressions.

  @Override
  public Expression expression(Expression expression) {
    return expressions.translate(expression);
  }

  /// Translates a call whose arguments are already translated.
  Expression translateCall(Expression.Call call) {
    return expressions.translateCall(call);
  }

  /// Translates the children of an expression but not the expression itself.
  Expression translateChildren(Expression expression) {
    return super.expression(expression);
  }
}
