package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionResult;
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

/// Functions of dates, times and intervals. All are texts, moments in UTC.
final class Times {
  private static final Pattern DATE = Pattern.compile("\\d{4,}-\\d\\d-\\d\\d");
  private static final Pattern MOMENT = Pattern.compile("\\d{4,}-\\d\\d-\\d\\d[T ].+");
  private static final Pattern OFFSET = Pattern.compile("([+-])(\\d{1,2})(?::?(\\d\\d))?");

  private static final long TURN_MILLIS = 20;

  /// Long enough for [Connection#INSTRUCTIONS_PER_STOP_CHECK].
  private static final String TURN =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL"
          + " SELECT i + 1 FROM n WHERE i < 200) SELECT max(i) FROM n";

  private final Connection connection;
  private long run = -1;
  private String now = "";

  private Times(Connection connection) {
    this.connection = connection;
  }

  static void add(Registrar functions) {
    var times = new Times(functions.connection());
    functions.changing("pg_now", (_, result) -> result.setText(times.now()));
    functions.changing("pg_clock", (_, result) -> result.setText(clock()));
    functions.strict(
        "pg_sleep",
        1,
        1,
        (arguments, result) -> {
          times.sleep(arguments.doubleAt(0));
          result.setText("");
        });
    functions.text(
        "pg_date_trunc",
        2,
        3,
        (field, arguments) ->
            arguments.count() < 3
                ? text(truncated(moment(arguments, 1), field))
                : text(
                    fromZone(
                        truncated(
                            toZone(moment(arguments, 1), Registrar.string(arguments, 2)), field),
                        Registrar.string(arguments, 2))));
    functions.strict("pg_extract", 2, 2, Times::extract);
    functions.text(
        "pg_age",
        1,
        2,
        (_, arguments) ->
            (arguments.count() == 2
                    ? IntervalValue.age(moment(arguments, 1), moment(arguments, 0))
                    : IntervalValue.age(
                        moment(arguments, 0), LocalDate.now(ZoneOffset.UTC).atStartOfDay()))
                .toString());
    functions.text(
        "pg_make_date",
        3,
        3,
        (_, arguments) ->
            LocalDate.of(
                    Math.toIntExact(arguments.longAt(0)),
                    Math.toIntExact(arguments.longAt(1)),
                    Math.toIntExact(arguments.longAt(2)))
                .toString());
    functions.text(
        "pg_to_zone",
        2,
        2,
        (_, arguments) -> text(toZone(moment(arguments, 0), Registrar.string(arguments, 1))));
    functions.text(
        "pg_from_zone",
        2,
        2,
        (_, arguments) -> text(fromZone(moment(arguments, 0), Registrar.string(arguments, 1))));
    functions.strict("pg_add", 2, 2, (arguments, result) -> add(arguments, 1, result));
    functions.strict("pg_subtract", 2, 2, (arguments, result) -> add(arguments, -1, result));
    functions.strict(
        "pg_multiply",
        2,
        2,
        (arguments, result) -> {
          int factor = Texts.isNumber(arguments, 0) ? 0 : 1;
          result.setText(
              IntervalValue.of(Registrar.string(arguments, 1 - factor))
                  .times(arguments.doubleAt(factor))
                  .toString());
        });
    functions.strict(
        "pg_divide",
        2,
        2,
        (arguments, result) ->
            result.setText(
                IntervalValue.of(Registrar.string(arguments, 0))
                    .times(1 / arguments.doubleAt(1))
                    .toString()));
    functions.strict(
        "pg_series", 2, 3, (arguments, result) -> result.setText(Series.of(arguments)));
  }

  /// The same all through a statement.
  private String now() {
    if (run != connection.run()) {
      run = connection.run();
      now = clock();
    }
    return now;
  }

  /// Between its short turns it runs a statement, which fails once this one is cancelled.
  private void sleep(double seconds) throws InterruptedException {
    long start = System.nanoTime();
    double left = seconds;
    while (left > 0) {
      Thread.sleep(Math.min(TURN_MILLIS, (long) Math.ceil(1e3 * left)));
      connection.exec(TURN);
      left = seconds - (System.nanoTime() - start) / 1e9;
    }
  }

  private static String clock() {
    return text(
        LocalDateTime.ofInstant(Instant.now().truncatedTo(ChronoUnit.MICROS), ZoneOffset.UTC));
  }

  // Values.

  static LocalDateTime moment(Arguments arguments, int index) {
    return moment(Registrar.string(arguments, index));
  }

  static LocalDateTime moment(String text) {
    String canonical = Casts.read(PgType.TIMESTAMPTZ, text).toString();
    try {
      return LocalDateTime.parse(canonical.replace(' ', 'T'));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("timestamp out of range: \"" + text + '"', e);
    }
  }

  static String text(LocalDateTime moment) {
    return Casts.read(PgType.TIMESTAMP, moment.toString()).toString();
  }

  static boolean isDate(String text) {
    return DATE.matcher(text).matches();
  }

  static boolean isMoment(String text) {
    return MOMENT.matcher(text).matches() || isDate(text);
  }

