package dev.verdigris.postgres.sql.translator;

import static dev.verdigris.sql.Expression.call;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates casts to preserve PostgreSQL's semantics. In SQLite, `CAST('a' AS JSON)` is the
/// number 0.
public final class Casts {
  private static final Set<String> TEXT_TYPES =
      Set.of("text", "varchar", "bpchar", "name", "\"char\"", "citext", "xml");
  private static final Set<String> INTEGER_TYPES = Set.of("int2", "int4", "int8", "oid", "xid");
  private static final Set<String> VALIDATED_TYPES =
      Set.of(
          "bool",
          "float4",
          "float8",
          "numeric",
          "date",
          "time",
          "timetz",
          "timestamp",
          "timestamptz",
          "interval",
          "uuid",
          "bytea",
          "inet",
          "cidr",
          "macaddr");

  /// Types whose names mean the same in SQLite as in PostgreSQL.
  private static final Set<String> SQLITE_TYPES =
      Set.of(
          "int2", "int4", "int8", "text", "varchar", "bpchar", "float4", "float8", "numeric",
          "blob");

  /// Object identifier types. Each has an `in` and an `out` function that convert between name and
  /// OID.
  private static final Set<String> OID_TYPES =
      Set.of("regclass", "regtype", "regproc", "regprocedure", "regnamespace", "regrole");

  private static final Pattern INTEGER = Pattern.compile("'\\s*(-?\\d{1,18})\\s*'");
  private static final Pattern LENGTHS = Pattern.compile("\\((\\d+)(?:, *(\\d+))?\\)");

  /// The quotes around a type name change its meaning only in `"char"`.
  private static final Pattern NEEDLESS_QUOTES = Pattern.compile("^\"(?!char\")([a-z][a-z0-9]*)\"");

  private final Translator translator;
  private final Types types;

  public Casts(Translator translator) {
    this.translator = translator;
    this.types = translator.types;
  }

  /// Returns whether SQLite can run `CAST(x AS type)` without translation.
  static boolean isNativeToSqlite(String written) {
    String name = Types.name(written);
    return SQLITE_TYPES.contains(name)
        || !INTEGER_TYPES.contains(name)
            && !TEXT_TYPES.contains(name)
            && !VALIDATED_TYPES.contains(name)
            && !OID_TYPES.contains(name)
            && !name.endsWith("]")
            && !name.equals("json")
            && !name.equals("jsonb");
  }

  /// @param operand the translated operand
  /// @param spelling the type as the client wrote it
  public Expression cast(Expression operand, String spelling) {
    String written = NEEDLESS_QUOTES.matcher(spelling).replaceFirst("$1");
    String name = Types.name(written);
    TypeHint type = Types.named(written);
    if (OID_TYPES.contains(name)) {
      translator.markUsesCatalogs();
      types.expect(operand, Types.TEXT);
      return types.record(toOid(operand, name), type);
    }
    types.expect(operand, type);
    if (name.endsWith("]")) {
      // Catalog vectors have their own type and are indexed from 0, so they are left unchanged.
      return types.isVector(operand) || operand instanceof Expression.Parameter
          ? operand
          : types.record(
              types.isArray(types.of(operand))
                  ? operand
                  : call("pg_cast", operand, Literal.text(name)),
              type);
    }
    if (TEXT_TYPES.contains(name)) {
      return types.record(text(operand, written), type);
    }
    if (INTEGER_TYPES.contains(name)) {
      return types.record(integer(operand, name), type);
    }
    if (name.equals("json") || name.equals("jsonb")) {
      return types.record(call("json", operand), type);
    }
    if (!VALIDATED_TYPES.contains(name)) {
      return operand; // a user-defined type, such as an enum or domain
    }
    Expression translated = call("pg_cast", operand, Literal.text(name));
    Matcher lengths = LENGTHS.matcher(written);
    if (name.equals("numeric") && lengths.find()) {
      String scale = lengths.group(2) == null ? "0" : lengths.group(2);
      translated = call("round", translated, Literal.integer(Integer.parseInt(scale)));
    }
    return types.record(translated, type);
  }

  private Expression integer(Expression operand, String name) {
    if (operand instanceof Literal literal) {
      Matcher digits = INTEGER.matcher(literal.text());
      if (digits.matches() && !name.equals("int2")) {
        return Literal.integer(Long.parseLong(digits.group(1)));
      }
    }
    TypeHint from = types.of(operand);
    boolean narrower = name.equals("int2") || name.equals("int4") && !from.equals(Types.INT4);
    boolean integer = !narrower && (types.isInteger(from) || OID_TYPES.contains(types.name(from)));
    boolean decimal =
        operand instanceof Literal literal && literal.kind() == Literal.Kind.REAL
            || from.equals(Types.NUMERIC); // floats are instead rounded half to even
    if (decimal) {
      return call("pg_cast", call("round", operand), Literal.text(name));
    }
    return integer && !(operand instanceof Expression.Parameter)
        ? operand
        : call("pg_cast", operand, Literal.text(name));
  }

  private Expression text(Expression operand, String written) {
    TypeHint from = types.of(operand);
    String name = types.name(from);
    Expression text =
        OID_TYPES.contains(name)
            ? oidToName(operand)
            : operand instanceof Literal literal && literal.kind() == Literal.Kind.TEXT
                ? operand
                : name.isEmpty()
                        || TEXT_TYPES.contains(name)
                        || INTEGER_TYPES.contains(name)
                        || operand instanceof Expression.Parameter
                    ? new Expression.Cast(operand, "TEXT", operand.span())
                    : call(
                        "pg_text",
                        operand,
                        Literal.text(
                            types.isArray(from) ? types.name(Types.element(from)) + "[]" : name));
    Matcher length = LENGTHS.matcher(written);
    return !length.find()
        ? text
        : call(
            "substr", text, Literal.integer(1), Literal.integer(Long.parseLong(length.group(1))));
  }

  /// Returns the OID that a cast such as `'name'::regclass` evaluates to.
  private Expression toOid(Expression operand, String name) {
    String from = types.name(types.of(operand));
    boolean text = operand instanceof Expression.Parameter || TEXT_TYPES.contains(from);
    if (operand instanceof Literal literal) {
      Matcher digits = INTEGER.matcher(literal.text());
      return digits.matches()
          ? Literal.integer(Long.parseLong(digits.group(1)))
          : call(name + "in", operand);
    }
    return text ? call(name + "in", operand) : operand;
  }

  /// Converts an object identifier to the name that clients see. Other values are returned
  /// unchanged.
  public Expression oidToName(Expression value) {
    String name = types.name(types.of(value));
    if (!OID_TYPES.contains(name)) {
      return value;
    }
    translator.markUsesCatalogs();
    return types.record(call(name + "out", value), Types.TEXT);
  }
}
