package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.PgType;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An interval. Months, days and time are separate fields, because months and days vary in length.
record IntervalValue(long months, long days, long micros) {
  static final long SECOND_MICROS = 1_000_000;
  static final long DAY_MICROS = 86_400 * SECOND_MICROS;

  private static final int DAYS_PER_MONTH = 30;

  /// Matches one part of PostgreSQL's output format: `1 year 2 mons -3 days +04:05:06.7`.
  private static final Pattern PART =
      Pattern.compile("([+-]?\\d+) (year|mon|day)s?|([+-]?)(\\d+):(\\d\\d):(\\d\\d)(?:\\.(\\d+))?");

  /// Matches the stored forms that need no normalization.
  private static final Pattern STORED =
      Pattern.compile(
          "(?=.)(?:-?\\d{1,6} years? ?)?(?:[+-]?\\d\\d? mons? ?)?(?:[+-]?\\d{1,8} days?"
              + " ?)?(?:[+-]?\\d{2,6}:[0-5]\\d:[0-5]\\d(?:\\.\\d{1,6})?)?");

  /// @param text an interval in any supported input format
  static IntervalValue of(String text) {
    long months = 0;
    long days = 0;
    long micros = 0;
    Matcher part =
        PART.matcher(
            STORED.matcher(text).matches() ? text : Casts.read(PgType.INTERVAL, text).toString());
    while (part.find()) {
      if (part.group(2) == null) {
        long seconds =
            3600 * Long.parseLong(part.group(4))
                + 60 * Long.parseLong(part.group(5))
                + Long.parseLong(part.group(6));
        String fraction = part.group(7) == null ? "" : part.group(7);
        micros = seconds * SECOND_MICROS + Long.parseLong((fraction + "000000").substring(0, 6));
        micros = part.group(3).equals("-") ? -micros : micros;
        continue;
      }
      long count = Long.parseLong(part.group(1));
      switch (part.group(2)) {
        case "year" -> months += 12 * count;
        case "mon" -> months += count;
        default -> days = count;
      }
    }
    return new IntervalValue(months, days, micros);
  }

  /// Returns the interval between two timestamps, in days and time.
  static IntervalValue between(LocalDateTime from, LocalDateTime to) {
    long micros = ChronoUnit.MICROS.between(from, to);
    return new IntervalValue(0, micros / DAY_MICROS, micros % DAY_MICROS);
  }

  /// Returns the interval between two timestamps, in months, days and time.
  static IntervalValue age(LocalDateTime from, LocalDateTime to) {
    long months = ChronoUnit.MONTHS.between(from, to);
    IntervalValue rest = between(from.plusMonths(months), to);
    return new IntervalValue(months, rest.days, rest.micros);
  }

  IntervalValue plus(IntervalValue other) {
    return new IntervalValue(
        Math.addExact(months, other.months),
        Math.addExact(days, other.days),
        Math.addExact(micros, other.micros));
  }

  /// Multiplies the interval. Fractional months carry over into days, and fractional days into
  /// time.
  IntervalValue times(double factor) {
    double inMonths = months * factor;
    long wholeMonths = (long) inMonths;
    double inDays = days * factor + (inMonths - wholeMonths) * DAYS_PER_MONTH;
    long wholeDays = (long) inDays;
    return new IntervalValue(
        wholeMonths, wholeDays, Math.round(micros * factor + (inDays - wholeDays) * DAY_MICROS));
  }

  LocalDateTime addTo(LocalDateTime timestamp) {
    return timestamp.plusMonths(months).plusDays(days).plus(micros, ChronoUnit.MICROS);
  }

  /// Returns the length in seconds, counting a year as 365.25 days and a month as 30 days.
  double seconds() {
    long years = months / 12;
    return years * 365.25 * 86_400
        + (months % 12 * DAYS_PER_MONTH + days) * 86_400.0
        + micros / (double) SECOND_MICROS;
  }

  @Override
  public String toString() {
    return Casts.read(PgType.INTERVAL, months + " mons " + days + " days " + micros + " us")
        .toString();
  }
}
