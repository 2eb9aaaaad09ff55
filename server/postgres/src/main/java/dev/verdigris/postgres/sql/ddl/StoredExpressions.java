package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.typed.LikePatterns;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.math.BigDecimal;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites the expressions of `CHECK` constraints, generated columns and partial indexes so that
/// SQLite's own operators give PostgreSQL's result, and rejects those for which they cannot. These
/// expressions are also evaluated for HTTP clients and for merges, without PostgreSQL's functions.
final class StoredExpressions extends Rewriter {
  /// The types whose stored form does not sort in the order of their values.
  private static final Set<Kind> UNORDERED =
      EnumSet.of(
          Kind.ENUM,
          Kind.INTERVAL,
          Kind.TIMETZ,
          Kind.JSON,
          Kind.JSONB,
          Kind.INET,
          Kind.CIDR,
          Kind.ARRAY);

  /// Matches a string constant that `->>` may return for a JSON value other than a string.
  private static final Pattern JSON_TEXT = Pattern.compile("(?s)'(?:true'|false'|[-\\d\\[{].*)");

  /// The number of significant digits that a double represents exactly.
  private static final int EXACT_DIGITS = 15;

  private final Map<String, String> declarations;
  private final StoredValues values;
  private final Schema schema;

  /// @param declarations the declared type of each column, by its name in lowercase
  StoredExpressions(Map<String, String> declarations, StoredValues values, Schema schema) {
    this.declarations = declarations;
    this.values = values;
    this.schema = schema;
  }

  /// Returns the expression of a generated column, which yields the stored form of its type.
  Expression generated(Expression written, String declaration) {
    SqlType target = ColumnTypes.of(declaration, schema);
    if (StoredValues.isConstant(written)) {
      return values.defaultValue(written, declaration);
    }
    SqlType source = typeOf(written);
    Expression value = expression(written);
    if (target.is(Kind.NUMERIC) && target.precision() != SqlType.NONE) {
      return source.isInteger() ? value : round(value, target.scale());
    }
    if (target.isInteger() && source.isNumber() && !source.isInteger()) {
      return round(value, 0);
    }
    boolean isConverted =
        source.is(Kind.DYNAMIC)
            || target.is(Kind.DYNAMIC)
            || source.kind() == target.kind()
            || source.isNumber() && target.isNumber()
            || (source.isString() || source.isInteger()) && target.isString();
    if (!isConverted) {
      throw unsupported("a conversion from " + source.sqlName() + " to " + target.sqlName());
    }
    return value;
  }

  @Override
  public Expression expression(Expression node) {
    Expression operand = node.operandOfCast();
    if (operand != null
        && typeOf(node).isString()
        && typeOf(node).precision() == SqlType.NONE
        && (typeOf(operand).isString() || typeOf(operand).is(Kind.ENUM))) {
      return expression(operand); // dumps cast every varchar column
    }
    if (operand != null && !StoredValues.isConstant(operand)) {
      requireExactCast(typeOf(operand), typeOf(node));
      if (node instanceof Call && isWidening(typeOf(operand), typeOf(node))) {
        return new Expression.Cast(expression(operand), node.castType(), Span.SYNTHETIC);
      }
    }
    return switch (node) {
      case Expression.Column column ->
          new Expression.Column(null, null, column.name(), column.span());
      case Binary binary -> binary(binary);
      case Expression.Between between -> {
        requireOrdered(between.left());
        yield new Expression.Between(
            expression(between.left()),
            between.not(),
            compared(between.low(), between.left()),
            compared(between.high(), between.left()),
            between.span());
      }
      case Expression.InList in -> in(in.left(), in.not(), in.items());
      case Expression.Like like when like.matcher() == Expression.Like.Matcher.LIKE ->
          glob(like.left(), like.not(), like.pattern(), like.escape());
      case Call call
          when call.function().text().matches("!?~~")
              && call.arguments().getLast().withoutCast() instanceof Literal pattern
              && pattern.kind() == Literal.Kind.TEXT -> // LIKE in a dump
          glob(call.arguments().getFirst(), call.function().is("!~~"), pattern, null);
      case Call call
          when (call.function().is("= any") || call.function().is("<> all"))
              && call.arguments().getLast().withoutCast() instanceof Call array
              && array.function().is("array[]") ->
          in(call.arguments().getFirst(), call.function().is("<> all"), array.arguments());
      case Call call when operand == null -> call(call);
      default -> super.expression(node);
    };
  }

