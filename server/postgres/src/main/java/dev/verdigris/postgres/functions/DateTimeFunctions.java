package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ValueType;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/// PostgreSQL's date, time and interval functions. All values are stored as text, and timestamps
/// are in UTC.
final class DateTimeFunctions {
  private static final Pattern DATE = Pattern.compile("\\d{4,}-\\d\\d-\\d\\d");
  private static final Pattern TIMESTAMP = Pattern.compile("\\d{4,}-\\d\\d-\\d\\d[T ].+");
  private static final Pattern OFFSET = Pattern.compile("([+-])(\\d{1,2})(?::?(\\d\\d))?");

  private static final long SLEEP_SLICE_MILLIS = 20;

  /// A query that runs long enough to reach [Connection#INSTRUCTIONS_PER_STOP_CHECK].
  private static final String INTERRUPT_CHECK_SQL =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL"
          + " SELECT i + 1 FROM n WHERE i < 200) SELECT max(i) FROM n";

  private final Connection connection;
  private long run = -1;
  private String now = "";

  private DateTimeFunctions(Connection connection) {
    this.connection = connection;
  }

  static void add(Registrar functions) {
    var times = new DateTimeFunctions(functions.connection());
    functions.nonDeterministic("pg_now", _ -> times.now());
    functions.nonDeterministic("pg_clock", _ -> clock());
    functions.strict(
        "pg_sleep",
        1,
        1,
        (arguments, result) -> {
          times.sleep(arguments.doubleAt(0));
          result.setText("");
        });
    functions.strict("pg_date_trunc", 2, a -> text(truncated(timestamp(a, 1), string(a, 0))));
    functions.strict(
        "pg_date_trunc",
        3,
        a ->
            text(
                fromZone(
                    truncated(toZone(timestamp(a, 1), string(a, 2)), string(a, 0)), string(a, 2))));
    functions.strict("pg_extract", 2, DateTimeFunctions::extract);
    functions.strict(
        "pg_age", 1, a -> age(timestamp(a, 0), LocalDate.now(ZoneOffset.UTC).atStartOfDay()));
    functions.strict("pg_age", 2, a -> age(timestamp(a, 1), timestamp(a, 0)));
    functions.strict(
        "pg_make_date",
        3,
        a -> LocalDate.of(integer(a, 0), integer(a, 1), integer(a, 2)).toString());
    functions.strict("pg_to_zone", 2, a -> text(toZone(timestamp(a, 0), string(a, 1))));
    functions.strict("pg_from_zone", 2, a -> text(fromZone(timestamp(a, 0), string(a, 1))));
    functions.strict("pg_add", 2, a -> add(a, 1));
    functions.strict("pg_subtract", 2, a -> add(a, -1));
    functions.strict(
        "pg_multiply",
        2,
        a ->
            StringFunctions.isNumber(a, 0)
                ? scaled(string(a, 1), a.doubleAt(0))
                : scaled(string(a, 0), a.doubleAt(1)));
    functions.strict("pg_divide", 2, a -> scaled(string(a, 0), 1 / a.doubleAt(1)));
    functions.strict("pg_series", 2, 3, Series::of);
  }

  private static int integer(Arguments arguments, int index) {
    return Math.toIntExact(arguments.longAt(index));
  }

  private static String age(LocalDateTime from, LocalDateTime to) {
    return IntervalValue.age(from, to).toString();
  }

  private static String scaled(String interval, double factor) {
    return IntervalValue.of(interval).times(factor).toString();
  }

  /// Returns the current time, which stays constant throughout a statement.
  private String now() {
    if (run != connection.currentExecutionId()) {
      run = connection.currentExecutionId();
      now = clock();
    }
    return now;
  }

  /// Sleeps in short intervals. After each it runs a query, which fails once the calling statement
  /// has been cancelled.
  private void sleep(double seconds) throws InterruptedException {
    long start = System.nanoTime();
    double remainingSeconds = seconds;
    while (remainingSeconds > 0) {
      Thread.sleep(Math.min(SLEEP_SLICE_MILLIS, (long) Math.ceil(1e3 * remainingSeconds)));
      connection.exec(INTERRUPT_CHECK_SQL);
      remainingSeconds = seconds - (System.nanoTime() - start) / 1e9;
    }
  }

