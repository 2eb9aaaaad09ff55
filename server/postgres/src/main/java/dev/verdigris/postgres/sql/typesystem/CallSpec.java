package dev.verdigris.postgres.sql.typesystem;

import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A resolved call of a function or operator. Its text is the first argument of the SQL functions
/// named here, which pass the other arguments to the implementation.
///
/// @param overload the index in [FunctionCatalog#overloads]
/// @param timeZone the session's time zone
public record CallSpec(
    String name, int overload, List<SqlType> arguments, SqlType result, String timeZone) {
  /// The SQL function for scalar and set-returning functions.
  public static final String SCALAR = "pg_call";

  public static final String AGGREGATE = "pg_aggregate";

  /// The SQL function for aggregates with `DISTINCT`.
  public static final String DISTINCT_AGGREGATE = "pg_distinct_aggregate";

  /// The SQL function for aggregates with `OVER`.
  public static final String WINDOW_AGGREGATE = "pg_window_aggregate";

  /// The types that have a [#collation].
  public static final List<SqlType> COLLATED_TYPES =
      List.of(
          SqlType.NUMERIC,
          SqlType.INTERVAL,
          SqlType.JSONB,
          SqlType.INT8.array(),
          SqlType.NUMERIC.array(),
          SqlType.FLOAT8.array(),
          SqlType.TEXT.array(),
          SqlType.BOOL.array(),
          SqlType.INTERVAL.array());

  private static final int FIELDS = 5;

  public CallSpec {
    arguments = List.copyOf(arguments);
  }

  /// Returns the name of the collation that orders a type whose text does not sort bytewise.
  public static String collation(SqlType type) {
    return "pg_" + type.name().replace("[]", "_array");
  }

  /// @throws IllegalArgumentException if `text` is not the result of [#toString]
  public static CallSpec parse(String text) {
    String[] fields = text.split(" ", FIELDS);
    if (fields.length != FIELDS) {
      throw new IllegalArgumentException("invalid function call \"" + text + '"');
    }
    List<SqlType> arguments =
        fields[2].isEmpty()
            ? List.of()
            : Stream.of(fields[2].split(";")).map(CallSpec::type).toList();
    return new CallSpec(
        fields[0], Integer.parseInt(fields[1]), arguments, type(fields[3]), fields[4]);
  }

  private static SqlType type(String name) {
    return Objects.requireNonNullElse(
        SqlType.parse(name), name.endsWith("[]") ? SqlType.DYNAMIC.array() : SqlType.DYNAMIC);
  }

  /// Implementations treat the values of an enum as text.
  private static String name(SqlType type) {
    if (type.is(Kind.ARRAY)) {
      return name(type.requireElement()) + "[]";
    }
    return type.is(Kind.ENUM) ? "text" : type.toString();
  }

  @Override
  public String toString() {
    String types = arguments.stream().map(CallSpec::name).collect(Collectors.joining(";"));
    return String.join(" ", name, Integer.toString(overload), types, name(result), timeZone);
  }
}
