package dev.verdigris.postgres.sql.translator;

import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.Span;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/// Coerces string literals, which PostgreSQL interprets as whatever type their context requires.
/// Invalid values are rejected, and values with several spellings are stored in one canonical form.
public final class Literals {
  private static final Set<String> TRUE = Set.of("t", "true", "y", "yes", "on", "1");
  private static final Set<String> FALSE = Set.of("f", "false", "n", "no", "off", "0");
  private static final Pattern BYTES = Pattern.compile("\\\\x((?:[0-9a-fA-F]{2})*)");
  private static final Pattern INTEGER = Pattern.compile("\\s*[+-]?\\d{1,18}\\s*");
  private static final Pattern NUMBER =
      Pattern.compile("\\s*[+-]?(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d{1,2})?\\s*");
  private static final Pattern TIMESTAMP =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d(?:\\.\\d{0,5}[1-9])?");
  private static final Pattern UUID =
      Pattern.compile("[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private final Types types;
  private final Runnable onChange;

  /// @param onChange is called for each literal that is converted
  public Literals(Types types, Runnable onChange) {
    this.types = types;
    this.onChange = onChange;
  }

  /// Converts a string literal to the form stored in a column of this type. Other expressions are
  /// returned unchanged.
  public Expression coerce(Expression value, TypeHint type) {
    if (!(value instanceof Literal literal) || literal.kind() != Literal.Kind.TEXT) {
      return value;
    }
    String text = literal.text().substring(1, literal.text().length() - 1);
    String name = types.name(type);
    boolean isColumn = type instanceof TypeHint.OfColumn;
    Expression coerced =
        switch (name) {
          case "bool" -> booleanValue(literal, text.toLowerCase(Locale.ROOT));
          case "blob", "bytea", "binary" -> bytes(literal, text);
          case "int8", "int4", "int2" ->
              !isColumn || INTEGER.matcher(text).matches() ? literal : cast(literal, name);
          case "float8", "float4", "numeric" ->
              !isColumn || NUMBER.matcher(text).matches() ? literal : cast(literal, name);
          case "date" -> isDate(text) ? literal : cast(literal, name);
          case "timestamp", "timestamptz" -> isTimestamp(text) ? literal : cast(literal, name);
          case "time", "timetz", "interval" -> cast(literal, name);
          case "uuid" -> UUID.matcher(text).matches() ? literal : cast(literal, name);
          case "json", "jsonb" -> isColumn ? cast(literal, name) : literal;
          case "[]" ->
              isColumn && text.startsWith("{") ? cast(literal, types.arrayName(type)) : literal;
          default -> literal;
        };
    if (coerced != literal) {
      onChange.run();
      types.record(coerced, type);
    }
    return coerced;
  }

  private static Expression cast(Literal literal, String type) {
    return Expression.call("pg_cast", literal, Literal.text(type));
  }

  private static Expression booleanValue(Literal literal, String word) {
    return TRUE.contains(word)
        ? Literal.integer(1)
        : FALSE.contains(word) ? Literal.integer(0) : cast(literal, "bool");
  }

  private static Expression bytes(Literal literal, String text) {
    var bytes = BYTES.matcher(text);
    return bytes.matches()
        ? new Literal(Literal.Kind.BLOB, "x'" + bytes.group(1) + '\'', Span.SYNTHETIC)
        : literal;
  }

  private static boolean isDate(String text) {
    try {
      return LocalDate.parse(text).toString().equals(text);
    } catch (DateTimeException e) {
      return false;
    }
  }

  private static boolean isTimestamp(String text) {
    if (!TIMESTAMP.matcher(text).matches()) {
      return false;
    }
    try {
      LocalDateTime.parse(text.replace(' ', 'T'));
      return true;
    } catch (DateTimeException e) {
      return false;
    }
  }
}
