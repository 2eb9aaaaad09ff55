package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.Scope.KnownColumn;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Like.Matcher;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Translates expressions and infers their types.
final class Expressions {
  /// Functions that PostgreSQL calls without parentheses.
  private static final Set<String> BARE_FUNCTIONS =
      Set.of(
          "current_user",
          "session_user",
          "current_role",
          "current_catalog",
          "current_schema",
          "user",
          "localtimestamp");

  /// PostgreSQL's names for the collation that SQLite calls `BINARY`.
  private static final Set<String> BYTEWISE = Set.of("c", "posix", "ucs_basic");

  private final UntypedTranslator translator;
  private final Types types;
  private final Casts casts;
  private final Operators operators;
  private final Literals literals;

  Expressions(UntypedTranslator translator) {
    this.translator = translator;
    this.types = translator.types;
    this.casts = new Casts(translator);
    this.operators = new Operators(types, casts);

    this.literals = new Literals(types, translator::markChanged);
  }

  /// Converts a value to the form that clients see in a result.
  Expression forClient(Expression value) {
    Expression converted = casts.oidToName(value);
    if (converted != value) {
      translator.markChanged();
    }
    return converted;
  }

  Expression translate(Expression expression) {
    return switch (expression) {
      case Expression.Parameter parameter -> {
        types.registerParameter(parameter);
        yield parameter;
      }
      case Column column -> column(column);
      case Expression.Call call -> call(call);
      default -> inferType(translator.translateChildren(expression));
    };
  }

  // Columns.

  private Expression column(Column column) {
    Name name = column.name();
    boolean bare = column.table() == null && name.quotes() == Name.Quotes.NONE;
    if (bare && (name.is("true") || name.is("false"))) {
      return types.record(column, Types.BOOL);
    }
    if (bare
        && BARE_FUNCTIONS.contains(name.folded())
        && !translator.scope().has(name)
        && (!name.is("user")
            || translator.usesCatalogs()
            || translator.scope().relations().isEmpty())) {
      return call(Expression.call(name.folded()));
    }
    if (name.is("tableoid") && translator.usesCatalogs()) {
      for (Scope.Relation relation : translator.scope().relations()) {
        if (relation.table() != null
            && (column.table() == null || column.table().is(relation.name()))) {
          translator.markChanged();
          return types.record(
              Expression.call("regclassin", Literal.text(relation.table())),
              new TypeHint.Named("oid"));
        }
      }
    }
    KnownColumn known = translator.scope().find(column);
    if (known != null && known.replacement() != null) {
      translator.markChanged();
      return types.record(known.replacement(), known.type());
    }
    Expression translated = column;
    if (column.schema() != null && column.schema().is("public")) {
      translator.markChanged();
      translated = new Column(null, column.table(), name, column.span());
    }
    return known == null ? translated : types.record(translated, known.type());
  }

  // Calls.

  private Expression call(Expression.Call call) {
    String name = call.function().folded();
    if (name.equals("array()")) {
      return arrayOfRows(((Expression.Subquery) call.arguments().getFirst()).select());
    }
    if (name.equals("default")) {
      throw new UnsupportedSqlException(
          "DEFAULT is supported only in VALUES, for a column that is DEFAULT in every row; omit the"
              + " column instead");
    }
    var translated = (Expression.Call) translator.translateChildren(call);
    if (translator.sets() != null && call.over() == null) {
      Expression array = SetReturningFunctions.array(name, translated.arguments(), types);
      if (array != null) {
        translator.markChanged();
        return translator.sets().add(array);
      }
    }
    if (Operators.isOperator(name)) {
      translator.markChanged();
      return operators.of(name, translated.arguments());
    }
    return translator.callInSqlite(translated);
  }

  /// `ARRAY(SELECT a FROM b)`
  private Expression arrayOfRows(Select written) {
    Select select = translator.select(written);
    List<Output> outputs = translator.outputs(select);
    TypeHint type = outputs.isEmpty() ? TypeHint.UNKNOWN : outputs.getFirst().type();
    Name name = Name.of("column1");
    if (select.core() instanceof Select.Plain plain
        && plain.columns().getFirst() instanceof ResultColumn.Single single) {
      name =
          single.alias() != null
              ? single.alias()
              : single.expression() instanceof Column column
                  ? column.name()
                  : SetReturningFunctions.column(null, 0).name();
      var columns = new ArrayList<>(plain.columns());
      columns.set(0, new ResultColumn.Single(single.expression(), name));
      select = select.withCore(plain.withColumns(columns));
    }
    var rows = new Source.Subselect(select, null);
    var array = Expression.call("json_group_array", new Column(null, null, name));
    translator.markChanged();
    return types.record(
        new Expression.Subquery(Select.of(array, rows)), new TypeHint.ArrayOf(type));
  }

  // Types.

