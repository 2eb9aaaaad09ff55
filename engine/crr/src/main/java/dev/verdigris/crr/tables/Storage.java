package dev.verdigris.crr.tables;

import dev.verdigris.model.SqlValue;
import java.util.function.Supplier;

/// Describes how a column stores the values written to it.
///
/// @param isRequired whether the column is `NOT NULL`, in which case it shows its [ImplicitDefault]
///     in place of a NULL
/// @param isStrict whether the column of a `STRICT` table accepts only one type. It shows a value
///     that cannot be converted to that type as it shows NULL
public record Storage(Affinity affinity, boolean isRequired, boolean isStrict) {
  /// Stores every value unchanged.
  static final Storage PLAIN = new Storage(Affinity.NONE, false);

  public Storage(Affinity affinity, boolean isRequired) {
    this(affinity, isRequired, false);
  }

  /// Describes a column of a `STRICT` table.
  public static Storage ofStrict(String type, boolean isRequired) {
    return new Storage(Affinity.of(type, true), isRequired, !type.equalsIgnoreCase("ANY"));
  }

  /// Returns whether the column would store something other than the value.
  public boolean alters(SqlValue value) {
    return value instanceof SqlValue.Null
        ? isRequired
        : affinity.alters(value) || isStrict && !hasStrictType(value);
  }

  /// Returns the same test as an SQL condition.
  String alters(String value) {
    String byType = affinity.function() + "(" + value + ")";
    if (isStrict) {
      byType = "(" + byType + " OR typeof(" + value + ") NOT IN ('null', " + strictType() + "))";
    }
    return isRequired ? "(" + value + " IS NULL OR " + byType + ")" : byType;
  }

  /// Returns the value if the column accepts it, and otherwise what the column shows in its place.
  public SqlValue accepted(EngineSql sql, SqlValue value, Supplier<ImplicitDefault> fallback) {
    if (value instanceof SqlValue.Null || isStrict && !hasStrictType(affinity.stored(sql, value))) {
      return isRequired ? fallback.get().read(sql, affinity) : SqlValue.NULL;
    }
    return value;
  }

  /// Returns the same value as an SQL expression.
  String accepted(String value, String fallback) {
    String typed =
        isStrict ? "CASE WHEN " + hasAcceptedType(value) + " THEN " + value + " END" : value;
    return isRequired ? "ifnull(" + typed + ", " + fallback + ")" : typed;
  }

  /// Returns the SQL condition that a strict column accepts the type of a value.
  public String hasAcceptedType(String value) {
    return ("(typeof(%1$s) IN ('null', %2$s) OR %3$s(%1$s)"
            + " AND (typeof(%1$s) <> 'text' OR typeof(CAST(%1$s AS %4$s)) = %2$s))")
        .formatted(value, strictType(), affinity.function(), affinity.name());
  }

  private boolean hasStrictType(SqlValue value) {
    return switch (affinity) {
      case NONE -> value instanceof SqlValue.Blob;
      case TEXT -> value instanceof SqlValue.Text;
      case NUMERIC -> value instanceof SqlValue.Int;
      case REAL -> value instanceof SqlValue.Real;
    };
  }

  private String strictType() {
    return switch (affinity) {
      case NONE -> "'blob'";
      case TEXT -> "'text'";
      case NUMERIC -> "'integer'";
      case REAL -> "'real'";
    };
  }
}
