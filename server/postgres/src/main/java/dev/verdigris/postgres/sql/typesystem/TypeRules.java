package dev.verdigris.postgres.sql.typesystem;

import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's rules for converting between types.
///
/// Sources: postgresql.org/docs/current/typeconv.html.
public final class TypeRules {
  private TypeRules() {}

  /// Returns whether a value is converted wherever the other type is needed.
  public static boolean isImplicit(SqlType from, SqlType to) {
    if (isUntyped(from)) {
      return true;
    }
    if (from.is(Kind.ARRAY) || to.is(Kind.ARRAY)) {
      return from.kind() == to.kind() && isImplicit(from.requireElement(), to.requireElement());
    }
    if (from.isNumber() && to.isNumber() || from.isDateTime() && to.isDateTime()) {
      return from.kind().compareTo(to.kind()) <= 0;
    }
    return from.name().equals(to.name())
        || from.isString() && to.isString()
        || from.is(Kind.TIME) && to.is(Kind.INTERVAL)
        || from.is(Kind.CIDR) && to.is(Kind.INET);
  }

  /// Returns whether a value is converted when it is stored in a column of the other type.
  public static boolean isAssignable(SqlType from, SqlType to) {
    if (from.is(Kind.ARRAY) && to.is(Kind.ARRAY)) {
      return isAssignable(from.requireElement(), to.requireElement());
    }
    return isImplicit(from, to)
        || to.isString()
        || from.isNumber() && to.isNumber()
        || from.isDateTime() && to.isDateTime()
        || from.isJson() && to.isJson()
        || to.is(Kind.TIME) && (from.is(Kind.INTERVAL) || from.isDateTime() && !from.is(Kind.DATE));
  }

  public static boolean isCastable(SqlType from, SqlType to) {
    if (from.is(Kind.ARRAY) && to.is(Kind.ARRAY)) {
      return isCastable(from.requireElement(), to.requireElement());
    }
    return isAssignable(from, to)
        || from.isString()
        || from.is(Kind.BOOL) && to.is(Kind.INT4)
        || from.is(Kind.INT4) && to.is(Kind.BOOL)
        || from.is(Kind.JSONB) && (to.isNumber() || to.is(Kind.BOOL));
  }

  public static boolean isUntyped(SqlType type) {
    return type.is(Kind.UNKNOWN) || type.is(Kind.DYNAMIC);
  }

  /// Returns the type that several values are converted to, as in `CASE` or `UNION`. It is unknown
  /// if all of theirs are, and dynamic if one is.
  ///
  /// @return null if there is none
  public static @Nullable SqlType common(List<SqlType> types) {
    if (types.contains(SqlType.DYNAMIC)) {
      return SqlType.DYNAMIC;
    }
    SqlType common = SqlType.UNKNOWN;
    for (SqlType type : types) {
      if (type.is(Kind.UNKNOWN)) {
        continue;
      }
      if (isImplicit(common, type) && (common.is(Kind.UNKNOWN) || !isImplicit(type, common))) {
        common = type;
      } else if (!isImplicit(type, common)) {
        return null;
      }
    }
    return types.stream().allMatch(common::equals) ? common : common.base();
  }

  /// Returns the type in which two values are compared, or null if they cannot be.
  public static @Nullable SqlType compared(SqlType left, SqlType right) {
    if (left.isString() && right.isString()) {
      boolean isText = left.is(Kind.TEXT) || right.is(Kind.TEXT);
      return !isText && (left.is(Kind.BPCHAR) || right.is(Kind.BPCHAR))
          ? SqlType.of(Kind.BPCHAR)
          : SqlType.TEXT;
    }
    if (mixesFloat4(left, right)) {
      return SqlType.FLOAT8;
    }
    SqlType common = common(List.of(left, right));
    return common == null ? null : common.is(Kind.UNKNOWN) ? SqlType.TEXT : common.base();
  }

  /// Returns whether an operator combines a `real` with another number, which gives a `float8`.
  static boolean mixesFloat4(SqlType left, SqlType right) {
    return left.isNumber() && right.isNumber() && left.is(Kind.FLOAT4) != right.is(Kind.FLOAT4);
  }

  /// Returns the type that overload resolution prefers among those of the same category.
  static Kind preferred(SqlType type) {
    return type.isNumber()
        ? Kind.FLOAT8
        : type.isString()
            ? Kind.TEXT
            : type.isDateTime() || type.is(Kind.TIME) ? Kind.TIMESTAMPTZ : type.kind();
  }

  /// Returns whether SQLite's comparison of two computed values of a type is not PostgreSQL's.
  public static boolean needsCollation(SqlType type) {
    return type.is(Kind.NUMERIC)
        || type.is(Kind.INTERVAL)
        || type.is(Kind.JSONB)
        || type.is(Kind.ARRAY);
  }
}
