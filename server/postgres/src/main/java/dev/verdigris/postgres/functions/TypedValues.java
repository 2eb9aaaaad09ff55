package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.JsonValues;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sqlite.Arguments;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Converts between SQLite's values and the Java values with which typed functions compute.
///
/// | Type | Java value |
/// |---|---|
/// | integers; `time`, in microseconds | [Long] |
/// | `numeric`; floats; `bool` | [BigDecimal]; [Double]; [Boolean] |
/// | `date`; timestamps, with `timestamptz` in UTC | [LocalDate]; [LocalDateTime] |
/// | `interval`; `bytea`; `jsonb` | [IntervalValue]; `byte[]`; see [JsonValues] |
/// | arrays | [List], nested for each further dimension |
/// | all others | [String] |
final class TypedValues {
  private static final int DATE_CHARS = "2024-01-02".length();
  private static final int TIMESTAMP_CHARS = "2024-01-02 03:04:05".length();
  private static final int MICROS_DIGITS = 6;
  private static final int YEAR_MAX = 9999;
  private static final int NUMERIC_DIGITS_MAX = 131_072;

  private TypedValues() {}

  static Value read(Arguments arguments, int index) {
    return switch (arguments.type(index)) {
      case NULL -> Value.Null.NULL;
      case INTEGER -> new Value.Int(arguments.longAt(index));
      case FLOAT -> new Value.Real(arguments.doubleAt(index));
      case TEXT -> new Value.Text(Objects.requireNonNull(arguments.textUtf8At(index)));
      case BLOB -> new Value.Blob(Objects.requireNonNull(arguments.blobAt(index)));
    };
  }

  static PgType wireType(SqlType type) {
    return Objects.requireNonNullElse(PgType.ofName(type.name()), PgType.TEXT);
  }

  /// Returns the type of a decoded value, which for a dynamic value depends on its storage class.
  static SqlType actualType(Object value, SqlType declared) {
    if (!declared.is(Kind.DYNAMIC)) {
      return declared;
    }
    return switch (value) {
      case Long _ -> SqlType.INT8;
      case Double _ -> SqlType.FLOAT8;
      case byte[] _ -> SqlType.BYTEA;
      default -> SqlType.TEXT;
    };
  }

  /// Decodes a computed value, or a stored value in any form that its column can be read in.
  static @Nullable Object decode(Value value, SqlType type) {
    if (value == Value.Null.NULL) {
      return null;
    }
    return switch (type.kind()) {
      case BOOL ->
          value instanceof Value.Int(long number)
              ? number != 0
              : parsed(value, type).equals(new Value.Int(1));
      case INT2, INT4, INT8 ->
          ((Value.Int) (value instanceof Value.Int ? value : parsed(value, SqlType.INT8))).value();
      case NUMERIC -> decimal(value, type);
      case FLOAT4 -> (double) (float) real(value);
      case FLOAT8 -> real(value);
      case BPCHAR -> padded(value.toString(), type);
      case BYTEA ->
          value instanceof Value.Blob(byte[] bytes)
              ? bytes
              : value.toString().getBytes(StandardCharsets.UTF_8);
      case DATE, TIMESTAMP, TIMESTAMPTZ -> dateTime(value, type);
      case TIME -> micros(parsed(value, type).toString(), 0);
      case INTERVAL -> IntervalValue.of(value.toString());
      case JSON ->
          value instanceof Value.Text ? value.toString() : TextValues.format(value, PgType.JSON);
      case JSONB ->
          JsonValues.parse(
              value instanceof Value.Text
                  ? value.toString()
                  : TextValues.format(value, PgType.JSON));
      case ARRAY -> array(value.toString().strip(), type);
      case DYNAMIC ->
          switch (value) {
            case Value.Int(long number) -> number;
            case Value.Real(double number) -> number;
            case Value.Blob(byte[] bytes) -> bytes;
            case Value.Text _, Value.Null _ -> value.toString();
          };
      default -> value.toString();
    };
  }

  private static Value parsed(Value value, SqlType type) {
    return TextValues.parse(value.toString(), wireType(type), ZoneOffset.UTC);
  }