  /// Returns whether a cast between numbers cannot overflow, so that SQLite's `CAST` is equivalent.
  private static boolean isWidening(SqlType from, SqlType to) {
    return from.isNumber() && (to.is(Kind.FLOAT8) || to.equals(SqlType.NUMERIC))
        || from.isInteger()
            && (to.is(Kind.INT8)
                || to.kind() == from.kind()
                || to.is(Kind.INT4) && from.is(Kind.INT2));
  }

  private static void requireExactCast(SqlType from, SqlType to) {
    if (from.isInteger() && to.isInteger() && !isWidening(from, to)) {
      throw new UnsupportedSqlException(
          "a narrowing cast to "
              + to.sqlName()
              + " is not supported in a CHECK constraint, generated column or index, where SQLite"
              + " would not detect an overflow; remove the cast, or cast to bigint");
    }
    boolean isExact =
        to.is(Kind.DYNAMIC)
            || from.is(Kind.DYNAMIC)
            || from.kind() == to.kind() && to.precision() == SqlType.NONE
            || from.isNumber() && (to.is(Kind.FLOAT8) || to.equals(SqlType.NUMERIC))
            || (from.isInteger() || from.is(Kind.BOOL)) && to.isInteger()
            || (from.isInteger() || from.is(Kind.UUID))
                && to.isString()
                && to.precision() == SqlType.NONE;
    if (!isExact) {
      throw unsupported("a cast from " + from.sqlName() + " to " + to.sqlName());
    }
  }

  private Expression call(Call call) {
    String name = call.function().folded();
    if (name.endsWith("~~*") && !hasOnlyAsciiCase(call.arguments().get(1).withoutCast())) {
      throw unsupported("ILIKE with a computed pattern or with non-ASCII letters");
    }
    for (Expression argument : call.arguments()) {
      SqlType type = typeOf(argument);
      boolean differs =
          name.startsWith("concat")
              ? !type.is(Kind.DYNAMIC)
                  && !type.isString()
                  && !type.isInteger()
                  && !type.is(Kind.UUID)
                  && !type.is(Kind.ENUM)
              : type.is(Kind.BYTEA) && name.contains("trim")
                  || name.equals("round") && type.isFloat() && call.arguments().size() == 1;
      if (differs) {
        throw unsupported(name + " of " + type.sqlName());
      }
    }
    boolean hasInexactPosition =
        name.startsWith("substr")
            && call.arguments().stream()
                .skip(1)
                .anyMatch(position ->
                    position instanceof Expression.Unary || position.equals(Literal.integer(0)));
    if (hasInexactPosition) {
      throw unsupported(name + " with a position below 1");
    }
    return super.expression(call);
  }

  /// Returns whether a pattern is a constant in which only ASCII letters have a case.
  private static boolean hasOnlyAsciiCase(Expression pattern) {
    return pattern instanceof Literal literal
        && literal
            .text()
            .codePoints()
            .allMatch(c -> c < 0x80 || Character.toLowerCase(c) == Character.toUpperCase(c));
  }

  /// Returns whether an expression is PostgreSQL's `->>`, rather than SQLite's with a path.
  private boolean isJsonText(Expression value) {
    return value instanceof Binary member
        && member.operator() == BinaryOperator.JSON_VALUE
        && isJsonMember(member);
  }

  private boolean isJsonMember(Binary member) {
    return typeOf(member.left()).isJson() && !member.right().withoutCast().sql().startsWith("'$");
  }

  /// SQLite's `->>` returns a number for JSON numbers and booleans, so they are taken from `->`.
  private Expression jsonText(Binary member) {
    Expression value = super.expression(member);
    var json =
        new Expression.Cast(
            new Binary(expression(member.left()), BinaryOperator.JSON, expression(member.right())),
            "text",
            Span.SYNTHETIC);
    var isStringOrNull =
        new Expression.InList(
            Expression.call("substr", json, Literal.integer(1), Literal.integer(1)),
            false,
            List.of(Literal.text("\""), Literal.text("n")));
    return Expression.when(isStringOrNull, value, json);
  }

