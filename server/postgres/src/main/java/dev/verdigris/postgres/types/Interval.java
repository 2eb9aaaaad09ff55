package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An interval. Months, days and time are separate fields, because months and days vary in length.
/// SQLite stores it in PostgreSQL's output format.
///
/// Sources: `EncodeInterval` and `DecodeInterval` in PostgreSQL's
/// `src/backend/utils/adt/datetime.c`.
record Interval(int months, int days, long micros) {
  static final int BYTES = 16;

  private static final String FIELD_OVERFLOW = "22015";
  private static final int DAYS_PER_MONTH = 30;

  /// Matches a time of day, `years-months`, or a number with an optional unit.
  private static final Pattern PART =
      Pattern.compile(
          "\\s*([+-]?)\\s*(?:"
              + "(\\d{1,9}):(\\d{1,2})(?::(\\d{1,2}(?:\\.\\d*)?))?"
              + "|(\\d{1,9})-(\\d{1,2})"
              + "|(\\d{0,18})(\\.\\d+)?\\s*([a-z]*))");

  private static final Pattern ISO_PART =
      Pattern.compile("(T?)([+-]?)(\\d{0,18})(\\.\\d+)?([YMWDHS])");

  static Interval parse(String text) {
    String words = text.strip().toLowerCase(Locale.ROOT);
    var sum = new Sum();
    try {
      boolean isParsed =
          words.startsWith("p")
              ? sum.addIso(words.substring(1).toUpperCase(Locale.ROOT))
              : sum.addWords(words.startsWith("@") ? words.substring(1) : words);
      if (isParsed) {
        return sum.total(words.endsWith("ago"));
      }
    } catch (ArithmeticException _) {
      throw new InvalidValueException(
          FIELD_OVERFLOW,
          "interval field value out of range: " + InvalidValueException.quoted(text));
    }
    throw new InvalidValueException(
        InvalidValueException.BAD_TIME,
        "invalid input syntax for type interval: " + InvalidValueException.quoted(text));
  }

  static Interval read(ByteBuffer in) {
    long micros = in.getLong();
    int days = in.getInt();
    return new Interval(in.getInt(), days, micros);
  }

  void write(MessageWriter out) {
    out.int32(BYTES).int64(micros).int32(days).int32(months);
  }

  /// Accumulates the parts parsed so far.
  private static final class Sum {
    private long months;
    private long days;
    private long micros;

    boolean addWords(String words) {
      String parts = words.endsWith("ago") ? words.substring(0, words.length() - 3) : words;
      parts = parts.stripTrailing();
      Matcher part = PART.matcher(parts);
      int at = 0;
      while (at < parts.length() && part.find(at) && part.start() == at && part.end() > at) {
        if (!add(part, parts.length())) {
          return false;
        }
        at = part.end();
      }
      return at == parts.length() && at > 0;
    }

    private boolean add(Matcher part, int end) {
      int sign = part.group(1).equals("-") ? -1 : 1;
      if (part.group(2) != null) {
        long minutes = Long.parseLong(part.group(2)) * 60 + Long.parseLong(part.group(3));
        String seconds = part.group(4) == null ? "0" : part.group(4);
        long time =
            minutes * 60 * TimeScanner.SECOND_MICROS
                + Math.round(Double.parseDouble(seconds) * TimeScanner.SECOND_MICROS);
        micros = Math.addExact(micros, sign * time);
        return true;
      }
      if (part.group(5) != null) {
        months += sign * (12 * Long.parseLong(part.group(5)) + Long.parseLong(part.group(6)));
        return true;
      }
      // In "7 04:05:06" the 7 means days. A number on its own means seconds.
      boolean isDays = part.group(9).isEmpty() && part.end() < end;
      return add(sign, part.group(7), part.group(8), isDays ? "day" : part.group(9));
    }

