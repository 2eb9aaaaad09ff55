package dev.verdigris.cli.load;

import static dev.verdigris.cli.load.LoadException.invalid;

import dev.verdigris.cli.load.InputOptions.DateOrder;
import java.time.Month;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rewrites the usual national forms of dates in ISO order.
final class Dates {
  /// Shorter integers, such as 20261231 or a spreadsheet's day number, are not Unix times.
  static final int UNIX_DIGITS_MIN = 9;

  private static final int YEAR_DIGITS = 4;
  private static final int MONTHS = 12;
  private static final Pattern YEAR_FIRST =
      Pattern.compile("(\\d{4})[/.](\\d\\d?)[/.](\\d\\d?)([ T].*)?");
  private static final Pattern YEAR_LAST =
      Pattern.compile("(\\d\\d?)([/.-])(\\d\\d?)\\2(\\d{4})(?:,?( .*))?");
  private static final Pattern TWELVE_HOURS =
      Pattern.compile("(?i)(\\S+ )(0?[1-9]|1[0-2])(:[\\d:.]+)\\h?([ap])m");
  private static final Pattern TIME_OF_DAY = Pattern.compile("[^ T]+[ T][0:.]*[1-9].*(?<! BC)");

  private static final Pattern NAMED_MONTH =
      Pattern.compile(
          "(?:(\\d\\d?)[ -]([A-Za-z]{3,9})|([A-Za-z]{3,9}) (\\d\\d?),?)[ -](\\d{4})(?:,?( .*))?");

  private Dates() {}

  /// Returns other text unchanged.
  ///
  /// @throws LoadException if the order of day and month is unknown
  static String toIso(String text, @Nullable DateOrder order) {
    if (text.length() > YEAR_DIGITS
        && text.charAt(YEAR_DIGITS) == '-'
        && !text.toLowerCase(Locale.ROOT).endsWith("m")
        && NumberReader.isPlainInteger(text.substring(0, YEAR_DIGITS))) {
      return text;
    }
    Matcher time = TWELVE_HOURS.matcher(text);
    if (time.matches()) {
      int hour =
          Integer.parseInt(time.group(2)) % 12 + (time.group(4).equalsIgnoreCase("p") ? 12 : 0);
      return toIso(time.group(1) + hour + time.group(3), order);
    }
    Matcher date = YEAR_LAST.matcher(text);
    if (!date.matches()) {
      date = YEAR_FIRST.matcher(text);
      return date.matches() ? date.replaceFirst("$1-$2-$3$4") : withMonthNumber(text);
    }
    if (order == null && !date.group(2).equals(".")) {
      boolean isAmbiguous =
          Math.max(Integer.parseInt(date.group(1)), Integer.parseInt(date.group(3))) <= MONTHS;
      throw invalid(
          text,
          isAmbiguous ? "is ambiguous" : "does not start with the year",
          "specify --date-order dmy or mdy");
    }
    return date.replaceFirst(order == DateOrder.MDY ? "$4-$1-$3$5" : "$4-$3-$1$5");
  }

  /// Rewrites `31 Dec 2026` and `December 31, 2026`.
  private static String withMonthNumber(String text) {
    Matcher date = NAMED_MONTH.matcher(text);
    if (date.matches()) {
      String name = date.group(date.group(2) == null ? 3 : 2).toUpperCase(Locale.ROOT);
      for (Month month : Month.values()) {
        if (month.name().startsWith(name)) {
          return date.replaceFirst("$5-" + month.getValue() + "-$1$4$6");
        }
      }
    }
    return text;
  }

  static boolean hasTimeOfDay(String iso) {
    return TIME_OF_DAY.matcher(iso).matches();
  }
}
