package dev.verdigris.postgres.functions;

import java.time.LocalDateTime;
import java.time.Month;
import java.time.temporal.IsoFields;
import java.time.temporal.JulianFields;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats and parses dates and times with patterns such as `YYYY-MM-DD HH24:MI:SS`.
///
/// Sources: postgresql.org/docs/current/functions-formatting.html.
final class DateFormat {
  /// Among fields with a common prefix, the longest comes first.
  private static final List<String> FIELDS =
      List.of(
          "YYYY", "YYY", "YY", "Y", "IYYY", "IW", "MONTH", "Month", "month", "MON", "Mon", "mon",
          "MM", "MI", "MS", "DAY", "Day", "day", "DDD", "DD", "DY", "Dy", "dy", "D", "ID", "HH24",
          "HH12", "HH", "SSSS", "SS", "US", "AM", "PM", "am", "pm", "Q", "WW", "W", "CC", "J", "TZ",
          "tz", "OF");

  private static final int LONGEST_NAME = "WEDNESDAY".length();

  private DateFormat() {}

  static String format(LocalDateTime timestamp, String pattern) {
    var text = new StringBuilder();
    boolean fill = true;
    int at = 0;
    while (at < pattern.length()) {
      if (pattern.startsWith("FM", at)) {
        fill = false;
        at += 2;
        continue;
      }
      if (pattern.charAt(at) == '"') {
        int end = pattern.indexOf('"', at + 1);
        end = end < 0 ? pattern.length() : end;
        text.append(pattern, at + 1, end);
        at = end + 1;
        continue;
      }
      String field = field(pattern, at);
      if (field.isEmpty()) {
        text.append(pattern.charAt(at++));
        continue;
      }
      String value = value(timestamp, field);
      text.append(fill ? value : stripped(value));
      at += field.length();
      fill = true;
    }
    return text.toString();
  }

  private static String field(String pattern, int at) {
    for (String field : FIELDS) {
      if (pattern.startsWith(field, at)) {
        return field;
      }
    }
    String upper =
        pattern.substring(at, Math.min(at + 5, pattern.length())).toUpperCase(Locale.ROOT);
    return FIELDS.stream().filter(upper::startsWith).findFirst().orElse("");
  }

  /// Removes the spaces and zeros that pad a value to a fixed width.
  private static String stripped(String value) {
    String text = value.strip();
    int zeros = 0;
    while (zeros < text.length() - 1 && text.charAt(zeros) == '0') {
      zeros++;
    }
    return text.substring(zeros);
  }

  private static String value(LocalDateTime timestamp, String field) {
    int hour = timestamp.getHour();
    return switch (field) {
      case "YYYY" -> digits(timestamp.getYear(), 4);
      case "YYY" -> digits(timestamp.getYear() % 1000, 3);
      case "YY" -> digits(timestamp.getYear() % 100, 2);
      case "Y" -> digits(timestamp.getYear() % 10, 1);
      case "IYYY" -> digits(timestamp.get(IsoFields.WEEK_BASED_YEAR), 4);
      case "IW" -> digits(timestamp.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2);
      case "MM" -> digits(timestamp.getMonthValue(), 2);
      case "DDD" -> digits(timestamp.getDayOfYear(), 3);
      case "DD" -> digits(timestamp.getDayOfMonth(), 2);
      case "D" -> digits(timestamp.getDayOfWeek().getValue() % 7 + 1, 1);
      case "ID" -> digits(timestamp.getDayOfWeek().getValue(), 1);
      case "HH24" -> digits(hour, 2);
      case "HH12", "HH" -> digits((hour + 11) % 12 + 1, 2);
      case "MI" -> digits(timestamp.getMinute(), 2);
      case "SS" -> digits(timestamp.getSecond(), 2);
      case "SSSS" -> digits(timestamp.toLocalTime().toSecondOfDay(), 1);
      case "MS" -> digits(timestamp.getNano() / 1_000_000, 3);
      case "US" -> digits(timestamp.getNano() / 1_000, 6);
      case "AM", "PM" -> hour < 12 ? "AM" : "PM";
      case "am", "pm" -> hour < 12 ? "am" : "pm";
      case "Q" -> digits(timestamp.get(IsoFields.QUARTER_OF_YEAR), 1);
      case "WW" -> digits((timestamp.getDayOfYear() - 1) / 7 + 1, 2);
      case "W" -> digits((timestamp.getDayOfMonth() - 1) / 7 + 1, 1);
      case "CC" -> digits((timestamp.getYear() + 99) / 100, 2);
      case "J" -> Long.toString(timestamp.getLong(JulianFields.JULIAN_DAY));
      case "TZ" -> "UTC";
      case "tz" -> "utc";
      case "OF" -> "+00";
      default -> name(timestamp, field);
    };
  }

