package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Walks one statement, and keeps what all rules for its translation share: the visible names, the
/// types of expressions and the columns of queries.
///
/// [DmlTranslator] and [Sources] translate writes and `FROM` clauses in both dialects. A subclass
/// supplies the rules for queries and expressions.
public abstract class Translator extends Rewriter {
  public final Types types;

  private final TranslationContext context;
  private final Node statement;
  private @Nullable Set<String> referencedColumns;
  private final IdentityHashMap<Select, List<Output>> outputs = new IdentityHashMap<>();
  private Scope scope = new Scope(null);
  private boolean changed;
  private boolean usesCatalogs;

  public Translator(TranslationContext context, Node statement) {
    this.context = context;
    this.statement = statement;
    this.types = new Types(context.schema());
  }

  /// Returns whether the translated tree differs in meaning from the original text.
  public boolean hasChanged() {
    return changed;
  }

  void markChanged() {
    changed = true;
  }

  public boolean usesCatalogs() {
    return usesCatalogs;
  }

  void markUsesCatalogs() {
    usesCatalogs = true;
  }

  /// Returns whether the statement references a column of this name anywhere.
  public boolean referencesColumn(String folded) {
    if (referencedColumns == null) {
      referencedColumns =
          statement.findAll(Column.class).stream()
              .map(column -> column.name().folded())
              .collect(Collectors.toSet());
    }
    return referencedColumns.contains(folded);
  }

  public Scope scope() {
    return scope;
  }

  /// Switches to another scope.
  ///
  /// @return the previous scope
  public Scope enter(Scope other) {
    Scope before = scope;
    scope = other;
    return before;
  }

  /// Returns the result columns of a translated query.
  public List<Output> outputs(Select select) {
    return outputs.getOrDefault(select, List.of());
  }

  public void recordOutputs(Select translated, List<Output> columns) {
    outputs.put(translated, columns);
  }

  /// Returns a table's columns, or null if  the table does not exist.
  public @Nullable List<KnownColumn> columns(String table) {
    List<Schema.Column> columns = schema().columns(table);
    return columns == null
        ? null
        : columns.stream()
            .map(column ->
                new KnownColumn(column.name(), new TypeHint.OfColumn(table, column.name())))
            .toList();
  }

  public Schema schema() {
    return context.schema();
  }

  public TranslationContext context() {
    return context;
  }

  // Clauses of INSERT, UPDATE and DELETE.

  /// Converts a translated value to the form that a column stores, and infers parameter types.
  protected abstract Expression assign(Expression value, TypeHint column);

  /// Translates a query whose rows are stored in columns of the given types.
  ///
  /// @param targets may be shorter than the rows, if the table is unknown
  protected abstract Select insertedRows(Select written, List<TypeHint> targets);

  /// Applies [#assign] to each value of a translated row.
  public List<Expression> assigned(List<Expression> row, List<TypeHint> targets) {
    var assigned = new ArrayList<>(row);
    for (int i = 0; i < Math.min(row.size(), targets.size()); i++) {
      assigned.set(i, assign(row.get(i), targets.get(i)));
    }
    return assigned;
  }

  /// Translates the right side of `SET column = value` or `SET (a, b) = row`.
  public Expression assignment(Expression written, List<TypeHint> targets) {
    Expression value = expression(written);
    return value instanceof Expression.Row row
        ? new Expression.Row(assigned(row.values(), targets), row.span())
        : assign(value, targets.getFirst());
  }

  /// Translates a `WHERE` clause.
  protected Expression condition(Expression written) {
    return expression(written);
  }

  /// Translates an expression that must match the stored definition of an index.
  protected Expression indexExpression(Expression written) {
    return expression(written);
  }

  /// Returns the columns of a `RETURNING` clause in the form in which they are translated.
  protected List<ResultColumn> returned(List<ResultColumn> written) {
    return written;
  }

  // Queries.

  /// Translates the query whose rows the client receives.
  protected Select result(Select select) {
    return select(select);
  }

  /// Returns the expressions of the first row, up to the first `*`.
  public static List<Expression> values(Select.Core core) {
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

  // The FROM clause.

  @Override
  public Source source(Source source) {
    return new Sources(this).source(source);
  }

  /// Checks a column of a correlated `LATERAL` query, whose rows are passed as JSON.
  protected void checkLateralColumn(TypeHint type) {}

  // Expressions.

  /// Translates a call whose arguments are already translated.
  protected Expression translateCall(Expression.Call call) {
    return callInSqlite(call);
  }

  /// Like [#translateCall], by SQLite's rules.
  public Expression callInSqlite(Expression.Call call) {
    return new Calls(this).call(call.function().folded(), call);
  }

  /// Translates the children of an expression but not the expression itself.
  public Expression translateChildren(Expression expression) {
    return super.expression(expression);
  }
}
