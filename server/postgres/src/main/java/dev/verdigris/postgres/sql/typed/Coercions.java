package dev.verdigris.postgres.sql.typed;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.translator.Literals;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.translator.Types;
import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.Overloads;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Knows the type of each translated expression, and converts expressions between types.
///
/// A `numeric` has two forms. A column stores an integer or a real, which indexes can order. A
/// computed value is exact text with its scale. Likewise, only a computed `jsonb` is normalized.
public final class Coercions {
  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

  final MixedTypes mixed = new MixedTypes(this);
  private final Types types;
  private final TranslationContext context;
  private final Map<TypeHint, SqlType> resolved = new HashMap<>();

  public Coercions(TranslationContext context, Types types) {
    this.context = context;
    this.types = types;
  }

  // Types.

  SqlType typeOf(Expression value) {
    TypeHint hint = types.of(value);
    boolean isUnknown = value instanceof Expression.Parameter || value instanceof Literal;
    return hint != TypeHint.UNKNOWN ? typeOf(hint) : isUnknown ? SqlType.UNKNOWN : SqlType.DYNAMIC;
  }

  List<SqlType> typesOf(List<Expression> values) {
    return values.stream().map(this::typeOf).toList();
  }

  public SqlType typeOf(TypeHint hint) {
    SqlType type = resolved.get(hint);
    if (type == null) {
      type =
          switch (hint) {
            case TypeHint.Named(String name) ->
                Objects.requireNonNullElse(
                    ColumnTypes.named(name, context.schema()), SqlType.DYNAMIC);
            case TypeHint.ArrayOf(TypeHint element) -> typeOf(element).array();
            case TypeHint.OfColumn column ->
                ColumnTypes.of(types.declaration(column), context.schema());
            case TypeHint.OfParameter _, TypeHint.Unknown _ -> SqlType.DYNAMIC;
          };
      resolved.put(hint, type);
    }
    return type;
  }

  TypeHint hint(SqlType type) {
    if (TypeRules.isUntyped(type)) {
      return TypeHint.UNKNOWN;
    }
    TypeHint hint =
        type.is(Kind.ARRAY)
            ? new TypeHint.ArrayOf(hint(type.requireElement()))
            : new TypeHint.Named(type.toString());
    resolved.put(hint, type);
    return hint;
  }

  /// Records the type of a new expression.
  <E extends Expression> E typed(E expression, SqlType type) {
    return types.record(expression, hint(type));
  }

  /// @param construct the SQL construct, for the error message
  SqlType common(List<Expression> values, String construct) {
    SqlType common = TypeRules.common(typesOf(values));
    if (common == null && !construct.equals("ARRAY")) {
      common = mixed.common(values);
    } else if (common != null
        && common.isNumber()
        && !construct.equals("ARRAY")
        && values.stream().anyMatch(MixedTypes::isWord)) {
      common = SqlType.DYNAMIC;
    }
    if (common == null) {
      throw new UnsupportedSqlException(
          "42804", construct + " types " + names(values, " and ") + " cannot be matched");
    }
    return common.is(Kind.UNKNOWN) ? SqlType.TEXT : common;
  }

  String names(List<Expression> values, String separator) {
    return values.stream()
        .map(value -> typeOf(value).sqlName())
        .collect(Collectors.joining(separator));
  }

  // Calls of the server's functions.

  /// Calls a function that has one overload, with arguments that it accepts as they are.
  Expression internal(String name, SqlType result, Expression... arguments) {
    List<Expression> values = List.of(arguments);
    return call(CallSpec.SCALAR, name, 0, values, typesOf(values), result);
  }

  public Expression.Call call(
      String sqlFunction,
      String name,
      int overload,
      List<Expression> values,
      List<SqlType> valueTypes,
      SqlType result) {
    List<SqlType> known =
        valueTypes.stream().map(type -> type.is(Kind.UNKNOWN) ? SqlType.TEXT : type).toList();
    if (context.hasIsoIntervals() && !name.equals("to_char") && printsInterval(known, result)) {
      throw new UnsupportedSqlException(
          "converting an interval to text or JSON is not supported with IntervalStyle iso_8601; use"
              + " to_char or extract, or set IntervalStyle to postgres");
    }
    var arguments = new ArrayList<Expression>();
    arguments.add(
        Literal.text(new CallSpec(name, overload, known, result, context.timeZone()).toString()));
    arguments.addAll(values);
    return typed(new Expression.Call(Name.of(sqlFunction), arguments), result);
  }

  private static boolean printsInterval(List<SqlType> arguments, SqlType result) {
    return (result.scalar().isString() || result.scalar().isJson())
        && arguments.stream().anyMatch(type -> type.scalar().is(Kind.INTERVAL));
  }

