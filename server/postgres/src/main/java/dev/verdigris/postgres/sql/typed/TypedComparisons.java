package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.translator.SetReturningFunctions;
import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Expression.UnaryOperator;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Span;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Translates comparisons and sort keys. Wherever the stored form orders correctly, SQLite compares
/// it directly, so that indexes apply. All operands are already translated.
final class TypedComparisons {
  /// The longest `IN` list of numerics that becomes a disjunction, which an index can serve.
  private static final int DISJUNCTS_MAX = 20;

  /// The digits up to which every decimal survives the conversion to a real.
  private static final int EXACT_DIGITS_MAX = 15;

  private final Coercions coercions;

  /// Whether a predicate contains a `COLLATE`, which SQLite applies to all enclosing expressions.
  private boolean hasInnerCollation;

  TypedComparisons(Coercions coercions) {
    this.coercions = coercions;
  }

  private <E extends Expression> E bool(E predicate) {
    return coercions.typed(predicate, SqlType.BOOL);
  }

  private SqlType comparedType(Expression left, String operator, SqlType right) {
    SqlType type = TypeRules.compared(coercions.typeOf(left), right);
    if (type == null || type.is(Kind.JSON)) {
      throw TypedExpressions.noOperator(
          coercions.typeOf(left).sqlName() + ' ' + operator + ' ' + right.sqlName());
    }
    return type;
  }

  /// Translates one of the six comparisons, `IS` or `IS NOT`.
  Expression compare(Expression left, BinaryOperator operator, Expression right) {
    boolean isNullSafe = operator == BinaryOperator.IS || operator == BinaryOperator.IS_NOT;
    if (left instanceof Expression.Row row) {
      return rows(row, operator, right);
    }
    if (isNullSafe && right.isNull()) {
      return bool(new Expression.Binary(left, operator, right));
    }
    return compareValues(
        coercions.mixed.comparable(left, right), operator, coercions.mixed.comparable(right, left));
  }

  private Expression compareValues(Expression left, BinaryOperator operator, Expression right) {
    boolean isNullSafe = operator == BinaryOperator.IS || operator == BinaryOperator.IS_NOT;
    SqlType type = comparedType(left, operator.sql, coercions.typeOf(right));
    if (!TypeRules.needsCollation(type)) {
      boolean isOrdering = operator.precedence == BinaryOperator.LESS.precedence;
      return bool(
          new Expression.Binary(
              operand(left, type, isOrdering), operator, operand(right, type, isOrdering)));
    }
    if (operator.precedence == BinaryOperator.LESS.precedence && !isOrderedByValue(type)) {
      throw incomparable(type);
    }
    Expression one = exactOperand(left, type);
    Expression other = exactOperand(right, type);
    Expression nativeOne = nativeNumber(one);
    Expression nativeOther = nativeNumber(other);
    if (nativeOne != null && nativeOther != null) {
      return bool(new Expression.Binary(nativeOne, operator, nativeOther));
    }
    Expression order =
        coercions.internal(
            "$compare", SqlType.INT4, coercions.coerce(one, type), coercions.coerce(other, type));
    if (isNullSafe) {
      Expression equal =
          Expression.call(
              "coalesce",
              new Expression.Binary(order, BinaryOperator.EQUAL, Literal.integer(0)),
              Expression.and(isNull(one), isNull(other)));
      return bool(
          operator == BinaryOperator.IS ? equal : new Expression.Unary(UnaryOperator.NOT, equal));
    }
    return bool(
        Expression.and(
            indexBound(one, operator, other),
            new Expression.Binary(order, operator, Literal.integer(0))));
  }

  private Expression exactOperand(Expression value, SqlType type) {
    return coercions.typeOf(value).isInteger() ? value : coercions.coerce(value, type);
  }

  private static Expression isNull(Expression value) {
    return new Expression.Binary(value, BinaryOperator.IS, Literal.NULL);
  }

  /// Converts an operand of a type that SQLite compares.
  private Expression operand(Expression value, SqlType type, boolean isOrdering) {
    if (type.is(Kind.DYNAMIC)) {
      return coercions.forSqlite(value);
    }
    SqlType from = coercions.typeOf(value);
    boolean isExactFloat = type.is(Kind.FLOAT8) && (from.is(Kind.INT2) || from.is(Kind.INT4));
    Expression converted = isExactFloat ? value : coercions.coerce(value, type);
    return isOrdering ? ordered(converted, type) : bytewise(converted, type);
  }

