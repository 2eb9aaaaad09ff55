package dev.verdigris.postgres.types;

import dev.verdigris.sqlite.JsonScanner;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Parses values from PostgreSQL's text format.
final class TextInput {
  private static final List<String> TRUE = List.of("true", "yes", "on", "1");
  private static final List<String> FALSE = List.of("false", "no", "off", "0");

  private TextInput() {}

  static Value read(PgType type, byte[] text, int offset, int length) {
    return switch (type.wireFormat()) {
      case INT2, INT4, INT8, OID -> new Value.Int(integer(type, text, offset, length));
      case TEXT -> characters(text, offset, length);
      case BYTEA -> new Value.Blob(ByteStrings.read(text, offset, length));
      case BOOL,
          FLOAT4,
          FLOAT8,
          NUMERIC,
          TIMESTAMP,
          TIMESTAMPTZ,
          DATE,
          TIME,
          TIMETZ,
          INTERVAL,
          UUID,
          JSON,
          JSONB,
          INET,
          MACADDR,
          ARRAY,
          VECTOR -> {
        Utf8Validator.require(MemorySegment.ofArray(text).asSlice(offset, length));
        yield read(type, new String(text, offset, length, StandardCharsets.UTF_8));
      }
    };
  }

  /// Parses a string. Intended for types whose values are short or composite.
  static Value read(PgType type, String text) {
    return switch (type.wireFormat()) {
      case BOOL -> new Value.Int(bool(text) ? 1 : 0);
      case FLOAT4 -> real((double) float4(text.strip()));
      case FLOAT8 -> real(float8(text.strip()));
      case NUMERIC -> numeric(text.strip());
      case TIMESTAMP -> Value.Text.of(Times.timestamp(Times.timestamp(type, text, false)));
      case TIMESTAMPTZ -> Value.Text.of(Times.timestamp(Times.timestamp(type, text, true)));
      case DATE -> Value.Text.of(Times.date(Times.date(text, true)));
      case TIME -> Value.Text.of(TimeOfDay.parse(type, text, true).withoutZone().toString());
      case TIMETZ -> Value.Text.of(TimeOfDay.parse(type, text, true).withZone().toString());
      case INTERVAL -> Value.Text.of(Interval.parse(text).toString());
      case UUID -> Value.Text.of(Uuids.parse(text).toString());
      case JSON, JSONB -> json(text);
      case INET -> Value.Text.of(InetValue.parse(type, text).text(type));
      case MACADDR -> Value.Text.of(InetValue.formatMac(InetValue.parseMac(text)));
      case ARRAY, VECTOR -> ArrayValue.ofText(type, text).json(type);
      case INT2, INT4, INT8, OID, TEXT, BYTEA -> {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        yield read(type, utf8, 0, utf8.length);
      }
    };
  }

  private static Value characters(byte[] text, int offset, int length) {
    Utf8Validator.require(MemorySegment.ofArray(text).asSlice(offset, length));
    return new Value.Text(Arrays.copyOfRange(text, offset, offset + length));
  }

  private static Value json(String text) {
    if (!JsonScanner.isJson(text)) {
      throw new InvalidValueException(
          InvalidValueException.BAD_TEXT,
          "invalid input syntax for type json: " + InvalidValueException.quoted(text));
    }
    return Value.Text.of(text);
  }

  static long integer(PgType type, byte[] text, int offset, int length) {
    int at = offset;
    int end = offset + length;
    while (at < end && isWhitespace(text[at])) {
      at++;
    }
    while (end > at && isWhitespace(text[end - 1])) {
      end--;
    }
    boolean negative = at < end && text[at] == '-';
    if (negative || at < end && text[at] == '+') {
      at++;
    }
    if (at == end) {
      throw InvalidValueException.syntax(type, asString(text, offset, length));
    }
    long value = 0; // accumulated as a negative number, whose range is larger by one
    boolean tooLarge = false;
    for (; at < end; at++) {
      int digit = text[at] - '0';
      if (digit < 0 || digit > 9) {
        throw InvalidValueException.syntax(type, asString(text, offset, length));
      }
      tooLarge |= value < (Long.MIN_VALUE + digit) / 10;
      value = 10 * value - digit;
    }
    if (tooLarge
        || !negative && value == Long.MIN_VALUE
        || !isInRange(type.wireFormat(), negative ? value : -value)) {
      throw InvalidValueException.outOfRange(type, asString(text, offset, length));
    }
    return negative ? value : -value;
  }

