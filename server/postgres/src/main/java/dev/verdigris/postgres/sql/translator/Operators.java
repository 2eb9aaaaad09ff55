package dev.verdigris.postgres.sql.translator;

import static dev.verdigris.sql.Expression.call;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Like.Matcher;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates operators that SQLite lacks or that have additional meanings in PostgreSQL.
public final class Operators {
  private final Types types;
  private final Casts casts;

  Operators(Types types, Casts casts) {
    this.types = types;
    this.casts = casts;
  }

  /// Returns whether a call represents an operator. Real function names do not contain these
  /// characters.
  public static boolean isOperator(String name) {
    char first = name.charAt(0);
    return !Character.isLetter(first) && first != '_'
        || name.indexOf(' ') > 0
        || name.endsWith("]")
        || name.endsWith(")");
  }

  /// @param arguments the translated operands
  Expression of(String operator, List<Expression> arguments) {
    if (operator.equals("array[]")) {
      return array(arguments);
    }
    Expression left = arguments.getFirst();
    Expression right = arguments.getLast();
    return switch (operator) {
      case "::" -> casts.cast(left, ((Literal) right).string());
      case "^" -> types.record(call("power", left, right), Types.FLOAT8);
      case "[]" -> element(left, right);
      case "." -> new Expression.Binary(left, BinaryOperator.JSON_VALUE, right);
      case "~", "~*" -> matches(left, right, operator.endsWith("*"));
      case "!~", "!~*" -> not(matches(left, right, operator.endsWith("*")));
      case "~~" -> like(arguments);
      case "!~~" -> not(like(arguments));
      case "~~*" -> ilike(arguments);
      case "!~~*" -> not(ilike(arguments));
      case "similar to" -> bool(call("pg_similar", arguments.toArray(Expression[]::new)));
      case "@>" -> contains(left, right);
      case "<@" -> contains(right, left);
      case "&&" -> bool(call("pg_overlaps", left, right));
      case "?" -> bool(call("pg_has_key", left, right));
      case "#>" -> types.record(call("pg_path", left, right), Types.JSON);
      case "#>>" -> types.record(call("pg_path_text", left, right), Types.TEXT);
      default -> quantified(operator, left, right);
    };
  }

  private Expression bool(Expression expression) {
    return types.record(expression, Types.BOOL);
  }

  private Expression not(Expression condition) {
    return bool(new Expression.Unary(UnaryOperator.NOT, condition));
  }

  private Expression matches(Expression text, Expression pattern, boolean ignoreCase) {
    types.expect(text, Types.TEXT);
    types.expect(pattern, Types.TEXT);
    return bool(
        ignoreCase
            ? call("pg_matches", text, pattern, Literal.text("i"))
            : call("pg_matches", text, pattern));
  }

  /// Unlike `LIKE`, the operator `~~` exists only in PostgreSQL, so `\` is always its escape character.
  private Expression like(List<Expression> arguments) {
    Expression pattern = arguments.get(1);
    Expression escape = arguments.size() > 2 ? arguments.get(2) : defaultEscape(pattern);
    return bool(
        new Expression.Like(
            arguments.getFirst(), false, Matcher.LIKE, pattern, escape, Span.SYNTHETIC));
  }

  /// Returns PostgreSQL's escape character for `LIKE`, or null if the pattern cannot contain it.
  static @Nullable Literal defaultEscape(Expression pattern) {
    return pattern instanceof Literal text && text.text().indexOf('\\') < 0
        ? null
        : Literal.text("\\");
  }

  /// SQLite's `LIKE` is also case-insensitive, but only for ASCII letters.
  private Expression ilike(List<Expression> arguments) {
    types.expect(arguments.getFirst(), Types.TEXT);
    types.expect(arguments.get(1), Types.TEXT);
    boolean plain =
        arguments.size() == 2
            && arguments.get(1) instanceof Literal literal
            && literal.text().chars().allMatch(c -> c < 0x80 && c != '\\');
    return plain ? like(arguments) : bool(call("pg_ilike", arguments.toArray(Expression[]::new)));
  }

  private Expression contains(Expression container, Expression part) {
    types.unify(List.of(container, part));
    return bool(call("pg_contains", container, part));
  }

  // Arrays.

  private Expression array(List<Expression> elements) {
    TypeHint element = types.unify(elements);
    return types.record(
        call("json_array", elements.toArray(Expression[]::new)), new TypeHint.ArrayOf(element));
  }

  private Expression element(Expression array, Expression index) {
    types.expect(index, Types.INT4);
    if (types.name(types.of(array)).equals("name")) { // a name is an array of characters from 0
      var position = new Expression.Binary(index, BinaryOperator.PLUS, Literal.integer(1));
      return types.record(call("substr", array, position, Literal.integer(1)), Types.TEXT);
    }
    Expression zeroBased = types.isVector(array) ? index : toZeroBased(index);
    return types.record(
        new Expression.Binary(array, BinaryOperator.JSON_VALUE, zeroBased),
        CatalogColumns.element(array, types));
  }