  /// Calls a resolved overload.
  ///
  /// @param sqlFunction the function of [CallSpec] to use unless SQLite implements the overload
  Expression.Call call(Overloads.Match match, List<Expression> arguments, String sqlFunction) {
    String inSqlite = match.signature().sqlFunction();
    var values = new ArrayList<Expression>();
    var valueTypes = new ArrayList<SqlType>();
    for (int i = 0; i < arguments.size(); i++) {
      SqlType from = typeOf(arguments.get(i));
      SqlType to = match.parameters().get(i);
      boolean isReadable =
          from.isInteger() && to.is(Kind.NUMERIC) || to.is(Kind.DYNAMIC) && from.is(Kind.DYNAMIC);
      values.add(isReadable ? arguments.get(i) : coerce(arguments.get(i), to));
      valueTypes.add(from.name().equals(to.name()) ? from : to.base()); // a column needs its scale
    }
    return inSqlite != null
        ? typed(new Expression.Call(Name.of(inSqlite), values), match.result())
        : call(
            sqlFunction,
            match.signature().name(),
            match.index(),
            values,
            valueTypes,
            match.result());
  }

  // Conversions.

  /// Converts a value to a type, ignoring its modifier. If both types represent the value in the
  /// same way, the value is returned and keeps its recorded type.
  Expression coerce(Expression value, SqlType type) {
    SqlType from = typeOf(value);
    SqlType to = type.base();
    if (to.is(Kind.DYNAMIC)) {
      return forSqlite(value);
    }
    if (from.is(Kind.UNKNOWN)) {
      return ofUnknown(value, to);
    }
    if (hasSameForm(from, to)) {
      return value;
    }
    if (value instanceof Literal literal
        && from.isInteger()
        && to.is(Kind.NUMERIC)
        && INTEGER.matcher(literal.text()).matches()) {
      return typed(Literal.text(literal.text()), to);
    }
    return converted("$cast", value, to);
  }

  private static boolean hasSameForm(SqlType from, SqlType to) {
    return from.name().equals(to.name())
        || from.isInteger() && to.isInteger() && TypeRules.isImplicit(from, to)
        || from.is(Kind.FLOAT4) && to.is(Kind.FLOAT8)
        || (from.isString() || from.is(Kind.ENUM)) && to.isString() && !to.is(Kind.BPCHAR);
  }

  private Expression converted(String function, Expression value, SqlType to) {
    if (!to.is(Kind.ENUM)) {
      return internal(function, to, value);
    }
    Expression labels =
        typed(
            Literal.text(
                to.labels().stream()
                    .map(Coercions::jsonString)
                    .collect(Collectors.joining(",", "[", "]"))),
            SqlType.TEXT.array());
    return internal("$label", to, coerce(value, SqlType.TEXT), Literal.text(to.name()), labels);
  }

  private static String jsonString(String text) {
    var json = new StringBuilder("\"");
    text.chars()
        .forEach(c ->
            json.append(
                c < ' ' || c == '"' || c == '\\'
                    ? "\\" + 'u' + HexFormat.of().toHexDigits((char) c)
                    : (char) c));
    return json.append('"').toString();
  }

  private Expression ofUnknown(Expression value, SqlType to) {
    if (!(value instanceof Literal literal)) {
      types.expect(value, hint(to));
      return to.is(Kind.BPCHAR) || to.is(Kind.ENUM) ? converted("$cast", value, to) : value;
    }
    if (literal.isNull()) {
      return typed(new Literal(Literal.Kind.NULL, "NULL", Span.SYNTHETIC), to);
    }
    String text = literal.string();
    if (to.isString() && !(to.is(Kind.BPCHAR) && text.endsWith(" "))
        || to.labels().contains(text)) {
      return typed(Literal.text(text), to);
    }
    if (to.isInteger() && INTEGER.matcher(text).matches() && fits(Long.parseLong(text), to)) {
      return typed(Literal.integer(Long.parseLong(text)), to);
    }
    boolean isFoldable =
        to.is(Kind.BOOL)
            || to.is(Kind.UUID)
            || to.isDateTime()
                && !(to.is(Kind.TIMESTAMPTZ) && !context.timeZone().equals("UTC"))
                && text.matches("(?!0000)\\d{4}-[\\d:.TZ +-]*");
    if (isFoldable
        && new Literals(types, () -> {}).coerce(Literal.text(text), hint(to))
            instanceof Literal folded) {
      return typed(folded, to);
    }
    return converted("$cast", literal, to);
  }

  private static boolean fits(long number, SqlType type) {
    return type.is(Kind.INT8) || number == (type.is(Kind.INT4) ? (int) number : (short) number);
  }