  private static String clock() {
    return text(
        LocalDateTime.ofInstant(Instant.now().truncatedTo(ChronoUnit.MICROS), ZoneOffset.UTC));
  }

  // Values.

  static LocalDateTime timestamp(Arguments arguments, int index) {
    return timestamp(string(arguments, index));
  }

  static LocalDateTime timestamp(String text) {
    String canonical = Casts.read(PgType.TIMESTAMPTZ, text).toString();
    try {
      return LocalDateTime.parse(canonical.replace(' ', 'T'));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("timestamp out of range: \"" + text + '"', e);
    }
  }

  static String text(LocalDateTime timestamp) {
    return Casts.read(PgType.TIMESTAMP, timestamp.toString()).toString();
  }

  static boolean isDate(String text) {
    return DATE.matcher(text).matches();
  }

  static boolean isTimestamp(String text) {
    return TIMESTAMP.matcher(text).matches() || isDate(text);
  }

  // Time zones.

  private static ZoneId zone(String name) {
    var offset = OFFSET.matcher(name);
    if (offset.matches()) { // POSIX offsets are positive west of Greenwich
      int minutes =
          60 * Integer.parseInt(offset.group(2))
              + Integer.parseInt(Objects.requireNonNullElse(offset.group(3), "0"));
      return ZoneOffset.ofTotalSeconds(offset.group(1).equals("-") ? 60 * minutes : -60 * minutes);
    }
    try {
      return ZoneId.of(name, ZoneId.SHORT_IDS);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("time zone \"" + name + "\" not recognized", e);
    }
  }

  private static LocalDateTime toZone(LocalDateTime utc, String zone) {
    return utc.atOffset(ZoneOffset.UTC).atZoneSameInstant(zone(zone)).toLocalDateTime();
  }

  private static LocalDateTime fromZone(LocalDateTime local, String zone) {
    return local.atZone(zone(zone)).withZoneSameInstant(ZoneOffset.UTC).toLocalDateTime();
  }

  // Fields.

  private static LocalDateTime truncated(LocalDateTime timestamp, String field) {
    LocalDateTime day = timestamp.truncatedTo(ChronoUnit.DAYS);
    int year = timestamp.getYear();
    return switch (field.toLowerCase(Locale.ROOT)) {
      case "microseconds" -> timestamp;
      case "milliseconds" -> timestamp.truncatedTo(ChronoUnit.MILLIS);
      case "second" -> timestamp.truncatedTo(ChronoUnit.SECONDS);
      case "minute" -> timestamp.truncatedTo(ChronoUnit.MINUTES);
      case "hour" -> timestamp.truncatedTo(ChronoUnit.HOURS);
      case "day" -> day;
      case "week" -> day.with(ChronoField.DAY_OF_WEEK, 1);
      case "month" -> day.withDayOfMonth(1);
      case "quarter" ->
          day.withDayOfMonth(1).withMonth((timestamp.getMonthValue() - 1) / 3 * 3 + 1);
      case "year" -> day.withDayOfYear(1);
      case "decade" -> day.withDayOfYear(1).withYear(Math.floorDiv(year, 10) * 10);
      case "century" -> day.withDayOfYear(1).withYear((year - 1) / 100 * 100 + 1);
      case "millennium" -> day.withDayOfYear(1).withYear((year - 1) / 1000 * 1000 + 1);
      default -> throw unknown(field);
    };
  }

  private static IllegalArgumentException unknown(String field) {
    return new IllegalArgumentException("unit \"" + field + "\" not recognized");
  }

  private static Number extract(Arguments arguments) {
    String field = string(arguments, 0).toLowerCase(Locale.ROOT);
    String text = string(arguments, 1);
    double value =
        isTimestamp(text)
            ? timestampField(timestamp(text), field)
            : intervalField(IntervalValue.of(text), field);
    if (value == Math.rint(value)) {
      return (long) value;
    }
    return value;
  }

