package dev.verdigris.postgres.types;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/// Formats floating-point numbers as PostgreSQL does, with the fewest digits that round-trip. It
/// uses an exponent below 1e-4, and when the integer part exceeds the type's precision.
///
/// Sources: `double_to_shortest_decimal_buf` in PostgreSQL's `src/common/d2s.c`.
final class RealDigits {
  private static final int DOUBLE_DIGITS = 15;
  private static final int FLOAT_DIGITS = 6;
  private static final double PLAIN_INTEGER_MAX = 1e15;

  /// Subnormal values below these limits have so little precision that Java prints two digits where
  /// one is enough.
  private static final double DOUBLE_COARSE = 100 * Double.MIN_VALUE;

  private static final float FLOAT_COARSE = 100 * Float.MIN_VALUE;

  private RealDigits() {}

  static String of(double value) {
    if (isPlainInteger(value)) {
      return Long.toString((long) value);
    }
    if (!Double.isFinite(value)) {
      return notFinite(value);
    }
    String javaText = Double.toString(value);
    if (Math.abs(value) < DOUBLE_COARSE && value != 0) {
      String shorter = String.format("%.0e", value);
      javaText = Double.parseDouble(shorter) == value ? shorter.replace("e", ".0E") : javaText;
    }
    if (Math.abs(value) > 0x1p53 && Math.abs(value) < Double.MAX_VALUE) {
      javaText = withoutTie(javaText, value, Math.nextDown(value), Math.nextUp(value));
    }
    return reformat(javaText, DOUBLE_DIGITS);
  }

  static String of(float value) {
    if (!Float.isFinite(value)) {
      return notFinite(value);
    }
    String javaText = Float.toString(value);
    if (Math.abs(value) < FLOAT_COARSE && value != 0) {
      String shorter = String.format("%.0e", value);
      javaText = Float.parseFloat(shorter) == value ? shorter.replace("e", ".0E") : javaText;
    }
    if (Math.abs(value) > 0x1p24 && Math.abs(value) < Float.MAX_VALUE) {
      javaText = withoutTie(javaText, value, Math.nextDown(value), Math.nextUp(value));
    }
    return reformat(javaText, FLOAT_DIGITS);
  }

  /// Adds digits to a decimal that is exactly halfway to a neighboring value, which PostgreSQL never
  /// prints. Only large integers have such short decimals.
  private static String withoutTie(String javaText, double value, double below, double above) {
    var exact = new BigDecimal(value);
    BigDecimal low = exact.add(new BigDecimal(below)).divide(BigDecimal.TWO);
    BigDecimal high = exact.add(new BigDecimal(above)).divide(BigDecimal.TWO);
    BigDecimal decimal = new BigDecimal(javaText).stripTrailingZeros();
    for (int digits = decimal.precision();
        decimal.compareTo(low) <= 0 || decimal.compareTo(high) >= 0;
        digits++) {
      decimal = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }
    return decimal.unscaledValue() + ".0E" + -decimal.scale();
  }

  /// Returns whether the value is printed like a `long`.
  static boolean isPlainInteger(double value) {
    return value == Math.rint(value)
        && Math.abs(value) < PLAIN_INTEGER_MAX
        && Double.doubleToRawLongBits(value) != Long.MIN_VALUE;
  }

  private static String notFinite(double value) {
    return Double.isNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
  }

  /// Parses Java's `[-]D.D[E[-]N]` output and places the decimal point as PostgreSQL does.
  private static String reformat(String javaText, int digitsMax) {
    int start = javaText.charAt(0) == '-' ? 1 : 0;
    int e = javaText.indexOf('E');
    int end = e < 0 ? javaText.length() : e;
    int dot = javaText.indexOf('.');
    if (e < 0 && dot - start <= digitsMax && !javaText.endsWith(".0")) {
      return javaText; // Java and PostgreSQL agree in this case
    }
    String digits = javaText.substring(start, dot) + javaText.substring(dot + 1, end);
    int exponent =
        dot - start - 1 + (e < 0 ? 0 : Integer.parseInt(javaText, e + 1, javaText.length(), 10));
    int first = 0;
    while (first < digits.length() - 1 && digits.charAt(first) == '0') {
      first++;
      exponent--;
    }
    int last = digits.length();
    while (last > first + 1 && digits.charAt(last - 1) == '0') {
      last--;
    }
    digits = digits.substring(first, last);
    String sign = javaText.substring(0, start);
    if (digits.equals("0")) {
      return sign + '0';
    }
    if (exponent >= -4 && exponent < digitsMax) {
      return sign + plain(digits, exponent);
    }
    String fraction = digits.length() == 1 ? "" : '.' + digits.substring(1);
    String power =
        Math.abs(exponent) < 10 ? "0" + Math.abs(exponent) : Integer.toString(Math.abs(exponent));
    return sign + digits.charAt(0) + fraction + 'e' + (exponent < 0 ? '-' : '+') + power;
  }

  private static String plain(String digits, int exponent) {
    if (exponent < 0) {
      return "0." + "0".repeat(-exponent - 1) + digits;
    }
    int integerDigits = exponent + 1;
    return digits.length() <= integerDigits
        ? digits + "0".repeat(integerDigits - digits.length())
        : digits.substring(0, integerDigits) + '.' + digits.substring(integerDigits);
  }
}