  /// Translates an explicit cast.
  Expression cast(Expression value, SqlType to) {
    SqlType from = typeOf(value);
    if (from.is(Kind.BOOL) && to.isNumber() && !to.is(Kind.INT4)) {
      return cast(mixed.asNumber(value), to); // only SQLite accepts this cast
    }
    if (!TypeRules.isCastable(from, to)) {
      boolean existsInPostgres =
          value instanceof Literal bits && bits.kind() == Literal.Kind.BLOB
              || from.is(Kind.TIMETZ)
              || to.is(Kind.TIMETZ)
              || from.is(Kind.INET);
      throw new UnsupportedSqlException(
          existsInPostgres ? UnsupportedSqlException.NOT_SUPPORTED : "42846",
          "cannot cast type " + from.sqlName() + " to " + to.sqlName());
    }
    if (!to.equals(to.base())) {
      return internal("$cast", to, from.is(Kind.UNKNOWN) ? coerce(value, to) : value);
    }
    Expression converted = coerce(value, to);
    if (typeOf(converted).name().equals(to.name())) {
      return converted;
    }
    return typed(
        converted instanceof Column column
            ? new Column(
                null, column.table(), column.name(), column.span()) // an index can still serve it
            : Expression.call("coalesce", converted, Literal.NULL),
        to);
  }

  /// Converts a value to the form that a column stores.
  Expression assign(Expression written, TypeHint column) {
    SqlType to = typeOf(column);
    if (to.is(Kind.DYNAMIC)) {
      types.expect(written, column);
      return forSqlite(written);
    }
    Expression value = typeOf(written).is(Kind.UNKNOWN) ? coerce(written, to) : written;
    SqlType from = typeOf(value);
    if (from.isInteger() && to.isDateTime()) {
      return value; // a Unix time, which only SQLite accepts
    }
    if (!TypeRules.isAssignable(from, to) && !MixedTypes.isAssignable(from, to)) {
      String name =
          column instanceof TypeHint.OfColumn of ? "column \"" + of.column() + '"' : "the target";
      throw new UnsupportedSqlException(
          "42804",
          name
              + " is of type "
              + to.sqlName()
              + " but expression is of type "
              + from.sqlName()
              + "; add an explicit cast");
    }
    if (value.isNull() || isStorable(value, from, to)) {
      return value;
    }
    return converted("$assign", value, to);
  }

  private static boolean isStorable(Expression value, SqlType from, SqlType to) {
    if (value instanceof Literal literal
        && from.isInteger()
        && to.isInteger()
        && INTEGER.matcher(literal.text()).matches()) {
      return fits(Long.parseLong(literal.text()), to);
    }
    if (!hasSameForm(from, to)
        || to.is(Kind.NUMERIC)
        || to.isJson()
        || to.is(Kind.ARRAY)
        || to.is(Kind.BPCHAR)) {
      return false;
    }
    return to.precision() == SqlType.NONE
        || to.isString()
            && value instanceof Literal literal
            && literal.string().length() <= to.precision();
  }

  /// Converts a value to a type and to that type's computed form.
  Expression computed(Expression value, SqlType type) {
    Expression converted = coerce(value, type);
    SqlType actual = typeOf(converted);
    boolean isComputed =
        converted instanceof Literal
            || converted instanceof Expression.Call call
                && call.function().text().startsWith("pg_");
    boolean hasTwoForms =
        actual.is(Kind.NUMERIC)
            || actual.is(Kind.JSONB)
            || actual.is(Kind.ARRAY) && actual.requireElement().is(Kind.NUMERIC);
    return hasTwoForms && !isComputed && !type.is(Kind.DYNAMIC)
        ? internal("$cast", actual.base(), converted)
        : converted;
  }

  /// Converts a value to what SQLite's own functions and operators expect.
  Expression forSqlite(Expression value) {
    if (!typeOf(value).is(Kind.NUMERIC) || isStoredColumn(value) || value.isNull()) {
      return value;
    }
    if (value instanceof Literal literal) {
      String digits = literal.string();
      return typed(
          new Literal(
              digits.contains(".") ? Literal.Kind.REAL : Literal.Kind.INTEGER,
              digits,
              Span.SYNTHETIC),
          SqlType.FLOAT8);
    }
    return internal("$nearest", SqlType.DYNAMIC, value);
  }

  /// Returns whether a value comes unchanged from a table's column.
  boolean isStoredColumn(Expression value) {
    return types.of(value) instanceof TypeHint.OfColumn;
  }

  /// Requires a boolean or a number, as in `WHERE`.
  Expression condition(Expression value, String construct) {
    SqlType type = typeOf(value);
    if (type.isNumber()) {
      return forSqlite(value); // only SQLite accepts a number
    }
    if (!TypeRules.isImplicit(type, SqlType.BOOL)) {
      throw new UnsupportedSqlException(
          "42804",
          "argument of " + construct + " must be type boolean, not type " + type.sqlName());
    }
    return type.is(Kind.DYNAMIC) ? value : coerce(value, SqlType.BOOL);
  }
}
