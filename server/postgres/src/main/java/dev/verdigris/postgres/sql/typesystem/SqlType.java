package dev.verdigris.postgres.sql.typesystem;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A PostgreSQL type with its modifier.
///
/// @param name PostgreSQL's short name, such as `int4`, `text[]` or the name of an enum
/// @param precision the length of a string, the digits of a `numeric`, or the fractional digits of
///     a time; [#NONE] if unspecified
/// @param scale the fractional digits of a `numeric`; meaningful only with a precision
/// @param element the element type of an array; null for other types
/// @param labels the values of an enum in order; empty for other types
public record SqlType(
    Kind kind,
    String name,
    int precision,
    int scale,
    @Nullable SqlType element,
    List<String> labels) {
  public static final int NONE = -1;

  /// The built-in types. The numbers are ordered by their implicit casts.
  public enum Kind {
    /// A value without a PostgreSQL type, to which SQLite's rules apply.
    DYNAMIC("dynamic"),
    /// A string literal, `NULL` or parameter whose type depends on its context.
    UNKNOWN("unknown"),
    BOOL("boolean"),
    INT2("smallint"),
    INT4("integer"),
    INT8("bigint"),
    NUMERIC("numeric"),
    FLOAT4("real"),
    FLOAT8("double precision"),
    TEXT("text"),
    VARCHAR("character varying"),
    BPCHAR("character"),
    BYTEA("bytea"),
    DATE("date"),
    TIMESTAMP("timestamp without time zone"),
    TIMESTAMPTZ("timestamp with time zone"),
    TIME("time without time zone"),
    TIMETZ("time with time zone"),
    INTERVAL("interval"),
    UUID("uuid"),
    JSON("json"),
    JSONB("jsonb"),
    INET("inet"),
    CIDR("cidr"),
    MACADDR("macaddr"),
    ENUM("enum"),
    ARRAY("array"),
    /// A parameter that accepts every type.
    ANY("any"),
    /// A parameter whose type must agree with the other polymorphic parameters.
    ANYELEMENT("anyelement");

    private final String sqlName;

    Kind(String sqlName) {
      this.sqlName = sqlName;
    }
  }

  private static final Map<String, SqlType> BY_NAME = builtInTypes();
  private static final Pattern MODIFIER =
      Pattern.compile("\\s*\\(\\s*(\\d{1,8})\\s*(?:,\\s*(-?\\d{1,4})\\s*)?\\)");
  private static final Pattern DIMENSIONS = Pattern.compile("(?:\\s*\\[\\d*\\]){1,6}$");

  /// The largest `float(p)` that is a `real`.
  private static final int FLOAT4_BITS = 24;

  public static final SqlType DYNAMIC = of(Kind.DYNAMIC);
  public static final SqlType UNKNOWN = of(Kind.UNKNOWN);
  public static final SqlType BOOL = of(Kind.BOOL);
  public static final SqlType INT2 = of(Kind.INT2);
  public static final SqlType INT4 = of(Kind.INT4);
  public static final SqlType INT8 = of(Kind.INT8);
  public static final SqlType NUMERIC = of(Kind.NUMERIC);
  public static final SqlType FLOAT4 = of(Kind.FLOAT4);
  public static final SqlType FLOAT8 = of(Kind.FLOAT8);
  public static final SqlType TEXT = of(Kind.TEXT);
  public static final SqlType BYTEA = of(Kind.BYTEA);
  public static final SqlType DATE = of(Kind.DATE);
  public static final SqlType TIME = of(Kind.TIME);
  public static final SqlType TIMESTAMP = of(Kind.TIMESTAMP);
  public static final SqlType TIMESTAMPTZ = of(Kind.TIMESTAMPTZ);
  public static final SqlType INTERVAL = of(Kind.INTERVAL);
  public static final SqlType JSON = of(Kind.JSON);
  public static final SqlType JSONB = of(Kind.JSONB);
  public static final SqlType ANY = of(Kind.ANY);
  public static final SqlType ANY_ELEMENT = of(Kind.ANYELEMENT);
  public static final SqlType ANY_ARRAY = ANY_ELEMENT.array();

  public SqlType {
    labels = List.copyOf(labels);
  }

  private static Map<String, SqlType> builtInTypes() {
    var types = new HashMap<String, SqlType>();
    for (Kind kind : EnumSet.range(Kind.BOOL, Kind.MACADDR)) {
      SqlType type = of(kind);
      types.put(type.name, type);
      types.put(kind.sqlName, type);
    }
    types.put("int", of(Kind.INT4));
    types.put("decimal", of(Kind.NUMERIC));
    types.put("dec", of(Kind.NUMERIC));
    types.put("float", of(Kind.FLOAT8));
    types.put("char", of(Kind.BPCHAR));
    types.put("char varying", of(Kind.VARCHAR));
    types.put("name", of(Kind.TEXT));
    return types;
  }

  /// Returns a built-in type without a modifier.
  public static SqlType of(Kind kind) {
    return new SqlType(kind, kind.name().toLowerCase(Locale.ROOT), NONE, 0, null, List.of());
  }

  public static SqlType enumeration(String name, List<String> labels) {
    return new SqlType(Kind.ENUM, name, NONE, 0, null, labels);
  }

  /// Parses the name of a built-in type, such as `numeric(12, 2)` or `double precision[]`.
  ///
  /// @return null if it is not a supported built-in type
  public static @Nullable SqlType parse(String written) {
    SqlType plain = BY_NAME.get(written);
    if (plain != null && plain.kind != Kind.BPCHAR) {
      return plain;
    }
    String name = written.strip().toLowerCase(Locale.ROOT).replace("\"", "");
    var dimensions = DIMENSIONS.matcher(name);
    if (dimensions.find()) {
      SqlType element = parse(name.substring(0, dimensions.start()));
      return element == null ? null : element.array();
    }
    var modifier = MODIFIER.matcher(name);
    if (!modifier.find()) {
      SqlType type = BY_NAME.get(name);
      boolean isOneCharacter = name.equals("char") || name.equals("character");
      return type != null && isOneCharacter ? type.withModifier(1, 0) : type;
    }
    int precision = Integer.parseInt(modifier.group(1));
    int scale = modifier.group(2) == null ? 0 : Integer.parseInt(modifier.group(2));
    SqlType type = BY_NAME.get(modifier.replaceFirst(""));
    return type == null
        ? null
        : switch (type.kind) {
          case NUMERIC, VARCHAR, BPCHAR, TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ, INTERVAL ->
              type.withModifier(precision, scale);
          case FLOAT8 -> precision <= FLOAT4_BITS ? FLOAT4 : type;
          default -> type;
        };
  }

  public SqlType withModifier(int newPrecision, int newScale) {
    return new SqlType(kind, name, newPrecision, newScale, element, labels);
  }

  /// Returns this type without its modifier.
  public SqlType base() {
    if (element != null) {
      return element.base().array();
    }
    return precision == NONE ? this : withModifier(NONE, 0);
  }

  /// Returns the type of arrays of this type. Arrays of all dimensions have the same type.
  public SqlType array() {
    return element != null ? this : new SqlType(Kind.ARRAY, name + "[]", NONE, 0, this, List.of());
  }

  /// @throws IllegalStateException if this is not an array type
  public SqlType requireElement() {
    if (element == null) {
      throw new IllegalStateException(name + " is not an array type");
    }
    return element;
  }

  /// Returns the element type of an array, and any other type itself.
  public SqlType scalar() {
    return element == null ? this : element;
  }

  public boolean is(Kind other) {
    return kind == other;
  }

  public boolean isInteger() {
    return isBetween(Kind.INT2, Kind.INT8);
  }

  public boolean isFloat() {
    return isBetween(Kind.FLOAT4, Kind.FLOAT8);
  }

  public boolean isNumber() {
    return isBetween(Kind.INT2, Kind.FLOAT8);
  }

  public boolean isString() {
    return isBetween(Kind.TEXT, Kind.BPCHAR);
  }

  /// Returns whether this is `date`, `timestamp` or `timestamptz`.
  public boolean isDateTime() {
    return isBetween(Kind.DATE, Kind.TIMESTAMPTZ);
  }

  public boolean isJson() {
    return isBetween(Kind.JSON, Kind.JSONB);
  }

  private boolean isBetween(Kind first, Kind last) {
    return kind.compareTo(first) >= 0 && kind.compareTo(last) <= 0;
  }

  /// Returns the name that PostgreSQL uses in messages, such as `double precision`.
  public String sqlName() {
    if (element != null) {
      return element.sqlName() + "[]";
    }
    return kind == Kind.ENUM ? name : kind.sqlName;
  }

  /// Returns the short name with the modifier, such as `numeric(12,2)`.
  @Override
  public String toString() {
    if (element != null) {
      return element + "[]";
    }
    if (precision == NONE) {
      return name;
    }
    return name + '(' + precision + (kind == Kind.NUMERIC ? "," + scale : "") + ')';
  }
}
