package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.store.SqlNames;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Prints the constants of stored definitions as PostgreSQL does. Clients parse this text, so
/// quotes and casts matter: `0`, `'-1'::integer`, `'{}'::text[]`.
final class Constants {
  static final Set<PgType> NUMBERS =
      Set.of(PgType.INT2, PgType.INT4, PgType.INT8, PgType.NUMERIC, PgType.FLOAT4, PgType.FLOAT8);

  private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");
  private static final Pattern DECIMAL = Pattern.compile("\\d*\\.\\d+");

  private Constants() {}

  /// Returns a literal with its sign, or null if the expression is not a constant.
  static @Nullable Literal of(Expression expression) {
    if (expression instanceof Expression.Unary(var operator, Literal number, var span)
        && operator == Expression.UnaryOperator.MINUS
        && isNumber(number)) {
      return new Literal(number.kind(), '-' + number.text(), span);
    }
    return expression instanceof Literal literal ? literal : null;
  }

  static boolean isNumber(Literal literal) {
    return literal.kind() == Literal.Kind.INTEGER || literal.kind() == Literal.Kind.REAL;
  }

  /// Returns the type of a literal that has no context.
  static PgType type(Literal literal) {
    return switch (literal.kind()) {
      case NULL, TEXT -> PgType.TEXT;
      case BLOB -> PgType.BYTEA;
      case REAL -> PgType.NUMERIC;
      case INTEGER -> {
        if (!INTEGER.matcher(literal.text()).matches()) {
          yield PgType.NUMERIC;
        }
        long value = Long.parseLong(literal.text());
        yield value == (int) value ? PgType.INT4 : PgType.INT8;
      }
    };
  }

  /// Prints a literal as a value of `type`. A number keeps its own type if `type` is a number.
  static String print(Literal literal, ColumnType type, Style style) {
    String text = literal.text();
    if (literal.kind() == Literal.Kind.NULL) {
      return "NULL::" + type.castName(style);
    }
    if (isNumber(literal) && NUMBERS.contains(type.wireType())) {
      PgType own = type(literal);
      boolean isBare =
          own == PgType.INT4 && !text.startsWith("-") || DECIMAL.matcher(text).matches();
      return isBare ? text : SqlNames.literal(text) + "::" + own.sqlName();
    }
    String value = TextValues.format(value(literal), type.wireType());
    if (type.is(PgType.BOOL) && (value.equals("t") || value.equals("f"))) {
      return Boolean.toString(value.equals("t"));
    }
    boolean isBare =
        type.is(PgType.INT4) && value.matches("\\d+")
            || type.is(PgType.NUMERIC) && DECIMAL.matcher(value).matches();
    return isBare ? value : SqlNames.literal(value) + "::" + type.castName(style);
  }

  private static Value value(Literal literal) {
    String text = literal.text();
    return switch (literal.kind()) {
      case NULL -> Value.Null.NULL;
      case TEXT -> TextValues.text(literal.string());
      case BLOB -> new Value.Blob(HexFormat.of().parseHex(text, 2, text.length() - 1));
      case INTEGER, REAL ->
          INTEGER.matcher(text).matches()
              ? new Value.Int(Long.parseLong(text))
              : TextValues.text(text);
    };
  }
}
