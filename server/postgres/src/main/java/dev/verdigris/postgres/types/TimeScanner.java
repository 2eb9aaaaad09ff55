package dev.verdigris.postgres.types;

import java.time.DateTimeException;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/// Parses a date, a time of day, or both, in ISO order: `2024-01-02T03:04:05.678+09:00`. It also
/// accepts the variants that drivers send, such as `2024-01-02 03:04 +0900 JST`, and PostgreSQL's
/// `0044-03-15 BC`.
final class TimeScanner {
  static final long SECOND_MICROS = 1_000_000;
  static final long DAY_MICROS = 86_400 * SECOND_MICROS;

  /// A shorter year could be confused with a month or a day.
  private static final int YEAR_DIGITS_MIN = 3;

  private static final int YEAR_DIGITS_MAX = 7;
  private static final int NONE = -1;

  private final String text;
  private int at;
  private final int end;

  private @Nullable LocalDate date;
  private long timeMicros = NONE;
  private @Nullable Integer offsetSeconds;

  private TimeScanner(String text, int end) {
    this.text = text;
    this.end = end;
  }

  /// @throws InvalidValueException if the text is malformed or a field is out of range
  static TimeScanner scan(PgType type, String input) {
    String text = input.strip();
    boolean beforeChrist = text.endsWith(" BC");
    var scanner = new TimeScanner(text, beforeChrist ? text.length() - 3 : text.length());
    try {
      if (!scanner.dateAndTime(beforeChrist)) {
        throw syntax(type, input);
      }
    } catch (DateTimeException _) {
      throw new InvalidValueException(
          InvalidValueException.TIME_OUT_OF_RANGE,
          "date/time field value out of range: " + InvalidValueException.quoted(input));
    }
    return scanner;
  }

  static InvalidValueException syntax(PgType type, String input) {
    return new InvalidValueException(
        InvalidValueException.BAD_TIME,
        "invalid input syntax for type " + name(type) + ": " + InvalidValueException.quoted(input));
  }

  /// Returns the type's name as it appears in PostgreSQL's error messages.
  static String name(PgType type) {
    return type.sqlName().replace(" without time zone", "");
  }

  /// Returns the date, or null if the text has only a time.
  @Nullable LocalDate date() {
    return date;
  }

  boolean hasTime() {
    return timeMicros != NONE;
  }

  /// Returns microseconds since midnight, up to and including 24:00; 0 if the text has only a date.
  long timeMicros() {
    return Math.max(0, timeMicros);
  }

  /// Returns the offset east of UTC, or null if the text has none.
  @Nullable Integer offsetSeconds() {
    return offsetSeconds;
  }

  private boolean dateAndTime(boolean beforeChrist) {
    int first = number(YEAR_DIGITS_MAX);
    int digits = at;
    if (accept('-')) {
      int month = number(2);
      int day = accept('-') ? number(2) : NONE;
      if (digits < YEAR_DIGITS_MIN || month == NONE || day == NONE) {
        return false;
      }
      date = LocalDate.of(beforeChrist ? 1 - first : first, month, day);
      if (at == end) {
        return true;
      }
      if (!accept('T') && !accept('t') && !accept(' ')) {
        return false;
      }
      skipSpaces();
      first = number(2);
    }
    return first != NONE && accept(':') && time(first) && zone();
  }

  private boolean time(int hour) {
    int minute = number(2);
    int second = accept(':') ? number(2) : 0;
    if (minute == NONE || second == NONE) {
      return false;
    }
    timeMicros = (hour * 3600L + minute * 60L + second) * SECOND_MICROS;
    if (accept('.')) {
      int from = at;
      while (at < end && isDigit(text.charAt(at))) {
        at++;
      }
      timeMicros +=
          Math.round(Double.parseDouble("0." + text.substring(from, at) + '0') * SECOND_MICROS);
    }
    if (minute > 59 || second > 60 || timeMicros > DAY_MICROS) {
      throw new DateTimeException("no such time");
    }
    return true;
  }

  /// Parses the optional time zone: `Z`, `UTC`, or an offset that may be followed by a zone name.
  private boolean zone() {
    skipSpaces();
    if (at == end) {
      return true;
    }
    String rest = text.substring(at, end);
    if (rest.equalsIgnoreCase("Z") || rest.equals("UTC") || rest.equals("GMT")) {
      offsetSeconds = 0;
      return true;
    }
    int sign = accept('-') ? -1 : 1;
    if (sign == 1 && !accept('+')) {
      return false;
    }
    int hours = number(2);
    accept(':');
    int minutes = Math.max(0, number(2));
    int seconds = accept(':') ? number(2) : 0;
    if (hours == NONE || seconds == NONE) {
      return false;
    }
    if (hours > 15 || minutes > 59 || seconds > 59) {
      throw new DateTimeException("no such zone");
    }
    offsetSeconds = sign * (hours * 3600 + minutes * 60 + seconds);
    return at == end
        || accept(' ') && text.substring(at, end).chars().allMatch(Character::isUpperCase);
  }

  private void skipSpaces() {
    while (accept(' ')) {
      // Consumes consecutive spaces.
    }
  }

  private boolean accept(char expected) {
    if (at < end && text.charAt(at) == expected) {
      at++;
      return true;
    }
    return false;
  }

  private int number(int digitsMax) {
    int from = at;
    int value = 0;
    while (at < end && at < from + digitsMax && isDigit(text.charAt(at))) {
      value = 10 * value + text.charAt(at++) - '0';
    }
    return at == from ? NONE : value;
  }

  private static boolean isDigit(char character) {
    return character >= '0' && character <= '9';
  }
}
