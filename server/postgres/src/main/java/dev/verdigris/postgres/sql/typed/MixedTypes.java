package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The combinations of types that PostgreSQL rejects and SQLite accepts, such as `active = 1`. They
/// keep working, because programs written for SQLite depend on them. Only the operands concerned are
/// converted, so the rest of the statement keeps PostgreSQL's meaning.
final class MixedTypes {
  private final Coercions coercions;

  MixedTypes(Coercions coercions) {
    this.coercions = coercions;
  }

  /// Converts one side of a comparison if PostgreSQL cannot compare it with the other.
  Expression comparable(Expression value, Expression other) {
    SqlType own = coercions.typeOf(value);
    SqlType theirs = coercions.typeOf(other);
    if (own.is(Kind.JSON)) {
      return retyped(value, SqlType.TEXT);
    }
    if (TypeRules.compared(own, theirs) != null || theirs.is(Kind.JSON)) {
      return value;
    }
    if (own.is(Kind.BOOL) && theirs.isNumber()) {
      return asNumber(value);
    }
    if (own.isDateTime() && coercions.isStoredColumn(value) && theirs.isInteger()) {
      return retyped(value, SqlType.DYNAMIC); // the column may store Unix times
    }
    if (own.isString() && !comparesAsText(value, other)) {
      boolean mayHaveFraction = theirs.isInteger() && !(value instanceof Expression.Parameter);
      return coercions.cast(
          value,
          mayHaveFraction ? SqlType.NUMERIC : theirs.isInteger() ? SqlType.INT8 : theirs.base());
    }
    return theirs.isString() && comparesAsText(other, value)
        ? coercions.cast(value, SqlType.TEXT)
        : value;
  }

  /// As in SQLite, a column's type prevails over that of a computed value.
  private boolean comparesAsText(Expression string, Expression other) {
    SqlType type = coercions.typeOf(other);
    return coercions.isStoredColumn(string)
        && !coercions.isStoredColumn(other)
        && (type.isNumber() || type.is(Kind.UUID));
  }

  /// Converts a boolean to 0 or 1, and returns other values unchanged.
  Expression asNumber(Expression value) {
    return coercions.typeOf(value).is(Kind.BOOL) ? retyped(value, SqlType.INT4) : value;
  }

  /// Gives a value another type with the same stored form. An index can still serve a column.
  private Expression retyped(Expression value, SqlType type) {
    return coercions.typed(
        value instanceof Column column
            ? new Column(column.schema(), column.table(), column.name(), column.span())
            : Expression.call("coalesce", value, Literal.NULL),
        type);
  }

  /// Returns whether a value is converted when it is stored, although PostgreSQL requires a cast.
  static boolean isAssignable(SqlType from, SqlType to) {
    return from.isString()
        || from.isNumber() && to.is(Kind.BOOL)
        || from.is(Kind.BOOL) && to.isInteger();
  }

  /// Returns whether a value is a string constant that cannot be read as a number.
  static boolean isWord(Expression value) {
    return value instanceof Literal literal
        && literal.kind() == Literal.Kind.TEXT
        && literal.text().matches("(?is)(?!'\\s*[+-]?(nan|inf))\\D*");
  }

  /// Returns the type for values of `CASE`, `COALESCE` or `UNION` that have no common type in
  /// PostgreSQL, or null if there is none here either.
  @Nullable SqlType common(List<Expression> values) {
    List<Expression> known =
        values.stream().filter(value -> !coercions.typeOf(value).is(Kind.UNKNOWN)).toList();
    List<SqlType> types = coercions.typesOf(known);
    if (types.stream().allMatch(type -> type.is(Kind.BOOL) || type.isInteger())) {
      boolean areFlags =
          known.stream()
              .allMatch(value ->
                  coercions.typeOf(value).is(Kind.BOOL)
                      || value instanceof Literal flag && flag.text().matches("[01]"));
      return areFlags ? SqlType.BOOL : SqlType.INT8;
    }
    return types.stream().anyMatch(SqlType::isString)
            && types.stream()
                .allMatch(type ->
                    type.isString()
                        || type.isNumber()
                        || type.isDateTime()
                        || type.is(Kind.UUID)
                        || type.isJson())
        ? SqlType.DYNAMIC
        : null;
  }
}