  private Expression bytewise(Expression value, SqlType type) {
    boolean isSimple =
        value instanceof Column
            || value instanceof Literal
            || value instanceof Expression.Parameter
            || value instanceof Expression.Collate;
    return hasInnerCollation && type.isString() && !isSimple
        ? coercions.typed(new Expression.Collate(value, Name.of("BINARY"), Span.SYNTHETIC), type)
        : value;
  }

  /// Returns a value that SQLite orders as PostgreSQL orders a type without a collation.
  private Expression ordered(Expression value, SqlType type) {
    if (type.is(Kind.TIMETZ) || type.is(Kind.INET) || type.is(Kind.CIDR)) {
      throw new UnsupportedSqlException(
          "ordering values of type " + type.sqlName() + " is not supported; cast them to text");
    }
    if (!type.is(Kind.ENUM) || type.labels().isEmpty()) {
      return bytewise(value, type);
    }
    var positions = new ArrayList<Expression.When>();
    for (String label : type.labels()) {
      positions.add(
          new Expression.When(
              Literal.text(label), Literal.integer(positions.size()), Span.SYNTHETIC));
    }
    return new Expression.Case(value, positions, null, Span.SYNTHETIC);
  }

  /// Returns a number as an integer or real that compares exactly, or null if there is none.
  private @Nullable Expression nativeNumber(Expression value) {
    SqlType type = coercions.typeOf(value);
    if (!type.is(Kind.NUMERIC)) {
      return type.isInteger() ? value : null;
    }
    if (!(value instanceof Literal literal) || literal.isNull()) {
      return value.isNull() || coercions.isStoredColumn(value) ? value : null;
    }
    BigDecimal number = new BigDecimal(literal.string()).stripTrailingZeros();
    boolean isExact =
        number.precision() <= EXACT_DIGITS_MAX && Math.abs(number.scale()) < 4 * EXACT_DIGITS_MAX;
    return isExact ? coercions.internal("$nearest", SqlType.DYNAMIC, value) : null;
  }

  /// Returns a weaker comparison of a column with a constant that an index can serve, or null.
  private @Nullable Expression indexBound(
      Expression left, BinaryOperator operator, Expression right) {
    BinaryOperator weaker =
        switch (operator) {
          case LESS -> BinaryOperator.LESS_OR_EQUAL;
          case GREATER -> BinaryOperator.GREATER_OR_EQUAL;
          default -> operator;
        };
    if (operator == BinaryOperator.NOT_EQUAL) {
      return null;
    }
    if (left instanceof Column && nativeNumber(left) != null && isConstant(right)) {
      return new Expression.Binary(
          left, weaker, coercions.internal("$nearest", SqlType.DYNAMIC, right));
    }
    if (right instanceof Column && nativeNumber(right) != null && isConstant(left)) {
      return new Expression.Binary(
          coercions.internal("$nearest", SqlType.DYNAMIC, left), weaker, right);
    }
    return null;
  }

  private static boolean isConstant(Expression value) {
    return value instanceof Literal
        || value instanceof Expression.Parameter
        || value instanceof Expression.Call call
            && call.function().is(CallSpec.SCALAR)
            && call.arguments().stream().allMatch(TypedComparisons::isConstant);
  }

  private Expression rows(Expression.Row left, BinaryOperator operator, Expression right) {
    if (right.isNull() && (operator == BinaryOperator.IS || operator == BinaryOperator.IS_NOT)) {
      Expression all = null;
      for (Expression value : left.values()) {
        all = Expression.and(all, new Expression.Binary(value, operator, Literal.NULL));
      }
      return bool(Objects.requireNonNull(all));
    }
    if (!(right instanceof Expression.Row row)) {
      throw new UnsupportedSqlException(
          "a row can be compared only with another row; use IN for a subquery");
    }
    requireSameSize(left.values().size(), row.values().size());
    var one = new ArrayList<Expression>();
    var other = new ArrayList<Expression>();
    for (int i = 0; i < row.values().size(); i++) {
      Expression first = left.values().get(i);
      Expression second = row.values().get(i);
      SqlType type = comparedType(first, operator.sql, coercions.typeOf(second));
      boolean isOrdering =
          operator.precedence == BinaryOperator.LESS.precedence && !TypeRules.needsCollation(type);
      one.add(isOrdering ? operand(first, type, true) : innerKey(first, type));
      other.add(isOrdering ? operand(second, type, true) : innerKey(second, type));
    }
    return bool(
        new Expression.Binary(new Expression.Row(one), operator, new Expression.Row(other)));
  }

