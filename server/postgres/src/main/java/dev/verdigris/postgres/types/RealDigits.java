package dev.verdigris.postgres.types;

/// Reals as PostgreSQL prints them: the fewest digits that read back as the same number, with an
/// exponent below 1e-4 and where there are more digits than the type is sure of.
///
/// Sources: `double_to_shortest_decimal_buf` in `src/common/d2s.c` of PostgreSQL.
final class RealDigits {
  private static final int DOUBLE_DIGITS = 15;
  private static final int FLOAT_DIGITS = 6;
  private static final double PLAIN_INTEGER_MAX = 1e15;

  /// Below these, few digits are left, and Java prints two where one is enough.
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
    String java = Double.toString(value);
    if (Math.abs(value) < DOUBLE_COARSE && value != 0) {
      String shorter = String.format("%.0e", value);
      java = Double.parseDouble(shorter) == value ? shorter.replace("e", ".0E") : java;
    }
    return placed(java, DOUBLE_DIGITS);
  }

  static String of(float value) {
    if (!Float.isFinite(value)) {
      return notFinite(value);
    }
    String java = Float.toString(value);
    if (Math.abs(value) < FLOAT_COARSE && value != 0) {
      String shorter = String.format("%.0e", value);
      java = Float.parseFloat(shorter) == value ? shorter.replace("e", ".0E") : java;
    }
    return placed(java, FLOAT_DIGITS);
  }

  /// Whether it is printed as the digits of a `long`.
  static boolean isPlainInteger(double value) {
    return value == Math.rint(value)
        && Math.abs(value) < PLAIN_INTEGER_MAX
        && Double.doubleToRawLongBits(value) != Long.MIN_VALUE;
  }

  private static String notFinite(double value) {
    return Double.isNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
  }

  /// Takes `[-]D.D[E[-]N]` apart and puts the point where PostgreSQL has it.
  private static String placed(String java, int digitsMax) {
    int start = java.charAt(0) == '-' ? 1 : 0;
    int e = java.indexOf('E');
    int end = e < 0 ? java.length() : e;
    int dot = java.indexOf('.');
    if (e < 0 && dot - start <= digitsMax && !java.endsWith(".0")) {
      return java; // both write the same
    }
    String digits = java.substring(start, dot) + java.substring(dot + 1, end);
    int exponent = dot - start - 1 + (e < 0 ? 0 : Integer.parseInt(java, e + 1, java.length(), 10));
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
    String sign = java.substring(0, start);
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
    int whole = exponent + 1;
    return digits.length() <= whole
        ? digits + "0".repeat(whole - digits.length())
        : digits.substring(0, whole) + '.' + digits.substring(whole);
  }
}
