package dev.verdigris.cli.load;

import org.jspecify.annotations.Nullable;

/// The character that separates the fraction of a number. The other one may group thousands, as
/// may a space or an apostrophe.
enum DecimalMark {
  POINT('.', ','),
  COMMA(',', '.');

  private static final String NEUTRAL_SEPARATORS = " '\u00a0\u2009\u202f\u2019";
  private static final char MINUS_SIGN = '\u2212';
  private static final int GROUP_DIGITS = 3;

  /// Enough for any double without an exponent. Longer digit strings are slow to convert.
  private static final int CHARS_MAX = 400;

  private final char mark;
  private final char separator;

  DecimalMark(char mark, char separator) {
    this.mark = mark;
    this.separator = separator;
  }

  static boolean isNumber(String text) {
    return POINT.normalize(text) != null || COMMA.normalize(text) != null;
  }

  /// Rewrites a number with a decimal point and without grouping, keeping all of its digits.
  ///
  /// @return null if the text is not a number with this mark
  @Nullable String normalize(String text) {
    if (text.length() > CHARS_MAX) {
      return null;
    }
    char first = text.isEmpty() ? ' ' : text.charAt(0);
    int start = first == '-' || first == '+' || first == MINUS_SIGN ? 1 : 0;
    int at = skipDigits(text, start);
    boolean isGrouped = at < text.length() && isSeparator(text.charAt(at));
    char group = isGrouped ? text.charAt(at) : 0;
    if (isGrouped && (at == start || at - start > GROUP_DIGITS || text.charAt(start) == '0')) {
      return null;
    }
    while (isGrouped && at < text.length() && text.charAt(at) == group) {
      if (skipDigits(text, at + 1) != at + 1 + GROUP_DIGITS) {
        return null;
      }
      at += 1 + GROUP_DIGITS;
    }
    if (at < text.length() && text.charAt(at) == mark) {
      int fraction = at + 1;
      at = skipDigits(text, fraction);
      if (at == fraction) {
        return null;
      }
    }
    if (at == start || at < text.length() && (isGrouped || !isExponent(text, at))) {
      return null;
    }
    String plain = isGrouped ? text.replace(String.valueOf(group), "") : text;
    plain = mark == '.' ? plain : plain.replace(mark, '.');
    return first == '+'
        ? plain.substring(1)
        : first == MINUS_SIGN ? '-' + plain.substring(1) : plain;
  }

  private boolean isSeparator(char c) {
    return c == separator || c != mark && NEUTRAL_SEPARATORS.indexOf(c) >= 0;
  }

  /// Accepts at most three digits, which cover the range of a double.
  private static boolean isExponent(String text, int at) {
    if (Character.toLowerCase(text.charAt(at)) != 'e') {
      return false;
    }
    int digits = text.startsWith("-", at + 1) || text.startsWith("+", at + 1) ? at + 2 : at + 1;
    int end = skipDigits(text, digits);
    return end == text.length() && end > digits && end - digits <= 3;
  }

  private static int skipDigits(String text, int from) {
    int at = from;
    while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
      at++;
    }
    return at;
  }
}