  /// Formats a month or day name (`MONTH`, `Mon`, `dy`). Full names are padded with trailing
  /// spaces.
  private static String name(LocalDateTime timestamp, String field) {
    boolean isMonth = field.toUpperCase(Locale.ROOT).startsWith("MON");
    boolean isLong = field.length() == 5 || field.equalsIgnoreCase("day");
    String name = isMonth ? timestamp.getMonth().name() : timestamp.getDayOfWeek().name();
    name = isLong ? name + " ".repeat(LONGEST_NAME - name.length()) : name.substring(0, 3);
    if (Character.isUpperCase(field.charAt(1))) {
      return name;
    }
    String lowercase = name.toLowerCase(Locale.ROOT);
    return Character.isLowerCase(field.charAt(0))
        ? lowercase
        : name.charAt(0) + lowercase.substring(1);
  }

  private static String digits(int number, int count) {
    String digits = Integer.toString(number);
    return "0".repeat(Math.max(0, count - digits.length())) + digits;
  }

  /// Parses the output of [#format]. Only the year, month, day and time fields are used.
  static LocalDateTime parse(String text, String pattern) {
    Map<String, Integer> values = new HashMap<>();
    int at = 0;
    int next = 0;
    while (at < pattern.length() && next < text.length()) {
      String field = pattern.startsWith("FM", at) ? "FM" : field(pattern, at);
      at += Math.max(1, field.length());
      if (field.isEmpty()) {
        next++;
      } else if (!field.equals("FM")) {
        int end = end(text, next, field);
        values.put(field.toUpperCase(Locale.ROOT), number(text.substring(next, end), field));
        next = end;
      }
    }
    int year =
        values.getOrDefault(
            "YYYY", values.getOrDefault("YY", 1) + (values.containsKey("YY") ? 2000 : 0));
    int hour =
        values.getOrDefault(
            "HH24",
            values.getOrDefault("HH12", values.getOrDefault("HH", 0)) % 12
                + 12 * values.getOrDefault("AM", values.getOrDefault("PM", 0)));
    int month =
        values.getOrDefault("MM", values.getOrDefault("MON", values.getOrDefault("MONTH", 1)));
    return LocalDateTime.of(
        year,
        month,
        values.getOrDefault("DD", 1),
        hour,
        values.getOrDefault("MI", 0),
        values.getOrDefault("SS", 0),
        1_000_000 * values.getOrDefault("MS", 0) + 1_000 * values.getOrDefault("US", 0));
  }

  private static int end(String text, int from, String field) {
    int end = from;
    boolean letters = Character.isLetter(text.charAt(from));
    int maxLength =
        letters
            ? field.length() == 5 ? 9 : field.length()
            : field.equals("HH24")
                ? 2
                : field.equals("US") ? 6 : field.equals("MS") ? 3 : field.length();
    while (end < text.length()
        && end - from < maxLength
        && (letters ? Character.isLetter(text.charAt(end)) : Character.isDigit(text.charAt(end)))) {
      end++;
    }
    if (end == from) {
      throw new IllegalArgumentException(
          "invalid value \"" + text.substring(from) + "\" for \"" + field + '"');
    }
    return end;
  }

  private static int number(String value, String field) {
    if (Character.isDigit(value.charAt(0))) {
      return Integer.parseInt(value);
    }
    if (value.equalsIgnoreCase("am") || value.equalsIgnoreCase("pm")) {
      return value.equalsIgnoreCase("pm") ? 1 : 0;
    }
    for (Month month : Month.values()) {
      if (value.length() >= 3 && month.name().startsWith(value.toUpperCase(Locale.ROOT))) {
        return month.getValue();
      }
    }
    throw new IllegalArgumentException("invalid value \"" + value + "\" for \"" + field + '"');
  }
}