  private static BigDecimal decimal(Value value, SqlType type) {
    BigDecimal number =
        value instanceof Value.Int(long integer)
            ? BigDecimal.valueOf(integer)
            : TextValues.decimal(value.toString());
    // Digits beyond the scale can only come from other clients, and remain visible.
    return type.precision() != SqlType.NONE && number.scale() < type.scale()
        ? number.setScale(type.scale())
        : number;
  }

  private static double real(Value value) {
    return switch (value instanceof Value.Real ? value : parsed(value, SqlType.FLOAT8)) {
      case Value.Real(double number) -> number;
      default -> Double.NaN;
    };
  }

  private static String padded(String text, SqlType type) {
    return text + " ".repeat(Math.max(0, type.precision() - text.codePointCount(0, text.length())));
  }

  /// Infinite values become the largest and smallest Java values.
  private static Object dateTime(Value value, SqlType type) {
    String text = value.toString();
    if (!isCanonicalTimestamp(text)) {
      text = TextValues.format(value, PgType.TIMESTAMP);
    }
    LocalDateTime timestamp;
    if (text.endsWith("infinity")) {
      timestamp = text.startsWith("-") ? LocalDateTime.MIN : LocalDateTime.MAX;
    } else if (isCanonicalTimestamp(text)) {
      var date =
          LocalDate.of(
              Integer.parseInt(text, 0, 4, 10),
              Integer.parseInt(text, 5, 7, 10),
              Integer.parseInt(text, 8, 10, 10));
      timestamp =
          date.atStartOfDay()
              .plus(
                  text.length() == DATE_CHARS ? 0 : micros(text, DATE_CHARS + 1),
                  ChronoUnit.MICROS);
    } else {
      parsed(value, type);
      throw unsupportedYear(text);
    }
    return type.is(Kind.DATE) ? timestamp.toLocalDate() : timestamp;
  }