  private static void requireSameSize(int left, int right) {
    if (left != right) {
      throw new UnsupportedSqlException(
          "42601", "cannot compare " + left + " values with " + right);
    }
  }

  Expression between(Expression value, boolean not, Expression low, Expression high) {
    Expression within =
        Expression.and(
            compare(value, BinaryOperator.GREATER_OR_EQUAL, low),
            compare(value, BinaryOperator.LESS_OR_EQUAL, high));
    return negated(within, not);
  }

  Expression negated(Expression predicate, boolean not) {
    return bool(not ? new Expression.Unary(UnaryOperator.NOT, predicate) : predicate);
  }

  Expression in(Expression value, boolean not, List<Expression> items) {
    if (items.isEmpty()) {
      return bool(new Expression.InList(value, not, items));
    }
    // PostgreSQL compares a real with each column separately, which is in double precision.
    if (items.size() > 1
        && Stream.concat(Stream.of(value), items.stream())
            .anyMatch(each -> coercions.typeOf(each).is(Kind.FLOAT4))) {
      List<Expression> varying = items.stream().filter(TypedComparisons::hasColumn).toList();
      List<Expression> constants = items.stream().filter(item -> !hasColumn(item)).toList();
      if (!varying.isEmpty()) {
        Expression any = anyEqual(value, varying, null);
        return negated(
            constants.isEmpty()
                ? any
                : new Expression.Binary(in(value, false, constants), BinaryOperator.OR, any),
            not);
      }
    }
    var all = new ArrayList<>(items);
    all.addFirst(value);
    SqlType common =
        value instanceof Expression.Row ? null : TypeRules.common(coercions.typesOf(all));
    if (common == null
        || common.is(Kind.JSON)
        || items.size() == 1
        || common.is(Kind.NUMERIC) && items.size() <= DISJUNCTS_MAX) {
      return negated(anyEqual(value, items, common), not);
    }
    SqlType type = comparedType(value, "=", common);
    List<Expression> keys = items.stream().map(item -> coercions.computed(item, type)).toList();
    return bool(new Expression.InList(innerKey(value, type), not, keys));
  }

  private static boolean hasColumn(Expression value) {
    return value.contains(Column.class::isInstance);
  }

  /// Builds a balanced disjunction, because SQLite limits the depth of expressions.
  private Expression anyEqual(Expression value, List<Expression> items, @Nullable SqlType common) {
    if (items.size() == 1) {
      boolean adoptsCommon = common != null && common.is(Kind.NUMERIC);
      return compare(
          value,
          BinaryOperator.EQUAL,
          adoptsCommon ? exactOperand(items.getFirst(), SqlType.NUMERIC) : items.getFirst());
    }
    int half = items.size() / 2;
    return new Expression.Binary(
        anyEqual(value, items.subList(0, half), common),
        BinaryOperator.OR,
        anyEqual(value, items.subList(half, items.size()), common));
  }

  /// @param columns references to the columns of `query` from an enclosing query
  Expression in(Expression value, boolean not, Select query, List<Expression> columns) {
    List<Expression> values = value instanceof Expression.Row row ? row.values() : List.of(value);
    requireSameSize(values.size(), columns.size());
    var left = new ArrayList<Expression>();
    var right = new ArrayList<Expression>();
    for (int i = 0; i < values.size(); i++) {
      Expression one = coercions.mixed.comparable(values.get(i), columns.get(i));
      Expression other = coercions.mixed.comparable(columns.get(i), values.get(i));
      SqlType type = comparedType(one, "=", coercions.typeOf(other));
      boolean isNative =
          nativeNumber(one) != null && nativeNumber(other) != null && !(one instanceof Literal);
      left.add(isNative ? one : coercions.computed(one, type));
      right.add(isNative ? other : equalityKey(other, type));
    }
    Select keys = right.equals(columns) ? query : TypedQueries.over(query, right);
    return bool(
        new Expression.InSelect(
            left.size() == 1 ? left.getFirst() : new Expression.Row(left), not, keys));
  }

