package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.Expression;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Type inference for one statement.
public final class Types {
  static final TypeHint BOOL = new TypeHint.Named("bool");
  static final TypeHint INT4 = new TypeHint.Named("int4");
  public static final TypeHint INT8 = new TypeHint.Named("int8");
  static final TypeHint FLOAT8 = new TypeHint.Named("float8");
  static final TypeHint NUMERIC = new TypeHint.Named("numeric");
  static final TypeHint TEXT = new TypeHint.Named("text");
  static final TypeHint INTERVAL = new TypeHint.Named("interval");
  static final TypeHint TIMESTAMP = new TypeHint.Named("timestamp");
  static final TypeHint DATE = new TypeHint.Named("date");
  static final TypeHint JSON = new TypeHint.Named("json");
  static final TypeHint JSONB = new TypeHint.Named("jsonb");

  private static final Set<String> TIMES =
      Set.of("date", "time", "timetz", "timestamp", "timestamptz", "interval");
  private static final Set<String> FRACTIONAL_TYPES = Set.of("float4", "float8", "numeric");
  private static final Set<String> VECTORS =
      Set.of(
          "indkey",
          "indclass",
          "indoption",
          "indcollation",
          "prattrs",
          "tgattr",
          "stxkeys",
          "partattrs",
          "proargtypes");
  private static final Set<String> INTEGERS = Set.of("int2", "int4", "int8", "oid");

  /// Maps the long names of PostgreSQL's types, without type modifiers, to their short names.
  private static final Map<String, String> SHORT_NAMES =
      Map.ofEntries(
          Map.entry("int", "int4"),
          Map.entry("integer", "int4"),
          Map.entry("smallint", "int2"),
          Map.entry("bigint", "int8"),
          Map.entry("real", "float4"),
          Map.entry("float", "float8"),
          Map.entry("double precision", "float8"),
          Map.entry("double", "float8"),
          Map.entry("boolean", "bool"),
          Map.entry("decimal", "numeric"),
          Map.entry("dec", "numeric"),
          Map.entry("character varying", "varchar"),
          Map.entry("character", "bpchar"),
          Map.entry("char", "bpchar"),
          Map.entry("timestamp without time zone", "timestamp"),
          Map.entry("timestamp with time zone", "timestamptz"),
          Map.entry("datetime", "timestamp"),
          Map.entry("time without time zone", "time"),
          Map.entry("time with time zone", "timetz"));

  private final Schema schema;
  private final IdentityHashMap<Expression, TypeHint> known = new IdentityHashMap<>();
  private final List<TypeHint> parameters = new ArrayList<>();

  public Types(Schema schema) {
    this.schema = schema;
  }

  /// Returns the parameter types, starting with parameter 1.
  public List<TypeHint> parameters() {
    return parameters;
  }

  /// Records the type of an expression.
  ///
  /// @return the expression
  public <E extends Expression> E record(E expression, TypeHint type) {
    if (type != TypeHint.UNKNOWN) {
      known.put(expression, type);
    }
    return expression;
  }

  public TypeHint of(Expression expression) {
    return expression instanceof Expression.Parameter parameter
        ? parameters.get(parameter.number() - 1)
        : known.getOrDefault(expression, TypeHint.UNKNOWN);
  }

  /// Registers a parameter whose type is not yet known.
  public void registerParameter(Expression.Parameter parameter) {
    while (parameters.size() < parameter.number()) {
      parameters.add(TypeHint.UNKNOWN);
    }
  }

  /// Records that the context expects `value` to have this type, which infers the type of a
  /// parameter.
  public void expect(@Nullable Expression value, TypeHint type) {
    if (type == TypeHint.UNKNOWN) {
      return;
    }
    if (value instanceof Expression.Parameter parameter
        && parameters.get(parameter.number() - 1) == TypeHint.UNKNOWN) {
      parameters.set(parameter.number() - 1, type);
    }
    if (value instanceof Expression.Unary unary) {
      expect(unary.operand(), type);
    }
  }

  /// Unifies values that must all have the same type.
  ///
  /// @return the common type
  TypeHint unify(List<? extends @Nullable Expression> values) {
    TypeHint common = TypeHint.UNKNOWN;
    for (Expression value : values) {
      common = value == null ? common : common(common, of(value));
    }
    for (Expression value : values) {
      expect(value, common);
    }
    return common;
  }

