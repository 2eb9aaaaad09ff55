package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.translator.Casts;
import dev.verdigris.postgres.sql.typed.TypedQueries.Operand;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.List;

/// Names the result columns of queries, converts them for clients, and records their types.
final class QueryResults {
  private final TypedTranslator translator;
  private final Coercions coercions;

  /// Who receives the rows of a query, which determines the names and forms of its columns.
  enum Use {
    CLIENT,
    /// An enclosing query, which references the columns by their names.
    SOURCE,
    /// An expression, which references the columns by their positions.
    OPERAND
  }

  QueryResults(TypedTranslator translator, Coercions coercions) {
    this.translator = translator;
    this.coercions = coercions;
  }

  Operand unexpanded(Select select, QueryCore core) {
    translator.recordOutputs(select, core.unexpandedOutputs);
    return new Operand(select, List.of(), false);
  }

  Operand described(Select select, List<Output> columns, boolean hasOneRowAtMost) {
    translator.recordOutputs(select, columns);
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
  static List<ResultColumn> aliased(List<Expression> values, List<String> names, Use use) {
    List<String> unique = use == Use.SOURCE ? TypedQueries.uniqueNames(names) : names;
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

  /// Pads a `char(n)` value. Each branch of `CASE` or `coalesce` keeps its own length.
  private Expression padded(Expression value) {
    if (value instanceof Expression.Call call && call.function().is("coalesce")) {
      return new Expression.Call(
          call.function(), call.arguments().stream().map(this::padded).toList());
    }
    if (value instanceof Expression.Case choice) {
      Expression otherwise = choice.otherwise();
      return new Expression.Case(
          choice.operand(),
          choice.whens().stream()
              .map(
                  when -> new Expression.When(when.condition(), padded(when.result()), when.span()))
              .toList(),
          otherwise == null ? null : padded(otherwise),
          choice.span());
    }
    return coercions.internal("$output", SqlType.TEXT, value);
  }

  /// Converts a value to the form that a client receives.
  Expression forClient(Expression raw) {
    TypedExpressions.requireNoBitString(raw);
    Expression value = new Casts(translator).oidToName(raw);
    SqlType type = coercions.typeOf(value);
    if (TypeRules.isUntyped(type)) {
      return type.is(Kind.UNKNOWN) ? coercions.coerce(value, SqlType.TEXT) : value;
    }
    TypeHint hint = translator.types.of(value);
    Expression shown =
        type.is(Kind.BPCHAR)
            ? padded(value)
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
}