  /// Returns whether an integer is within the range of a possibly narrower type.
  static boolean isInRange(WireFormat format, long value) {
    return switch (format) {
      case INT2 -> value == (short) value;
      case INT4 -> value == (int) value;
      case OID -> value == (value & 0xffff_ffffL);
      case INT8,
          BOOL,
          FLOAT4,
          FLOAT8,
          NUMERIC,
          TEXT,
          BYTEA,
          TIMESTAMP,
          TIMESTAMPTZ,
          DATE,
          TIME,
          TIMETZ,
          INTERVAL,
          UUID,
          JSON,
          JSONB,
          INET,
          MACADDR,
          ARRAY,
          VECTOR ->
          true;
    };
  }

  /// Matches C's `isspace`. Numbers may be surrounded by these characters.
  static boolean isWhitespace(byte character) {
    return character == ' ' || character >= '\t' && character <= '\r';
  }

  private static String asString(byte[] text, int offset, int length) {
    return new String(text, offset, length, StandardCharsets.UTF_8);
  }

  /// Parses a boolean. Any unambiguous prefix of a keyword is accepted.
  static boolean bool(String text) {
    String word = text.strip().toLowerCase(Locale.ROOT);
    if (!word.isEmpty() && !word.equals("o")) {
      if (TRUE.stream().anyMatch(keyword -> keyword.startsWith(word))) {
        return true;
      }
      if (FALSE.stream().anyMatch(keyword -> keyword.startsWith(word))) {
        return false;
      }
    }
    throw InvalidValueException.syntax(PgType.BOOL, text);
  }

  static Value real(double value) {
    return Double.isNaN(value) ? Value.Text.of("NaN") : new Value.Real(value);
  }

  static double float8(String text) {
    double special = notFinite(text);
    if (special != 0) {
      return special;
    }
    if (!Numerics.NUMBER.matcher(text).matches()) {
      throw InvalidValueException.syntax(PgType.FLOAT8, text);
    }
    double value = Double.parseDouble(text);
    if (Double.isInfinite(value) || value == 0 && !isZero(text)) {
      throw outOfRange(PgType.FLOAT8, text);
    }
    return value;
  }

  private static float float4(String text) {
    double special = notFinite(text);
    if (special != 0) {
      return (float) special;
    }
    if (!Numerics.NUMBER.matcher(text).matches()) {
      throw InvalidValueException.syntax(PgType.FLOAT4, text);
    }
    float value = Float.parseFloat(text);
    if (Float.isInfinite(value) || value == 0 && !isZero(text)) {
      throw outOfRange(PgType.FLOAT4, text);
    }
    return value;
  }

  private static InvalidValueException outOfRange(PgType type, String text) {
    return new InvalidValueException(
        InvalidValueException.OUT_OF_RANGE,
        InvalidValueException.quoted(text) + " is out of range for type " + type.sqlName());
  }

  /// Returns whether all digits before the exponent are zero.
  private static boolean isZero(String number) {
    return number.chars().takeWhile(c -> c != 'e' && c != 'E').noneMatch(c -> c >= '1' && c <= '9');
  }

  /// Parses the names of infinity and NaN. Returns 0 for any other text.
  static double notFinite(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "nan" -> Double.NaN;
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> 0;
    };
  }

  private static Value numeric(String text) {
    double special = notFinite(text);
    return special != 0 ? real(special) : Numerics.value(Numerics.parse(text));
  }
}
