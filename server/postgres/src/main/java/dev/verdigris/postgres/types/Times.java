package dev.verdigris.postgres.types;

import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/// Dates and times: microseconds and days since 2000 on the wire, text in SQLite, in which
/// `timestamptz` is in UTC.
///
/// Sources: `src/include/datatype/timestamp.h` of PostgreSQL for ranges.
final class Times {
  static final long INFINITY = Long.MAX_VALUE;
  static final long MINUS_INFINITY = Long.MIN_VALUE;

  /// The same of a date.
  static final int LAST_DAY = Integer.MAX_VALUE;

  static final int FIRST_DAY = Integer.MIN_VALUE;

  /// Midnight of 2000 in Unix time.
  static final long EPOCH_SECONDS = 946_684_800;

  private static final long EPOCH_DAY = LocalDate.of(2000, 1, 1).toEpochDay();
  private static final long DAYS_MIN = LocalDate.of(-4713, 11, 24).toEpochDay() - EPOCH_DAY;
  private static final long DATE_DAYS_MAX =
      LocalDate.of(5_874_897, 12, 31).toEpochDay() - EPOCH_DAY;
  private static final long TIMESTAMP_DAYS_MAX =
      LocalDate.of(294_276, 12, 31).toEpochDay() - EPOCH_DAY;

  private Times() {}

  /// Microseconds since 2000.
  ///
  /// @param inUtc whether to take off the offset that `text` may have; without a zone, a clock's
  ///              reading stays as it is
  static long timestamp(PgType type, String text, boolean inUtc) {
    Long named = notFinite(text);
    if (named != null) {
      return named;
    }
    TimeScanner scanned = TimeScanner.scan(type, text);
    LocalDate date = scanned.date();
    if (date == null) {
      throw TimeScanner.syntax(type, text);
    }
    Integer offset = scanned.offsetSeconds();
    long days = date.toEpochDay() - EPOCH_DAY;
    if (days < DAYS_MIN || days > TIMESTAMP_DAYS_MAX) {
      throw new BadValue(
          BadValue.TIME_OUT_OF_RANGE, "timestamp out of range: " + BadValue.quoted(text));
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

  /// As SQLite's functions take it, unless it is not finite or far from today.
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

  /// The text that clients get: as it is stored, with the zone before `BC`.
  static String timestamptz(long micros) {
    String text = timestamp(micros);
    return text.endsWith(" BC")
        ? text.substring(0, text.length() - 3) + "+00 BC"
        : text.endsWith("infinity") ? text : text + "+00";
  }

  /// Days since 2000.
  ///
  /// @param cutsTime whether a time behind the date does not count; otherwise there must be none
  ///                 but midnight
  static int date(String text, boolean cutsTime) {
    Long named = notFinite(text);
    if (named != null) {
      return named == INFINITY ? LAST_DAY : FIRST_DAY;
    }
    TimeScanner scanned = TimeScanner.scan(PgType.DATE, text);
    LocalDate date = scanned.date();
    if (date == null || !cutsTime && scanned.timeMicros() != 0) {
      throw TimeScanner.syntax(PgType.DATE, text);
    }
    long days = date.toEpochDay() - EPOCH_DAY;
    if (!isDate(days)) {
      throw new BadValue(BadValue.TIME_OUT_OF_RANGE, "date out of range: " + BadValue.quoted(text));
    }
    return (int) days;
  }

  static boolean isDate(long days) {
    return days == LAST_DAY || days == FIRST_DAY || days >= DAYS_MIN && days <= DATE_DAYS_MAX;
  }

  static String date(int days) {
    if (days == LAST_DAY || days == FIRST_DAY) {
      return days == LAST_DAY ? "infinity" : "-infinity";
    }
    LocalDate date = LocalDate.ofEpochDay(EPOCH_DAY + days);
    var text = new StringBuilder(16);
    appendDate(text, date);
    return date.getYear() <= 0 ? text.append(" BC").toString() : text.toString();
  }

  private static @Nullable Long notFinite(String text) {
    double named = TextInput.notFinite(text.strip());
    return named == 0 || Double.isNaN(named)
        ? null
        : (Long) (named > 0 ? INFINITY : MINUS_INFINITY);
  }

  private static void appendDate(StringBuilder text, LocalDate date) {
    int year = date.getYear() <= 0 ? 1 - date.getYear() : date.getYear();
    if (year < 1000) {
      text.append("0".repeat(4 - Integer.toString(year).length()));
    }
    two(text.append(year).append('-'), date.getMonthValue());
    two(text.append('-'), date.getDayOfMonth());
  }

  /// Hours, minutes and seconds, the fraction without zeros at its end.
  static void appendTime(StringBuilder text, long micros) {
    long seconds = micros / TimeScanner.SECOND_MICROS;
    two(text, seconds / 3600);
    two(text.append(':'), seconds / 60 % 60);
    two(text.append(':'), seconds % 60);
    long fraction = micros % TimeScanner.SECOND_MICROS;
    if (fraction != 0) {
      text.append('.').append(TimeScanner.SECOND_MICROS + fraction);
      text.deleteCharAt(text.length() - 7);
      while (text.charAt(text.length() - 1) == '0') {
        text.setLength(text.length() - 1);
      }
    }
  }

  static void two(StringBuilder text, long number) {
    if (number < 10) {
      text.append('0');
    }
    text.append(number);
  }
}
