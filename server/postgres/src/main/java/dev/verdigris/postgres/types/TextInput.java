package dev.verdigris.postgres.types;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Values in the text form of their types.
final class TextInput {
  private static final List<String> TRUE = List.of("true", "yes", "on", "1");
  private static final List<String> FALSE = List.of("false", "no", "off", "0");

  private TextInput() {}

  static Value read(PgType type, byte[] text, int offset, int length) {
    return switch (type.form()) {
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
        Characters.require(MemorySegment.ofArray(text).asSlice(offset, length));
        yield read(type, new String(text, offset, length, StandardCharsets.UTF_8));
      }
    };
  }

  /// As the other, of types whose values are short or put together.
  static Value read(PgType type, String text) {
    return switch (type.form()) {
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
      case INET -> Value.Text.of(Network.parse(type, text).text(type));
      case MACADDR -> Value.Text.of(Network.card(Network.cardBytes(text)));
      case ARRAY, VECTOR -> ArrayValue.ofText(type, text).json(type);
      case INT2, INT4, INT8, OID, TEXT, BYTEA -> {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        yield read(type, utf8, 0, utf8.length);
      }
    };
  }

  private static Value characters(byte[] text, int offset, int length) {
    Characters.require(MemorySegment.ofArray(text).asSlice(offset, length));
    return new Value.Text(Arrays.copyOfRange(text, offset, offset + length));
  }

  private static Value json(String text) {
    if (!JsonScanner.isJson(text)) {
      throw new BadValue(
          BadValue.BAD_TEXT, "invalid input syntax for type json: " + BadValue.quoted(text));
    }
    return Value.Text.of(text);
  }

  static long integer(PgType type, byte[] text, int offset, int length) {
    int at = offset;
    int end = offset + length;
    while (at < end && isBlank(text[at])) {
      at++;
    }
    while (end > at && isBlank(text[end - 1])) {
      end--;
    }
    boolean negative = at < end && text[at] == '-';
    if (negative || at < end && text[at] == '+') {
      at++;
    }
    if (at == end) {
      throw BadValue.syntax(type, shown(text, offset, length));
    }
    long value = 0; // below zero, where there is room for one more
    boolean tooLarge = false;
    for (; at < end; at++) {
      int digit = text[at] - '0';
      if (digit < 0 || digit > 9) {
        throw BadValue.syntax(type, shown(text, offset, length));
      }
      tooLarge |= value < (Long.MIN_VALUE + digit) / 10;
      value = 10 * value - digit;
    }
    if (tooLarge
        || !negative && value == Long.MIN_VALUE
        || !isInRange(type.form(), negative ? value : -value)) {
      throw BadValue.outOfRange(type, shown(text, offset, length));
    }
    return negative ? value : -value;
  }

  /// Whether an integer is one of a type that may be smaller.
  static boolean isInRange(Form form, long value) {
    return switch (form) {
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

  /// Spaces of C, which numbers may have around them.
  static boolean isBlank(byte character) {
    return character == ' ' || character >= '\t' && character <= '\r';
  }

  private static String shown(byte[] text, int offset, int length) {
    return new String(text, offset, length, StandardCharsets.UTF_8);
  }

  /// Words may be cut short, as long as it is clear which one it is.
  static boolean bool(String text) {
    String word = text.strip().toLowerCase(Locale.ROOT);
    if (!word.isEmpty() && !word.equals("o")) {
      if (TRUE.stream().anyMatch(whole -> whole.startsWith(word))) {
        return true;
      }
      if (FALSE.stream().anyMatch(whole -> whole.startsWith(word))) {
        return false;
      }
    }
    throw BadValue.syntax(PgType.BOOL, text);
  }

  static Value real(double value) {
    return Double.isNaN(value) ? Value.Text.of("NaN") : new Value.Real(value);
  }

  static double float8(String text) {
    double named = notFinite(text);
    if (named != 0) {
      return named;
    }
    if (!Numerics.NUMBER.matcher(text).matches()) {
      throw BadValue.syntax(PgType.FLOAT8, text);
    }
    double value = Double.parseDouble(text);
    if (Double.isInfinite(value) || value == 0 && !isZero(text)) {
      throw rangeOf(PgType.FLOAT8, text);
    }
    return value;
  }

  private static float float4(String text) {
    double named = notFinite(text);
    if (named != 0) {
      return (float) named;
    }
    if (!Numerics.NUMBER.matcher(text).matches()) {
      throw BadValue.syntax(PgType.FLOAT4, text);
    }
    float value = Float.parseFloat(text);
    if (Float.isInfinite(value) || value == 0 && !isZero(text)) {
      throw rangeOf(PgType.FLOAT4, text);
    }
    return value;
  }

  private static BadValue rangeOf(PgType type, String text) {
    return new BadValue(
        BadValue.OUT_OF_RANGE,
        BadValue.quoted(text) + " is out of range for type " + type.sqlName());
  }

  /// Whether there is no other digit before the exponent.
  private static boolean isZero(String number) {
    return number.chars().takeWhile(c -> c != 'e' && c != 'E').noneMatch(c -> c >= '1' && c <= '9');
  }

  /// Infinity or NaN by their names, otherwise 0.
  static double notFinite(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "nan" -> Double.NaN;
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> 0;
    };
  }

  private static Value numeric(String text) {
    double named = notFinite(text);
    return named != 0 ? real(named) : Numerics.value(Numerics.parse(text));
  }
}