  private static boolean isCanonicalTimestamp(String text) {
    String shape = "0000-00-00 00:00:00.000000";
    int length = text.length();
    if (length != DATE_CHARS && (length < TIMESTAMP_CHARS || length > shape.length())) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      char c = text.charAt(i);
      if (shape.charAt(i) == '0' ? c < '0' || c > '9' : c != shape.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /// Parses `03:04:05.6` at the end of a string.
  private static long micros(String text, int from) {
    long seconds = 0;
    for (int at = from; at < from + 9; at += 3) {
      seconds = 60 * seconds + Integer.parseInt(text, at, at + 2, 10);
    }
    long micros = seconds;
    for (int at = from + 9; at < from + 9 + MICROS_DIGITS; at++) {
      micros = 10 * micros + (at < text.length() ? text.charAt(at) - '0' : 0);
    }
    return micros;
  }

  static boolean isInfinite(Object value) {
    return value.equals(LocalDateTime.MAX)
        || value.equals(LocalDateTime.MIN)
        || value.equals(LocalDate.MAX)
        || value.equals(LocalDate.MIN);
  }

  private static List<@Nullable Object> array(String text, SqlType type) {
    SqlType element = type.requireElement();
    String json =
        text.startsWith("[")
            ? text
            : TextValues.parse(text, wireType(type), ZoneOffset.UTC).toString();
    var elements = new ArrayList<@Nullable Object>();
    for (JsonValues.Member member : JsonValues.members(json)) {
      String literal = member.json();
      elements.add(
          literal.startsWith("[") && !element.isJson()
              ? array(literal, type)
              : element(literal, element));
    }
    return elements;
  }

  private static @Nullable Object element(String literal, SqlType type) {
    if (literal.startsWith("\"")) {
      String text = (String) JsonValues.parse(literal);
      return type.is(Kind.BYTEA)
          ? HexFormat.of().parseHex(text)
          : decode(TextValues.text(text), type);
    }
    if (type.isFloat() && literal.endsWith("e999")) {
      return Double.parseDouble(literal);
    }
    return literal.equals("null") ? null : decode(TextValues.text(literal), type);
  }

  /// Encodes a computed value.
  ///
  /// @throws InvalidValueException if it is outside the range of its type
  static Value encode(@Nullable Object value, SqlType type) {
    if (value == null) {
      return Value.Null.NULL;
    }
    if (value instanceof Value encoded) {
      return encoded;
    }
    if (type.is(Kind.JSONB)) {
      return TextValues.text(JsonValues.print(value));
    }
    return switch (value) {
      case Boolean flag -> new Value.Int(flag ? 1 : 0);
      case Long micros when type.is(Kind.TIME) -> TextValues.text(TextValues.time(micros));
      case Long number -> new Value.Int(requireInRange(number, type));
      case Integer number -> new Value.Int(number);
      case Double number -> number.isNaN() ? TextValues.text("NaN") : new Value.Real(number);
      case BigDecimal number -> TextValues.text(plain(number));
      case byte[] bytes -> new Value.Blob(bytes);
      case LocalDate date -> TextValues.text(text(date));
      case LocalDateTime timestamp -> TextValues.text(text(timestamp));
      case List<?> elements -> TextValues.text(json(elements, type.requireElement()));
      case String text when type.is(Kind.BPCHAR) -> TextValues.text(withoutPadding(text));
      default -> TextValues.text(value.toString());
    };
  }

  static long requireInRange(long number, SqlType type) {
    if (type.is(Kind.INT2) && number != (short) number
        || type.is(Kind.INT4) && number != (int) number) {
      throw outOfRange(type);
    }
    return number;
  }

  static InvalidValueException outOfRange(SqlType type) {
    boolean isTemporal = type.isDateTime() || type.is(Kind.INTERVAL) || type.is(Kind.TIME);
    return TextValues.error(isTemporal ? "22008" : "22003", type.sqlName() + " out of range");
  }

  private static String plain(BigDecimal number) {
    if (number.precision() - number.scale() > NUMERIC_DIGITS_MAX) {
      throw TextValues.error("22003", "value overflows numeric format");
    }
    return number.toPlainString();
  }

  static String withoutPadding(String text) {
    int end = text.length();
    while (end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    return text.substring(0, end);
  }

  /// Only years of four digits sort correctly as text.
  private static String text(LocalDate date) {
    if (isInfinite(date)) {
      return date.getYear() > 0 ? "infinity" : "-infinity";
    }
    if (date.getYear() < 1 || date.getYear() > YEAR_MAX) {
      throw unsupportedYear(date.toString());
    }
    return date.toString();
  }

  private static String text(LocalDateTime timestamp) {
    String date = text(timestamp.toLocalDate());
    return isInfinite(timestamp)
        ? date
        : date + ' ' + TextValues.time(timestamp.toLocalTime().toNanoOfDay() / 1000);
  }

  private static InvalidValueException unsupportedYear(String date) {
    return TextValues.error(
        "0A000",
        "date " + date + " is not supported; use years from 1 to " + YEAR_MAX + ", or infinity");
  }

  private static String json(List<?> elements, SqlType type) {
    var json = new StringJoiner(",", "[", "]");
    for (Object element : elements) {
      json.add(
          switch (element) {
            case null -> "null";
            case Object document when type.is(Kind.JSONB) ->
                JsonValues.quote(JsonValues.print(document));
            case List<?> row -> json(row, type);
            case Boolean flag -> flag.toString();
            case Double number when number.isInfinite() -> number > 0 ? "9e999" : "-9e999";
            case Double number when !number.isNaN() -> number.toString();
            case byte[] bytes -> '"' + HexFormat.of().formatHex(bytes) + '"';
            default -> {
              Value value = encode(element, type);
              yield value instanceof Value.Int
                  ? value.toString()
                  : JsonValues.quote(value.toString());
            }
          });
    }
    return json.toString();
  }

  /// Formats a value with its type's output function, which writes a boolean as `t` or `f`.
  static String output(Object value, SqlType type, ZoneId zone) {
    if (type.is(Kind.ARRAY)) {
      SqlType elementType = type.requireElement();
      var text = new StringJoiner(",", "{", "}");
      for (Object element : (List<?>) value) {
        text.add(
            element == null
                ? "NULL"
                : element instanceof List<?> && !elementType.is(Kind.JSONB)
                    ? output(element, type, zone)
                    : TextValues.arrayElement(output(element, elementType, zone)));
      }
      return text.toString();
    }
    if (value instanceof String text && !type.is(Kind.JSONB)) {
      return text;
    }
    SqlType actual = actualType(value, type);
    return TextValues.format(encode(value, actual), wireType(actual), zone);
  }
}
