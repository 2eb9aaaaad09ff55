package dev.verdigris.postgres.types;

import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/// Converts dates and timestamps. The wire format counts days or microseconds since 2000. SQLite
/// stores text, with `timestamptz` in UTC.
///
/// Sources: PostgreSQL's `src/include/datatype/timestamp.h` for the ranges.
final class Times {
  static final long INFINITY = Long.MAX_VALUE;
  static final long MINUS_INFINITY = Long.MIN_VALUE;

  /// The corresponding values for dates.
  static final int DATE_INFINITY = Integer.MAX_VALUE;

  static final int DATE_MINUS_INFINITY = Integer.MIN_VALUE;

  /// 2000-01-01 00:00 UTC in Unix time.
  static final long EPOCH_SECONDS = 946_684_800;

  private static final long EPOCH_DAY = LocalDate.of(2000, 1, 1).toEpochDay();
  private static final long DAYS_MIN = LocalDate.of(-4713, 11, 24).toEpochDay() - EPOCH_DAY;
  private static final long DATE_DAYS_MAX =
      LocalDate.of(5_874_897, 12, 31).toEpochDay() - EPOCH_DAY;
  private static final long TIMESTAMP_DAYS_MAX =
      LocalDate.of(294_276, 12, 31).toEpochDay() - EPOCH_DAY;

  private Times() {}

  /// Parses a timestamp into microseconds since 2000.
  ///
  /// @param inUtc whether to convert to UTC by the offset in `text`; otherwise the offset is
  ///     ignored
  static long timestamp(PgType type, String text, boolean inUtc) {
    Long special = notFinite(text);
    if (special != null) {
      return special;
    }
    TimeScanner scanned = TimeScanner.scan(type, text);
    LocalDate date = scanned.date();
    if (date == null) {
      throw TimeScanner.syntax(type, text);
    }
    Integer offset = scanned.offsetSeconds();
    long days = date.toEpochDay() - EPOCH_DAY;
    if (days < DAYS_MIN || days > TIMESTAMP_DAYS_MAX) {
      throw new InvalidValueException(
          InvalidValueException.TIME_OUT_OF_RANGE,
          "timestamp out of range: " + InvalidValueException.quoted(text));
    }
    long micros = days * TimeScanner.DAY_MICROS + scanned.timeMicros();
    return offset == null || !inUtc ? micros : micros - offset * TimeScanner.SECOND_MICROS;
  }

  static boolean isTimestamp(long micros) {
    long days = Math.floorDiv(micros, TimeScanner.DAY_MICROS);
    return micros == INFINITY
        || micros == MINUS_INFINITY
        || days >= DAYS_MIN && days <= TIMESTAMP_DAYS_MAX;
  }

  /// Formats a timestamp. SQLite's date functions accept the result unless it is infinite or
  /// outside their range of years.
  static String timestamp(long micros) {
    if (micros == INFINITY || micros == MINUS_INFINITY) {
      return micros == INFINITY ? "infinity" : "-infinity";
    }
    LocalDate date =
        LocalDate.ofEpochDay(EPOCH_DAY + Math.floorDiv(micros, TimeScanner.DAY_MICROS));
    var text = new StringBuilder(32);
    appendDate(text, date);
    appendTime(text.append(' '), Math.floorMod(micros, TimeScanner.DAY_MICROS));
    return date.getYear() <= 0 ? text.append(" BC").toString() : text.toString();
  }

  /// Formats a `timestamptz` for clients: the stored text with `+00`, which precedes any `BC`.
  static String timestamptz(long micros) {
    String text = timestamp(micros);
    return text.endsWith(" BC")
        ? text.substring(0, text.length() - 3) + "+00 BC"
        : text.endsWith("infinity") ? text : text + "+00";
  }

  /// Parses a date into days since 2000.
  ///
  /// @param ignoresTime whether a time after the date is ignored; otherwise only midnight is
  ///     allowed
  static int date(String text, boolean ignoresTime) {
    Long special = notFinite(text);
    if (special != null) {
      return special == INFINITY ? DATE_INFINITY : DATE_MINUS_INFINITY;
    }
    TimeScanner scanned = TimeScanner.scan(PgType.DATE, text);
    LocalDate date = scanned.date();
    if (date == null || !ignoresTime && scanned.timeMicros() != 0) {
      throw TimeScanner.syntax(PgType.DATE, text);
    }
    long days = date.toEpochDay() - EPOCH_DAY;
    if (!isDate(days)) {
      throw new InvalidValueException(
          InvalidValueException.TIME_OUT_OF_RANGE,
          "date out of range: " + InvalidValueException.quoted(text));
    }
    return (int) days;
  }

  static boolean isDate(long days) {
    return days == DATE_INFINITY
        || days == DATE_MINUS_INFINITY
        || days >= DAYS_MIN && days <= DATE_DAYS_MAX;
  }

  static String date(int days) {
    if (days == DATE_INFINITY || days == DATE_MINUS_INFINITY) {
      return days == DATE_INFINITY ? "infinity" : "-infinity";
    }
    LocalDate date = LocalDate.ofEpochDay(EPOCH_DAY + days);
    var text = new StringBuilder(16);
    appendDate(text, date);
    return date.getYear() <= 0 ? text.append(" BC").toString() : text.toString();
  }

  private static @Nullable Long notFinite(String text) {
    double special = TextInput.notFinite(text.strip());
    return special == 0 || Double.isNaN(special)
        ? null
        : (Long) (special > 0 ? INFINITY : MINUS_INFINITY);
  }

  private static void appendDate(StringBuilder text, LocalDate date) {
    int year = date.getYear() <= 0 ? 1 - date.getYear() : date.getYear();
    if (year < 1000) {
      text.append("0".repeat(4 - Integer.toString(year).length()));
    }
    appendTwoDigits(text.append(year).append('-'), date.getMonthValue());
    appendTwoDigits(text.append('-'), date.getDayOfMonth());
  }

  /// Appends hours, minutes and seconds, and the fraction without trailing zeros.
  static void appendTime(StringBuilder text, long micros) {
    long seconds = micros / TimeScanner.SECOND_MICROS;
    appendTwoDigits(text, seconds / 3600);
    appendTwoDigits(text.append(':'), seconds / 60 % 60);
    appendTwoDigits(text.append(':'), seconds % 60);
    long fraction = micros % TimeScanner.SECOND_MICROS;
    if (fraction != 0) {
      text.append('.').append(TimeScanner.SECOND_MICROS + fraction);
      text.deleteCharAt(text.length() - 7);
      while (text.charAt(text.length() - 1) == '0') {
        text.setLength(text.length() - 1);
      }
    }
  }

  static void appendTwoDigits(StringBuilder text, long number) {
    if (number < 10) {
      text.append('0');
    }
    text.append(number);
  }
}
