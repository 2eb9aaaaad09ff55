package dev.verdigris.json;

import java.util.regex.Pattern;

/// Formats reals for the API. The digits are those of [Double#toString], always with a decimal
/// point or an exponent, so that a client binds the value as a real again.
///
/// Magnitudes from 1e-5 up to but excluding 1e16 use plain notation (`1.0`, `0.00001`). Others use
/// an exponent without `+` or padding (`1e16`, `5e-8`). This matches Corrosion's serializer.
///
/// Neither JSON nor SQL has a literal for infinity. Like SQLite, this class writes a number that is
/// too large for any double, `9e999`, which SQLite and most parsers read as infinity.
public final class RealText {
  private static final int PLAIN_POINT_MIN = -4;
  private static final int PLAIN_POINT_MAX = 16;
  private static final double PLAIN_INTEGER_MAX = 1e15;
  private static final String INFINITE = "9e999";

  /// Also matches `9.0e+999`, the form that SQLite writes.
  private static final Pattern READ_AS_INFINITE = Pattern.compile("-?9(\\.0)?[eE]\\+?999");

  private RealText() {}

  /// Formats the value. NaN becomes the text `null`.
  public static String of(double value) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "null" : value > 0 ? INFINITE : '-' + INFINITE;
    }
    if (value == Math.rint(value)
        && Math.abs(value) < PLAIN_INTEGER_MAX
        && Double.doubleToRawLongBits(value) != Long.MIN_VALUE) {
      return (long) value + ".0";
    }
    return reformat(Double.toString(value));
  }

  /// Returns whether a JSON number is the notation for infinity, as opposed to an ordinary
  /// overflow.
  public static boolean isInfinite(String number) {
    return READ_AS_INFINITE.matcher(number).matches();
  }

  /// Reformats `[-]D.D[E[-]N]` by splitting it into its digits and the position of the decimal
  /// point.
  private static String reformat(String javaText) {
    int start = javaText.charAt(0) == '-' ? 1 : 0;
    int e = javaText.indexOf('E');
    int mantissaEnd = e < 0 ? javaText.length() : e;
    int exponent = e < 0 ? 0 : Integer.parseInt(javaText, e + 1, javaText.length(), 10);
    int dot = javaText.indexOf('.');
    String digits = javaText.substring(start, dot) + javaText.substring(dot + 1, mantissaEnd);
    int point = dot - start + exponent;
    int leading = 0;
    while (leading < digits.length() - 1 && digits.charAt(leading) == '0') {
      leading++;
    }
    int end = digits.length();
    while (end > leading + 1 && digits.charAt(end - 1) == '0') {
      end--;
    }
    String sign = javaText.substring(0, start);
    return sign + insertDecimalPoint(digits.substring(leading, end), point - leading);
  }

  /// @param point the position of the decimal point, counted from the first digit
  private static String insertDecimalPoint(String digits, int point) {
    int count = digits.length();
    if (digits.equals("0")) {
      return "0.0";
    }
    if (point > PLAIN_POINT_MIN - 1 && point <= 0) {
      return "0." + "0".repeat(-point) + digits;
    }
    if (point > 0 && point <= PLAIN_POINT_MAX) {
      return count <= point
          ? digits + "0".repeat(point - count) + ".0"
          : digits.substring(0, point) + '.' + digits.substring(point);
    }
    String rest = count == 1 ? "" : '.' + digits.substring(1);
    return digits.charAt(0) + rest + 'e' + (point - 1);
  }
}
