package dev.verdigris.postgres.functions;

import java.math.BigDecimal;
import java.math.RoundingMode;

/// Numbers by patterns such as `FM999,990.00`.
///
/// Sources: postgresql.org/docs/current/functions-formatting.html.
final class NumberFormat {
  private NumberFormat() {}

  static String format(BigDecimal number, String written) {
    boolean fill = !written.startsWith("FM");
    String pattern = (fill ? written : written.substring(2)).replace('D', '.').replace('G', ',');
    int point = pattern.indexOf('.');
    String whole = point < 0 ? pattern : pattern.substring(0, point);
    String fraction = point < 0 ? "" : pattern.substring(point + 1);
    int decimals = (int) fraction.chars().filter(NumberFormat::isDigit).count();
    String[] digits =
        number.abs().setScale(decimals, RoundingMode.HALF_UP).toPlainString().split("\\.");
    String text =
        whole(digits[0].equals("0") && decimals > 0 ? "" : digits[0], whole)
            + (point < 0 ? "" : "." + fraction(digits.length > 1 ? digits[1] : "", fraction, fill));
    String sign = number.signum() < 0 ? "-" : fill ? " " : "";
    int blanks = text.length() - text.stripLeading().length();
    return fill ? " ".repeat(blanks) + sign + text.stripLeading() : sign + text.strip();
  }

  private static boolean isDigit(int sign) {
    return sign == '9' || sign == '0';
  }

  /// From the last digit to the first; what has no place shows as `#`.
  private static String whole(String digits, String pattern) {
    var text = new StringBuilder();
    int left = digits.length();
    int firstZero = pattern.indexOf('0');
    for (int i = pattern.length() - 1; i >= 0; i--) {
      char sign = pattern.charAt(i);
      boolean more = left > 0 || firstZero >= 0 && i >= firstZero;
      if (isDigit(sign)) {
        text.append(left > 0 ? digits.charAt(--left) : more ? '0' : ' ');
      } else if (sign == ',') {
        text.append(more ? ',' : ' ');
      } else {
        text.append(sign);
      }
    }
    return left > 0 ? pattern.replaceAll("[90]", "#") : text.reverse().toString();
  }

  private static String fraction(String digits, String pattern, boolean fill) {
    var text = new StringBuilder();
    int next = 0;
    int needed = 0;
    for (int i = 0; i < pattern.length(); i++) {
      char sign = pattern.charAt(i);
      text.append(isDigit(sign) ? digits.charAt(next++) : sign);
      needed = sign == '0' ? text.length() : needed;
    }
    while (!fill && text.length() > needed && text.charAt(text.length() - 1) == '0') {
      text.setLength(text.length() - 1);
    }
    return text.toString();
  }

  /// Digits, a sign and a point, wherever they stand.
  static BigDecimal parse(String text) {
    String number = text.replaceAll("[^0-9.+-]", "");
    return new BigDecimal(
        number.endsWith("-") ? "-" + number.substring(0, number.length() - 1) : number);
  }
}