  /// Translates a value that is tested for equality with constants. `->>` is kept as written if
  /// only a JSON string can be equal to them.
  private Expression tested(Expression value, List<Expression> constants) {
    boolean isExact =
        isJsonText(value)
            && constants.stream()
                .map(Expression::withoutCast)
                .allMatch(other ->
                    other instanceof Literal literal
                        && !JSON_TEXT.matcher(literal.text()).matches());
    return isExact ? super.expression(value) : expression(value);
  }

  private Expression in(Expression left, boolean not, List<Expression> items) {
    return new Expression.InList(
        tested(left, items), not, items.stream().map(item -> compared(item, left)).toList());
  }

  private Expression binary(Binary binary) {
    Expression left = binary.left();
    Expression right = binary.right();
    return switch (binary.operator()) {
      case EQUAL, NOT_EQUAL, IS, IS_NOT ->
          new Binary(
              isJsonText(left) ? tested(left, List.of(right)) : compared(left, right),
              binary.operator(),
              compared(right, left));
      case JSON_VALUE -> isJsonText(binary) ? jsonText(binary) : super.expression(binary);
      case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> {
        requireOrdered(left);
        requireOrdered(right);
        yield new Binary(compared(left, right), binary.operator(), compared(right, left));
      }
      case PLUS, MINUS, TIMES, DIVIDE, REMAINDER -> arithmetic(binary);
      case CONCAT -> {
        for (SqlType type : List.of(typeOf(left), typeOf(right))) {
          if (!type.is(Kind.DYNAMIC)
              && !type.isString()
              && !type.isInteger()
              && !type.is(Kind.UUID)) {
            throw unsupported("|| on " + type.sqlName());
          }
        }
        yield super.expression(binary);
      }
      default -> super.expression(binary);
    };
  }

  /// Translates one side of a comparison. A string constant gets the stored form of the other side.
  private Expression compared(Expression side, Expression other) {
    SqlType own = typeOf(side);
    SqlType type = typeOf(other);
    boolean isString =
        side.withoutCast() instanceof Literal literal && literal.kind() == Literal.Kind.TEXT;
    if (own.isDateTime()
        && type.isDateTime()
        && own.is(Kind.DATE) != type.is(Kind.DATE)
        && !StoredValues.isConstant(other)) {
      if (!own.is(Kind.DATE) || !isString) {
        throw unsupported("a comparison of a date with a timestamp");
      }
    } else if (!isString || type.is(Kind.DYNAMIC) || type.isString()) {
      return expression(side);
    }
    SqlType target = own.isNumber() ? own : type;
    return values.literal(side, ColumnTypes.stored(target.base()));
  }

  private void requireOrdered(Expression value) {
    if (UNORDERED.contains(typeOf(value).kind())) {
      throw unsupported("the order of " + typeOf(value).sqlName() + " values");
    }
  }

  private Expression arithmetic(Binary binary) {
    for (SqlType type : List.of(typeOf(binary.left()), typeOf(binary.right()))) {
      if (!type.is(Kind.DYNAMIC) && !type.isNumber()) {
        throw unsupported("arithmetic on " + type.sqlName());
      }
    }
    Expression left = expression(binary.left());
    Expression right = expression(binary.right());
    SqlType type = typeOf(binary);
    if ((binary.operator() == BinaryOperator.DIVIDE
            || binary.operator() == BinaryOperator.REMAINDER)
        && !type.is(Kind.DYNAMIC)
        && mayBeZero(binary.right())) {
      throw new UnsupportedSqlException(
          "in a CHECK constraint, generated column or index, a division by zero gives NULL instead"
              + " of an error; write nullif("
              + binary.right().span().text()
              + ", 0) as the divisor");
    }
    if (!type.is(Kind.NUMERIC)) {
      return new Binary(left, binary.operator(), right);
    }
    if (binary.operator() == BinaryOperator.DIVIDE) { // whole numbers are stored as integers
      return new Binary(
          new Binary(left, BinaryOperator.TIMES, Sql.parseExpression("1.0")),
          BinaryOperator.DIVIDE,
          right);
    }
    if (binary.operator() == BinaryOperator.REMAINDER || type.precision() == SqlType.NONE) {
      throw unsupported(
          "%, or arithmetic on a quotient or on a numeric column without a declared scale,");
    }
    return round(new Binary(left, binary.operator(), right), type.scale());
  }