  private static double timestampField(LocalDateTime timestamp, String field) {
    double seconds = timestamp.getSecond() + timestamp.getNano() / 1e9;
    int year = timestamp.getYear();
    return switch (field) {
      case "epoch" -> timestamp.toEpochSecond(ZoneOffset.UTC) + timestamp.getNano() / 1e9;
      case "year" -> year;
      case "quarter" -> timestamp.get(IsoFields.QUARTER_OF_YEAR);
      case "month" -> timestamp.getMonthValue();
      case "week" -> timestamp.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case "isoyear" -> timestamp.get(IsoFields.WEEK_BASED_YEAR);
      case "day" -> timestamp.getDayOfMonth();
      case "doy" -> timestamp.getDayOfYear();
      case "dow" -> timestamp.getDayOfWeek().getValue() % 7;
      case "isodow" -> timestamp.getDayOfWeek().getValue();
      case "hour" -> timestamp.getHour();
      case "minute" -> timestamp.getMinute();
      case "second" -> seconds;
      case "milliseconds" -> seconds * 1e3;
      case "microseconds" -> seconds * 1e6;
      case "decade" -> Math.floorDiv(year, 10);
      case "century" -> Math.floorDiv(year + 99, 100);
      case "millennium" -> Math.floorDiv(year + 999, 1000);
      case "timezone", "timezone_hour", "timezone_minute" -> 0;
      default -> throw unknown(field);
    };
  }

  private static long wholeUnits(long amount, long unit) {
    return amount / unit;
  }

  private static double intervalField(IntervalValue interval, String field) {
    double seconds =
        interval.micros()
            % (60 * IntervalValue.SECOND_MICROS)
            / (double) IntervalValue.SECOND_MICROS;
    return switch (field) {
      case "epoch" -> interval.seconds();
      case "year" -> wholeUnits(interval.months(), 12);
      case "month" -> interval.months() % 12;
      case "day" -> interval.days();
      case "hour" -> wholeUnits(interval.micros(), 3600 * IntervalValue.SECOND_MICROS);
      case "minute" -> wholeUnits(interval.micros(), 60 * IntervalValue.SECOND_MICROS) % 60;
      case "second" -> seconds;
      case "milliseconds" -> seconds * 1e3;
      case "microseconds" -> seconds * 1e6;
      default -> throw unknown(field);
    };
  }

  // Arithmetic.

  /// Adds or subtracts two values. The result type depends on the operands: two numbers give a
  /// number, a date and days give a date, a timestamp and an interval give a timestamp, and the
  /// difference of two timestamps is an interval.
  private static Object add(Arguments arguments, int sign) {
    boolean numberFirst = StringFunctions.isNumber(arguments, 0);
    boolean numberSecond = StringFunctions.isNumber(arguments, 1);
    if (numberFirst && numberSecond) {
      if (arguments.type(0) == ValueType.INTEGER && arguments.type(1) == ValueType.INTEGER) {
        return arguments.longAt(0) + sign * arguments.longAt(1);
      }
      return arguments.doubleAt(0) + sign * arguments.doubleAt(1);
    }
    String left = string(arguments, 0);
    String right = string(arguments, 1);
    if (numberFirst || numberSecond) {
      LocalDate date = timestamp(numberFirst ? right : left).toLocalDate();
      long days = arguments.longAt(numberFirst ? 0 : 1);
      return date.plusDays(sign * days).toString();
    } else if (isDate(left) && isDate(right)) {
      return ChronoUnit.DAYS.between(LocalDate.parse(right), LocalDate.parse(left));
    } else if (isTimestamp(left) && isTimestamp(right)) {
      return IntervalValue.between(timestamp(right), timestamp(left)).toString();
    } else if (isTimestamp(left)) {
      return text(IntervalValue.of(right).times(sign).addTo(timestamp(left)));
    } else if (isTimestamp(right)) {
      return text(IntervalValue.of(left).addTo(timestamp(right)));
    } else {
      return IntervalValue.of(left).plus(IntervalValue.of(right).times(sign)).toString();
    }
  }
}