    boolean addIso(String parts) {
      Matcher part = ISO_PART.matcher(parts);
      boolean isTime = false;
      int at = 0;
      while (part.find(at) && part.start() == at) {
        isTime |= !part.group(1).isEmpty();
        String letter = part.group(5);
        String unit = letter.equals("M") ? isTime ? "min" : "mon" : letter.toLowerCase(Locale.ROOT);
        if (!add(part.group(2).equals("-") ? -1 : 1, part.group(3), part.group(4), unit)) {
          return false;
        }
        at = part.end();
      }
      return at == parts.length() && at > 0;
    }

    private boolean add(int sign, String digits, @Nullable String pointAndFraction, String unit) {
      if (digits.isEmpty() && pointAndFraction == null) {
        return false;
      }
      long whole = digits.isEmpty() ? 0 : sign * Long.parseLong(digits);
      double fraction =
          pointAndFraction == null ? 0 : sign * Double.parseDouble('0' + pointAndFraction);
      switch (unit) {
        case "us", "usec", "usecs", "microsecond", "microseconds" -> addTime(whole, fraction, 1);
        case "ms", "msec", "msecs", "millisecond", "milliseconds" -> addTime(whole, fraction, 1000);
        case "", "s", "sec", "secs", "second", "seconds" ->
            addTime(whole, fraction, TimeScanner.SECOND_MICROS);
        case "m", "min", "mins", "minute", "minutes" ->
            addTime(whole, fraction, 60 * TimeScanner.SECOND_MICROS);
        case "h", "hr", "hrs", "hour", "hours" ->
            addTime(whole, fraction, 3600 * TimeScanner.SECOND_MICROS);
        case "d", "day", "days" -> addDays(whole, fraction);
        case "w", "week", "weeks" -> addDays(Math.multiplyExact(whole, 7), 7 * fraction);
        case "mon", "mons", "month", "months" -> {
          months = Math.addExact(months, whole);
          addDays(0, DAYS_PER_MONTH * fraction);
        }
        case "y", "yr", "yrs", "year", "years" -> addYears(whole, fraction, 1);
        case "decade", "decades" -> addYears(whole, fraction, 10);
        case "century", "centuries" -> addYears(whole, fraction, 100);
        default -> {
          return false;
        }
      }
      return true;
    }

    private void addTime(long whole, double fraction, long unitMicros) {
      micros =
          Math.addExact(
              micros,
              Math.addExact(
                  Math.multiplyExact(whole, unitMicros), (long) Math.rint(fraction * unitMicros)));
    }

    private void addDays(long whole, double fraction) {
      long wholeOfFraction = (long) fraction;
      days = Math.addExact(days, whole + wholeOfFraction);
      addTime(0, fraction - wholeOfFraction, TimeScanner.DAY_MICROS);
    }

    private void addYears(long whole, double fraction, int years) {
      months =
          Math.addExact(
              months,
              Math.addExact(
                  Math.multiplyExact(whole, 12L * years), (long) Math.rint(fraction * 12 * years)));
    }

    Interval total(boolean ago) {
      return ago
          ? new Interval(Math.toIntExact(-months), Math.toIntExact(-days), Math.negateExact(micros))
          : new Interval(Math.toIntExact(months), Math.toIntExact(days), micros);
    }
  }

  /// Uses PostgreSQL's output format, in which a positive part after a negative one has a plus
  /// sign.
  @Override
  public String toString() {
    var text = new StringBuilder();
    boolean negative = append(text, months / 12, "year", false);
    negative = append(text, months % 12, "mon", negative);
    negative = append(text, days, "day", negative);
    if (micros != 0 || text.isEmpty()) {
      text.append(text.isEmpty() ? "" : " ").append(micros < 0 ? "-" : negative ? "+" : "");
      Times.appendTime(text, Math.abs(micros));
    }
    return text.toString();
  }

  private static boolean append(StringBuilder text, int count, String unit, boolean negative) {
    if (count == 0) {
      return negative;
    }
    text.append(text.isEmpty() ? "" : " ")
        .append(negative && count > 0 ? "+" : "")
        .append(count)
        .append(' ')
        .append(unit)
        .append(count == 1 ? "" : "s");
    return count < 0;
  }
}