  private static boolean mayBeZero(Expression divisor) {
    return switch (divisor.withoutCast()) {
      case Literal number -> !number.text().matches(".*[1-9].*");
      case Expression.Unary signed -> mayBeZero(signed.operand());
      case Call call when call.function().is("nullif") ->
          !call.arguments().getLast().withoutCast().sql().matches("0(\\.0*)?");
      default -> true;
    };
  }

  private static Expression round(Expression value, int scale) {
    return Expression.call("round", value, Literal.integer(scale));
  }

  /// SQLite's `LIKE` ignores case, but `GLOB` does not.
  private Expression glob(
      Expression text, boolean not, Expression pattern, @Nullable Expression escape) {
    if (!(pattern.withoutCast() instanceof Literal literal)
        || literal.kind() != Literal.Kind.TEXT
        || escape != null) {
      throw unsupported("LIKE with ESCAPE or a computed pattern");
    }
    String glob = LikePatterns.toGlob(literal.string(), "\\");
    if (glob == null) {
      throw new UnsupportedSqlException("22025", "LIKE pattern must not end with escape character");
    }
    return new Expression.Like(
        expression(text),
        not,
        Expression.Like.Matcher.GLOB,
        Literal.text(glob),
        null,
        Span.SYNTHETIC);
  }

  private SqlType typeOf(Expression value) {
    if (value.operandOfCast() != null) {
      return Objects.requireNonNullElse(
          ColumnTypes.named(value.castType(), schema), SqlType.DYNAMIC);
    }
    return switch (value) {
      case Expression.Column column ->
          ColumnTypes.of(declarations.getOrDefault(column.name().folded(), ""), schema);
      case Literal literal when literal.kind() == Literal.Kind.INTEGER -> SqlType.INT8;
      case Literal literal when literal.kind() == Literal.Kind.REAL ->
          decimal(new BigDecimal(literal.text().replace("_", "")).scale());
      case Expression.Unary signed when signed.operator() == Expression.UnaryOperator.MINUS ->
          typeOf(signed.operand());
      case Call call
          when (call.function().is("coalesce")
                  || call.function().is("abs")
                  || call.function().is("nullif"))
              && !call.arguments().isEmpty() ->
          call.arguments().stream()
              .map(this::typeOf)
              .reduce((one, other) ->
                  one.isNumber() ? numberType(one, BinaryOperator.PLUS, other) : one)
              .orElseThrow();
      case Binary binary ->
          switch (binary.operator()) {
            case PLUS, MINUS, TIMES, DIVIDE, REMAINDER ->
                numberType(typeOf(binary.left()), binary.operator(), typeOf(binary.right()));
            case JSON -> isJsonMember(binary) ? typeOf(binary.left()) : SqlType.DYNAMIC;
            case JSON_VALUE -> isJsonMember(binary) ? SqlType.TEXT : SqlType.DYNAMIC;
            default -> SqlType.DYNAMIC;
          };
      default -> SqlType.DYNAMIC;
    };
  }

  private static SqlType numberType(SqlType left, BinaryOperator operator, SqlType right) {
    if (!left.isNumber() || !right.isNumber()) {
      return SqlType.DYNAMIC;
    }
    if (left.isFloat() || right.isFloat()) {
      return SqlType.FLOAT8;
    }
    if (left.isInteger() && right.isInteger()) {
      return SqlType.INT8;
    }
    if (operator == BinaryOperator.DIVIDE
        || left.equals(SqlType.NUMERIC)
        || right.equals(SqlType.NUMERIC)) {
      return SqlType.NUMERIC;
    }
    return decimal(
        operator == BinaryOperator.TIMES
            ? left.scale() + right.scale()
            : Math.max(left.scale(), right.scale()));
  }

  private static SqlType decimal(int scale) {
    return SqlType.NUMERIC.withModifier(EXACT_DIGITS, Math.max(0, scale));
  }

  private static UnsupportedSqlException unsupported(String what) {
    return new UnsupportedSqlException(
        what
            + " is not supported in a CHECK constraint, generated column or index, which SQLite"
            + " evaluates for all clients; compute or validate the value in the application");
  }
}