  /// Converts PostgreSQL's 1-based index to a 0-based one. Index 0 becomes NULL, because -1 would
  /// select the last element in SQLite.
  private static Expression toZeroBased(Expression index) {
    if (index instanceof Literal literal && literal.text().matches("[1-9]\\d{0,8}")) {
      return Literal.integer(Integer.parseInt(literal.text()) - 1);
    }
    return call(
        "nullif",
        new Expression.Binary(index, BinaryOperator.MINUS, Literal.integer(1)),
        Literal.integer(-1));
  }

  /// Translates quantified comparisons such as `x = ANY (array)`.
  private Expression quantified(String operator, Expression left, Expression array) {
    boolean any = operator.endsWith(" any");
    if (!any && !operator.endsWith(" all")) {
      throw new UnsupportedSqlException("the operator " + operator + " is not supported");
    }
    String comparison = operator.substring(0, operator.length() - 4);
    types.expect(array, new TypeHint.ArrayOf(types.of(left)));
    types.expect(left, Types.element(types.of(array)));
    boolean in = any && comparison.equals("=");
    if (!in && (any || !comparison.equals("<>"))) {
      return bool(call(any ? "pg_any" : "pg_all", left, Literal.text(comparison), array));
    }
    if (array instanceof Expression.Call call && call.function().is("json_array")) {
      return bool(new Expression.InList(left, !in, call.arguments()));
    }
    return bool(new Expression.InSelect(left, !in, SetReturningFunctions.elements(array)));
  }

  // SQLite operators with additional meanings in PostgreSQL.

  /// @return null if the operator already has the right meaning in SQLite
  @Nullable Expression binary(Expression.Binary binary) {
    Expression left = binary.left();
    Expression right = binary.right();
    TypeHint leftType = types.of(left);
    TypeHint rightType = types.of(right);
    boolean temporal = types.isTime(leftType) || types.isTime(rightType);
    return switch (binary.operator()) {
      case PLUS -> temporal ? plus(left, right) : null;
      case MINUS ->
          temporal
              ? minus(left, right)
              : types.isJsonb(leftType)
                  ? types.record(call("pg_json_remove", left, right), leftType)
                  : null;
      case TIMES ->
          !temporal ? null : types.record(call("pg_multiply", left, right), Types.INTERVAL);
      case DIVIDE ->
          temporal
              ? types.record(call("pg_divide", left, right), Types.INTERVAL)
              : leftType.equals(Types.NUMERIC) || rightType.equals(Types.NUMERIC)
                  ? quotient(left, right)
                  : null;
      case CONCAT ->
          types.isArray(leftType) || types.isArray(rightType)
              ? types.record(
                  call("pg_array_cat", left, right), types.isArray(leftType) ? leftType : rightType)
              : types.isJsonb(leftType) || types.isJsonb(rightType)
                  ? types.record(call("pg_json_concat", left, right), Types.JSONB)
                  : null;
      default -> null;
    };
  }

  /// Forces real division for `numeric` operands, which SQLite may store as integers.
  private Expression quotient(Expression left, Expression right) {
    return types.record(
        new Expression.Binary(
            new Expression.Cast(left, "REAL", left.span()), BinaryOperator.DIVIDE, right),
        Types.FLOAT8);
  }

  private Expression plus(Expression left, Expression right) {
    types.expect(left, types.isTime(types.of(right)) ? Types.INTERVAL : types.of(right));
    boolean date = types.name(types.of(left)).equals("date");
    types.expect(right, date ? Types.INT4 : Types.INTERVAL);
    return types.record(call("pg_add", left, right), shiftedType(left, right));
  }

  private Expression minus(Expression left, Expression right) {
    types.expect(left, types.of(right));
    types.expect(right, types.of(left));
    String from = types.name(types.of(left));
    String by = types.name(types.of(right));
    boolean between =
        !from.equals("interval") && types.isTime(types.of(right)) && !by.equals("interval");
    TypeHint type =
        !between
            ? shiftedType(left, right)
            : from.equals("date") && by.equals("date") ? Types.INT4 : Types.INTERVAL;
    return types.record(call("pg_subtract", left, right), type);
  }

  /// Returns the type of a date or time after adding an interval or a number of days.
  private TypeHint shiftedType(Expression left, Expression right) {
    TypeHint leftType = types.of(left);
    TypeHint rightType = types.of(right);
    boolean leftIsOffset =
        !types.isTime(leftType)
            || types.name(leftType).equals("interval") && types.isTime(rightType);
    TypeHint base = leftIsOffset ? rightType : leftType;
    TypeHint by = leftIsOffset ? leftType : rightType;
    return types.name(base).equals("date") && types.name(by).equals("interval")
        ? Types.TIMESTAMP
        : base;
  }
}
