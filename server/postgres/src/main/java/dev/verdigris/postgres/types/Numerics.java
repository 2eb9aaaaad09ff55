package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/// Converts `numeric` values. The wire format uses base 10,000. SQLite stores an integer or a real
/// if that is exact, and text otherwise.
///
/// Sources: `numeric_send` and `numeric_recv` in PostgreSQL's `src/backend/utils/adt/numeric.c`.
final class Numerics {
  static final Pattern NUMBER =
      Pattern.compile("[+-]?(?:\\d+\\.?\\d*|\\.\\d+)(?:[eE][+-]?\\d{1,6})?");

  private static final int INTEGER_DIGITS_MAX = 131_072;
  private static final int FRACTION_DIGITS_MAX = 16_383;

  private static final int BASE = 10_000;
  private static final int GROUP_DIGITS = 4;
  private static final int HEADER_BYTES = 8;

  private static final int NEGATIVE = 0x4000;
  private static final int NAN = 0xc000;
  private static final int INFINITY = 0xd000;
  private static final int MINUS_INFINITY = 0xf000;

  private Numerics() {}

  /// @throws InvalidValueException if the text is not a number or has more digits than PostgreSQL
  ///     allows
  static BigDecimal parse(String text) {
    if (!NUMBER.matcher(text).matches()) {
      throw InvalidValueException.syntax(PgType.NUMERIC, text);
    }
    if (text.length() > INTEGER_DIGITS_MAX + FRACTION_DIGITS_MAX) {
      throw tooLong();
    }
    BigDecimal number = new BigDecimal(text);
    requireInRange(number);
    return number;
  }

  private static void requireInRange(BigDecimal number) {
    if ((long) number.precision() - number.scale() > INTEGER_DIGITS_MAX
        || number.scale() > FRACTION_DIGITS_MAX) {
      throw tooLong();
    }
  }

  private static InvalidValueException tooLong() {
    return new InvalidValueException(
        InvalidValueException.OUT_OF_RANGE, "value overflows numeric format");
  }

  /// Returns the value that SQLite stores for the number.
  static Value value(BigDecimal number) {
    if (number.signum() == 0) {
      return new Value.Int(0);
    }
    BigDecimal shortest = number.stripTrailingZeros();
    if (shortest.scale() <= 0
        && shortest.precision() - shortest.scale() <= 19
        && shortest.toBigIntegerExact().bitLength() < Long.SIZE) {
      return new Value.Int(shortest.longValueExact());
    }
    double real = number.doubleValue();
    if (Double.isFinite(real) && new BigDecimal(Double.toString(real)).compareTo(number) == 0) {
      return new Value.Real(real);
    }
    return Value.Text.of(number.toPlainString());
  }

  static Value read(byte[] message, int offset, int length) {
    if (length < HEADER_BYTES) {
      throw InvalidValueException.binary(PgType.NUMERIC, length);
    }
    ByteBuffer in = ByteBuffer.wrap(message, offset, length);
    int groups = in.getShort() & 0xffff;
    int weight = in.getShort();
    int sign = in.getShort() & 0xffff;
    int scale = in.getShort() & 0xffff;
    if (sign == NAN) {
      return Value.Text.of("NaN");
    }
    if (sign == INFINITY || sign == MINUS_INFINITY) {
      return new Value.Real(sign == INFINITY ? Double.POSITIVE_INFINITY : Double.NEGATIVE_INFINITY);
    }
    if (sign != 0 && sign != NEGATIVE
        || scale > FRACTION_DIGITS_MAX
        || in.remaining() != 2 * groups) {
      throw InvalidValueException.binary(PgType.NUMERIC, length);
    }
    var digits = new StringBuilder(GROUP_DIGITS * groups + 1).append('0');
    for (int i = 0; i < groups; i++) {
      int group = in.getShort();
      if (group < 0 || group >= BASE) {
        throw InvalidValueException.binary(PgType.NUMERIC, length);
      }
      digits.append(Integer.toString(BASE + group), 1, 1 + GROUP_DIGITS);
    }
    var unscaled = new BigInteger(digits.toString());
    var number =
        new BigDecimal(
            sign == NEGATIVE ? unscaled.negate() : unscaled, GROUP_DIGITS * (groups - 1 - weight));
    requireInRange(number);
    return value(number.setScale(scale, RoundingMode.DOWN));
  }

  static void write(MessageWriter out, BigDecimal number) {
    requireInRange(number);
    int scale = Math.max(0, number.scale());
    int fractionGroups = (scale + GROUP_DIGITS - 1) / GROUP_DIGITS;
    String digits = number.abs().setScale(fractionGroups * GROUP_DIGITS).unscaledValue().toString();
    int groups = (digits.length() + GROUP_DIGITS - 1) / GROUP_DIGITS;
    String padded = "0".repeat(groups * GROUP_DIGITS - digits.length()) + digits;
    int weight = groups - fractionGroups - 1;
    int sent = groups;
    while (sent > 0 && padded.startsWith("0000", GROUP_DIGITS * (sent - 1))) {
      sent--;
    }
    out.int32(HEADER_BYTES + 2 * sent)
        .int16(sent)
        .int16(sent == 0 ? 0 : weight)
        .int16(number.signum() < 0 ? NEGATIVE : 0)
        .int16(scale);
    for (int i = 0; i < sent; i++) {
      out.int16(Integer.parseInt(padded, GROUP_DIGITS * i, GROUP_DIGITS * (i + 1), 10));
    }
  }

  static void writeNotFinite(MessageWriter out, double number) {
    int sign = Double.isNaN(number) ? NAN : number > 0 ? INFINITY : MINUS_INFINITY;
    out.int32(HEADER_BYTES).int16(0).int16(0).int16(sign).int16(0);
  }
}