  /// Translates `value operator ANY (array)` or `ALL`.
  Expression quantified(Expression value, String operator, boolean isAny, Expression array) {
    SqlType arrayType = coercions.typeOf(array);
    if (!arrayType.is(Kind.ARRAY) && !TypeRules.isUntyped(arrayType)) {
      throw new UnsupportedSqlException("42809", "ANY and ALL require an array on the right side");
    }
    SqlType type =
        operator.contains("~")
            ? SqlType.TEXT
            : comparedType(
                value,
                operator,
                arrayType.is(Kind.ARRAY) ? arrayType.requireElement() : SqlType.UNKNOWN);
    Expression elements =
        type.is(Kind.DYNAMIC) && arrayType.is(Kind.ARRAY)
            ? array
            : coercions.coerce(array, (type.is(Kind.DYNAMIC) ? SqlType.TEXT : type).array());
    boolean isMembership = operator.equals(isAny ? "=" : "<>");
    if (isMembership
        && !TypeRules.needsCollation(type)
        && !type.is(Kind.BYTEA)
        && !type.isFloat()) {
      Expression nullAsUnknown = Expression.call("coalesce", elements, Literal.text("[null]"));
      Select select = SetReturningFunctions.elements(nullAsUnknown);
      return bool(
          new Expression.InSelect(bytewise(coercions.coerce(value, type), type), !isAny, select));
    }
    if (!operator.matches("[<>]=?|=|<>|!?~~?\\*?")
        || type.is(Kind.DYNAMIC)
        || !isOrderedByValue(type)) {
      throw new UnsupportedSqlException(
          operator + " ANY and ALL are not supported for type " + type.sqlName() + "; use EXISTS");
    }
    Expression converted = coercions.coerce(value, type);
    return coercions.call(
        CallSpec.SCALAR,
        "$quantified",
        0,
        List.of(converted, Literal.text(operator), Literal.integer(isAny ? 1 : 0), elements),
        List.of(type, SqlType.TEXT, SqlType.BOOL, type.array()),
        SqlType.BOOL);
  }

  /// Returns whether the server's functions, which see enums and addresses as text, can order a type.
  static boolean isOrderedByValue(SqlType type) {
    return switch (type.kind()) {
      case ARRAY -> isOrderedByValue(type.requireElement());
      case ENUM, TIMETZ, INET, CIDR, JSON -> false;
      default -> true;
    };
  }

  private Expression innerKey(Expression value, SqlType type) {
    Expression key = equalityKey(value, type);
    hasInnerCollation |= TypeRules.needsCollation(type);
    return key;
  }

  /// Converts a value to a type, in a form that `DISTINCT` and `UNION` compare correctly.
  Expression equalityKey(Expression value, SqlType type) {
    Expression computed = coercions.computed(value, type);
    if (!TypeRules.needsCollation(type)) {
      return bytewise(computed, type);
    }
    return coercions.typed(
        new Expression.Collate(
            computed, Name.of(CallSpec.collation(collated(type))), Span.SYNTHETIC),
        type);
  }

  /// Returns the type whose collation orders a type.
  private static SqlType collated(SqlType type) {
    if (!type.is(Kind.ARRAY)) {
      return type;
    }
    SqlType element = type.requireElement();
    if (!isOrderedByValue(element) || element.is(Kind.JSONB)) {
      throw incomparable(type);
    }
    SqlType array =
        (element.isInteger() ? SqlType.INT8 : element.isFloat() ? SqlType.FLOAT8 : element.base())
            .array();
    return CallSpec.COLLATED_TYPES.contains(array) ? array : SqlType.TEXT.array();
  }

  private static UnsupportedSqlException incomparable(SqlType array) {
    return new UnsupportedSqlException(
        "comparing values of type "
            + array.sqlName()
            + " is not supported here; cast them to text");
  }

  /// Returns the key by which `GROUP BY` and `PARTITION BY` compare a value.
  Expression groupKey(Expression value) {
    SqlType type = coercions.typeOf(value);
    boolean isNative =
        type.is(Kind.DYNAMIC) || type.is(Kind.NUMERIC) && coercions.isStoredColumn(value);
    return isNative ? value : equalityKey(value, type.is(Kind.UNKNOWN) ? SqlType.TEXT : type);
  }

  /// Returns the key by which `ORDER BY` sorts a value.
  Expression sortKey(Expression value) {
    SqlType type = coercions.typeOf(value);
    return type.is(Kind.ENUM) ? ordered(value, type) : ordered(groupKey(value), type);
  }
}