  // Zones.

  private static ZoneId zone(String name) {
    var offset = OFFSET.matcher(name);
    if (offset.matches()) { // to POSIX, what is west of Greenwich is positive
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

  private static LocalDateTime truncated(LocalDateTime moment, String field) {
    LocalDateTime day = moment.truncatedTo(ChronoUnit.DAYS);
    int year = moment.getYear();
    return switch (field.toLowerCase(Locale.ROOT)) {
      case "microseconds" -> moment;
      case "milliseconds" -> moment.truncatedTo(ChronoUnit.MILLIS);
      case "second" -> moment.truncatedTo(ChronoUnit.SECONDS);
      case "minute" -> moment.truncatedTo(ChronoUnit.MINUTES);
      case "hour" -> moment.truncatedTo(ChronoUnit.HOURS);
      case "day" -> day;
      case "week" -> day.with(ChronoField.DAY_OF_WEEK, 1);
      case "month" -> day.withDayOfMonth(1);
      case "quarter" -> day.withDayOfMonth(1).withMonth((moment.getMonthValue() - 1) / 3 * 3 + 1);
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

  private static void extract(Arguments arguments, FunctionResult result) {
    String field = Registrar.string(arguments, 0).toLowerCase(Locale.ROOT);
    String text = Registrar.string(arguments, 1);
    double value =
        isMoment(text) ? ofMoment(moment(text), field) : ofSpan(IntervalValue.of(text), field);
    if (value == Math.rint(value)) {
      result.setLong((long) value);
    } else {
      result.setDouble(value);
    }
  }

  private static double ofMoment(LocalDateTime moment, String field) {
    double seconds = moment.getSecond() + moment.getNano() / 1e9;
    int year = moment.getYear();
    return switch (field) {
      case "epoch" -> moment.toEpochSecond(ZoneOffset.UTC) + moment.getNano() / 1e9;
      case "year" -> year;
      case "quarter" -> moment.get(IsoFields.QUARTER_OF_YEAR);
      case "month" -> moment.getMonthValue();
      case "week" -> moment.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case "isoyear" -> moment.get(IsoFields.WEEK_BASED_YEAR);
      case "day" -> moment.getDayOfMonth();
      case "doy" -> moment.getDayOfYear();
      case "dow" -> moment.getDayOfWeek().getValue() % 7;
      case "isodow" -> moment.getDayOfWeek().getValue();
      case "hour" -> moment.getHour();
      case "minute" -> moment.getMinute();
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

  private static long whole(long amount, long unit) {
    return amount / unit;
  }

  private static double ofSpan(IntervalValue span, String field) {
    double seconds =
        span.micros() % (60 * IntervalValue.SECOND_MICROS) / (double) IntervalValue.SECOND_MICROS;
    return switch (field) {
      case "epoch" -> span.seconds();
      case "year" -> whole(span.months(), 12);
      case "month" -> span.months() % 12;
      case "day" -> span.days();
      case "hour" -> whole(span.micros(), 3600 * IntervalValue.SECOND_MICROS);
      case "minute" -> whole(span.micros(), 60 * IntervalValue.SECOND_MICROS) % 60;
      case "second" -> seconds;
      case "milliseconds" -> seconds * 1e3;
      case "microseconds" -> seconds * 1e6;
      default -> throw unknown(field);
    };
  }

  // Sums.

  /// What the sum is depends on the values: of numbers a number, of a date and days a date, of a
  /// moment and an interval a moment, the difference of two moments an interval.
  private static void add(Arguments arguments, int sign, FunctionResult result) {
    boolean numberFirst = Texts.isNumber(arguments, 0);
    boolean numberSecond = Texts.isNumber(arguments, 1);
    if (numberFirst && numberSecond) {
      if (arguments.type(0) == ValueType.INTEGER && arguments.type(1) == ValueType.INTEGER) {
        result.setLong(arguments.longAt(0) + sign * arguments.longAt(1));
      } else {
        result.setDouble(arguments.doubleAt(0) + sign * arguments.doubleAt(1));
      }
      return;
    }
    String left = Registrar.string(arguments, 0);
    String right = Registrar.string(arguments, 1);
    if (numberFirst || numberSecond) {
      LocalDate date = moment(numberFirst ? right : left).toLocalDate();
      long days = arguments.longAt(numberFirst ? 0 : 1);
      result.setText(date.plusDays(sign * days).toString());
    } else if (isDate(left) && isDate(right)) {
      result.setLong(ChronoUnit.DAYS.between(LocalDate.parse(right), LocalDate.parse(left)));
    } else if (isMoment(left) && isMoment(right)) {
      result.setText(IntervalValue.between(moment(right), moment(left)).toString());
    } else if (isMoment(left)) {
      result.setText(text(IntervalValue.of(right).times(sign).after(moment(left))));
    } else if (isMoment(right)) {
      result.setText(text(IntervalValue.of(left).after(moment(right))));
    } else {
      result.setText(IntervalValue.of(left).plus(IntervalValue.of(right).times(sign)).toString());
    }
  }
}
