package dev.verdigris.postgres.functions;

import java.math.BigDecimal;
import java.math.RoundingMode;

/// Formats and parses numbers with patterns such as `FM999,990.00`.
///
/// Sources: postgresql.org/docs/current/functions-formatting.html.
final class NumberFormat {
  private NumberFormat() {}

  static String format(BigDecimal number, String template) {
    boolean fill = !template.startsWith("FM");
    String pattern = (fill ? template : template.substring(2)).replace('D', '.').replace('G', ',');
    int point = pattern.indexOf('.');
    String integerPattern = point < 0 ? pattern : pattern.substring(0, point);
    String fraction = point < 0 ? "" : pattern.substring(point + 1);
    int decimals = (int) fraction.chars().filter(NumberFormat::isDigit).count();
    String[] digits =
        number.abs().setScale(decimals, RoundingMode.HALF_UP).toPlainString().split("\\.");
    String text =
        integerPart(digits[0].equals("0") && decimals > 0 ? "" : digits[0], integerPattern)
            + (point < 0 ? "" : "." + fraction(digits.length > 1 ? digits[1] : "", fraction, fill));
    String sign = number.signum() < 0 ? "-" : fill ? " " : "";
    int leadingSpaces = text.length() - text.stripLeading().length();
    return fill ? " ".repeat(leadingSpaces) + sign + text.stripLeading() : sign + text.strip();
  }

  private static boolean isDigit(int symbol) {
    return symbol == '9' || symbol == '0';
  }

  /// Formats the integer part from right to left. A number that does not fit is shown as `#`
  /// characters.
  private static String integerPart(String digits, String pattern) {
    var text = new StringBuilder();
    int remaining = digits.length();
    int firstZero = pattern.indexOf('0');
    for (int i = pattern.length() - 1; i >= 0; i--) {
      char symbol = pattern.charAt(i);
      boolean more = remaining > 0 || firstZero >= 0 && i >= firstZero;
      if (isDigit(symbol)) {
        text.append(remaining > 0 ? digits.charAt(--remaining) : more ? '0' : ' ');
      } else if (symbol == ',') {
        text.append(more ? ',' : ' ');
      } else {
        text.append(symbol);
      }
    }
    return remaining > 0 ? pattern.replaceAll("[90]", "#") : text.reverse().toString();
  }

  private static String fraction(String digits, String pattern, boolean fill) {
    var text = new StringBuilder();
    int next = 0;
    int needed = 0;
    for (int i = 0; i < pattern.length(); i++) {
      char symbol = pattern.charAt(i);
      text.append(isDigit(symbol) ? digits.charAt(next++) : symbol);
      needed = symbol == '0' ? text.length() : needed;
    }
    while (!fill && text.length() > needed && text.charAt(text.length() - 1) == '0') {
      text.setLength(text.length() - 1);
    }
    return text.toString();
  }

  /// Parses a number, ignoring every character except digits, signs and the decimal point.
  static BigDecimal parse(String text) {
    String number = text.replaceAll("[^0-9.+-]", "");
    return new BigDecimal(
        number.endsWith("-") ? "-" + number.substring(0, number.length() - 1) : number);
  }
}