  private Expression inferType(Expression translated) {
    return switch (translated) {
      case Literal literal -> types.record(literal, ofLiteral(literal));
      case Expression.CurrentTime now ->
          types.record(
              now,
              switch (now.part()) {
                case DATE -> Types.DATE;
                case TIME -> new TypeHint.Named("time");
                case TIMESTAMP -> new TypeHint.Named("timestamptz");
              });
      case Expression.Unary unary ->
          types.record(
              unary,
              switch (unary.operator()) {
                case NOT -> Types.BOOL;
                case MINUS, PLUS, BIT_NOT -> types.of(unary.operand());
              });
      case Expression.Binary binary -> binary(binary);
      case Expression.Like like -> like(like);
      case Expression.Between between -> {
        types.unify(List.of(between.left(), between.low(), between.high()));
        TypeHint type = types.of(between.left());
        yield types.record(
            new Expression.Between(
                between.left(),
                between.not(),
                literals.coerce(between.low(), type),
                literals.coerce(between.high(), type),
                between.span()),
            Types.BOOL);
      }
      case Expression.InList in -> {
        in.items().forEach(item -> compare(in.left(), item));
        TypeHint type = types.of(in.left());
        yield types.record(
            new Expression.InList(
                in.left(),
                in.not(),
                in.items().stream().map(item -> literals.coerce(item, type)).toList(),
                in.span()),
            Types.BOOL);
      }
      case Expression.InSelect in -> {
        List<Output> outputs = translator.outputs(in.select());
        if (!outputs.isEmpty()) {
          types.expect(in.left(), outputs.getFirst().type());
        }
        yield types.record(in, Types.BOOL);
      }
      case Expression.InTable in -> types.record(in, Types.BOOL);
      case Expression.Exists exists -> types.record(exists, Types.BOOL);
      case Expression.Subquery subquery -> {
        List<Output> outputs = translator.outputs(subquery.select());
        yield outputs.isEmpty() ? subquery : types.record(subquery, outputs.getFirst().type());
      }
      case Expression.Case caseExpression -> caseExpression(caseExpression);
      case Expression.Cast cast -> cast(cast);
      case Expression.Collate collate ->
          types.record(
              BYTEWISE.contains(collate.collation().folded()) ? bytewise(collate) : collate,
              types.of(collate.left()));
      case Expression.Row _,
          Expression.Raise _,
          Expression.Parameter _,
          Column _,
          Expression.Call _ ->
          translated;
    };
  }

  private Expression bytewise(Expression.Collate collate) {
    translator.markChanged();
    return new Expression.Collate(collate.left(), Name.of("BINARY"), collate.span());
  }

  private static TypeHint ofLiteral(Literal literal) {
    return switch (literal.kind()) {
      case NULL -> TypeHint.UNKNOWN;
      case INTEGER -> literal.text().length() < 10 ? Types.INT4 : Types.INT8;
      case REAL -> Types.FLOAT8;
      case TEXT -> Types.TEXT;
      case BLOB -> new TypeHint.Named("bytea");
    };
  }

  /// Unifies the types of two compared values. Row values are unified column by column.
  private void compare(Expression left, Expression right) {
    if (left instanceof Expression.Row one && right instanceof Expression.Row other) {
      for (int i = 0; i < Math.min(one.values().size(), other.values().size()); i++) {
        compare(one.values().get(i), other.values().get(i));
      }
    } else {
      types.unify(List.of(left, right));
    }
  }

  private Expression binary(Expression.Binary binary) {
    Expression translated = operators.binary(binary);
    if (translated != null) {
      translator.markChanged();
      return translated;
    }
    Expression left = binary.left();
    Expression right = binary.right();
    return switch (binary.operator()) {
      case EQUAL, NOT_EQUAL, IS, IS_NOT, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> {
        compare(left, right);
        yield types.record(
            new Expression.Binary(
                literals.coerce(left, types.of(right)), binary.operator(),
                literals.coerce(right, types.of(left)), binary.span()),
            Types.BOOL);
      }
      default -> types.record(binary, resultType(binary.operator(), left, right));
    };
  }

  private TypeHint resultType(BinaryOperator operator, Expression left, Expression right) {
    return switch (operator) {
      case OR, AND -> {
        types.expect(left, Types.BOOL);
        types.expect(right, Types.BOOL);
        yield Types.BOOL;
      }
      case EQUAL, NOT_EQUAL, IS, IS_NOT, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
          Types.BOOL;
      case PLUS, MINUS, TIMES, DIVIDE, REMAINDER, BIT_AND, BIT_OR -> {
        compare(left, right);
        yield types.arithmeticType(types.of(left), types.of(right));
      }
      case SHIFT_LEFT, SHIFT_RIGHT -> Types.INT8;
      case CONCAT -> {
        types.expect(left, Types.TEXT);
        types.expect(right, Types.TEXT);
        yield Types.TEXT;
      }
      case JSON -> types.isJsonb(types.of(left)) ? Types.JSONB : Types.JSON;
      case JSON_VALUE -> Types.TEXT;
    };
  }

  /// Translates `LIKE`. In catalog queries, `\` is the default escape character, as in PostgreSQL.
  private Expression like(Expression.Like like) {
    types.expect(like.left(), Types.TEXT);
    types.expect(like.pattern(), Types.TEXT);
    boolean escapes =
        translator.usesCatalogs()
            && like.matcher() == Matcher.LIKE
            && like.escape() == null
            && Operators.defaultEscape(like.pattern()) != null;
    if (!escapes) {
      return types.record(like, Types.BOOL);
    }
    translator.markChanged();
    return types.record(
        new Expression.Like(
            like.left(),
            like.not(),
            like.matcher(),
            like.pattern(),
            Literal.text("\\"),
            like.span()),
        Types.BOOL);
  }

  private Expression caseExpression(Expression.Case caseExpression) {
    var results = new ArrayList<Expression>();
    for (Expression.When when : caseExpression.whens()) {
      results.add(when.result());
      if (caseExpression.operand() != null) {
        compare(caseExpression.operand(), when.condition());
      }
    }
    if (caseExpression.otherwise() != null) {
      results.add(caseExpression.otherwise());
    }
    return types.record(caseExpression, types.unify(results));
  }

  private Expression cast(Expression.Cast cast) {
    if (Casts.isNativeToSqlite(cast.type())) {
      types.expect(cast.operand(), Types.named(cast.type()));
      return types.record(cast, Types.named(cast.type()));
    }
    translator.markChanged();
    return casts.cast(cast.operand(), cast.type());
  }
}