  /// Returns a type that can represent values of both. A string literal can be a value of any type.
  private TypeHint common(TypeHint one, TypeHint other) {
    if (one == TypeHint.UNKNOWN || one.equals(TEXT) && other != TypeHint.UNKNOWN) {
      return other;
    }
    boolean numbers = isNumber(one) && isNumber(other);
    return numbers && !one.equals(other) ? arithmeticType(one, other) : one;
  }

  private boolean isNumber(TypeHint type) {
    return isInteger(type) || FRACTIONAL_TYPES.contains(name(type));
  }

  // Type names.

  /// Returns a type's short name, such as `int4` or `timestamptz`.
  public static String name(String written) {
    String name = written.toLowerCase(Locale.ROOT);
    int open = name.indexOf('(');
    if (open >= 0) {
      int close = name.indexOf(')', open);
      name = name.substring(0, open).strip() + name.substring(close + 1);
    }
    return SHORT_NAMES.getOrDefault(name, name);
  }

  /// @param written the type as written in a cast, with `[]` for an array
  static TypeHint named(String written) {
    return written.endsWith("[]")
        ? new TypeHint.ArrayOf(named(written.substring(0, written.length() - 2)))
        : new TypeHint.Named(name(written));
  }

  /// Returns a type's short name, or an empty string if it is unknown.
  public String name(TypeHint type) {
    return switch (type) {
      case TypeHint.Named named -> named.type();
      case TypeHint.OfColumn columnType -> ofDeclared(declaration(columnType));
      case TypeHint.ArrayOf _ -> "[]";
      case TypeHint.OfParameter(int number) -> name(parameters.get(number - 1));
      case TypeHint.Unknown _ -> "";
    };
  }

  /// Returns the full name of an array type, such as `int4[]`.
  String arrayName(TypeHint type) {
    return type instanceof TypeHint.OfColumn columnType
        ? declaration(columnType).toLowerCase(Locale.ROOT)
        : name(element(type)) + "[]";
  }

  /// Returns a column's declared type as written, or an empty string if it is unknown.
  public String declaration(TypeHint.OfColumn column) {
    return Objects.requireNonNullElse(schema.declaration(column.table(), column.column()), "");
  }

  /// Maps a declared type to a PostgreSQL type, using SQLite's affinity rules where there is no
  /// direct match.
  private static String ofDeclared(String declaration) {
    String name = name(declaration);
    if (name.endsWith("]") || name.startsWith("_") || name.endsWith("vector")) {
      return "[]";
    }
    if (TIMES.contains(name)) {
      return name;
    }
    return name.contains("int")
        ? "int8"
        : name.contains("char") || name.contains("clob") || name.contains("text")
            ? "text"
            : name.contains("real") || name.contains("floa") || name.contains("doub")
                ? "float8"
                : name.startsWith("bool") ? "bool" : name;
  }

  boolean isTime(TypeHint type) {
    return TIMES.contains(name(type));
  }

  boolean isInteger(TypeHint type) {
    return INTEGERS.contains(name(type));
  }

  boolean isArray(TypeHint type) {
    return name(type).equals("[]");
  }

  boolean isJsonb(TypeHint type) {
    return name(type).equals("jsonb");
  }

  /// Returns whether the expression is a catalog vector, an array that is indexed from 0.
  boolean isVector(Expression expression) {
    return of(expression) instanceof TypeHint.OfColumn columnType
        && VECTORS.contains(columnType.column().toLowerCase(Locale.ROOT))
        && columnType.table().toLowerCase(Locale.ROOT).startsWith("pg_");
  }

  /// Returns the element type to report to clients, which is text if it is unknown.
  static TypeHint reportedElement(TypeHint array) {
    TypeHint element = element(array);
    return element == TypeHint.UNKNOWN ? TEXT : element;
  }

  /// Returns the element type of an array.
  public static TypeHint element(TypeHint array) {
    return array instanceof TypeHint.ArrayOf of ? of.element() : TypeHint.UNKNOWN;
  }

  /// Returns the result type of an arithmetic operation.
  TypeHint arithmeticType(TypeHint left, TypeHint right) {
    if (isInteger(left) && isInteger(right)) {
      return left.equals(INT4) && right.equals(INT4) ? INT4 : INT8;
    }
    if (left.equals(NUMERIC) || right.equals(NUMERIC)) {
      return NUMERIC;
    }
    boolean known = !name(left).isEmpty() && !name(right).isEmpty();
    return known ? FLOAT8 : TypeHint.UNKNOWN;
  }
}
