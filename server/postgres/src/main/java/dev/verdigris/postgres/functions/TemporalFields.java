package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Extracts, truncates and formats the fields of dates, times and intervals.
///
/// Sources: postgresql.org/docs/current/functions-datetime.html.
final class TemporalFields {
  private static final long MINUTE = 60 * IntervalValue.SECOND_MICROS;
  private static final long HOUR = 60 * MINUTE;

  /// The length in microseconds of the units below a day.
  private static final Map<String, Long> TIME_UNITS =
      Map.of(
          "microsecond",
          1L,
          "millisecond",
          1_000L,
          "second",
          IntervalValue.SECOND_MICROS,
          "minute",
          MINUTE,
          "hour",
          HOUR);

  /// The length in months of the units above a week.
  private static final Map<String, Integer> MONTH_UNITS =
      Map.of(
          "month",
          1,
          "quarter",
          3,
          "year",
          12,
          "decade",
          120,
          "century",
          1_200,
          "millennium",
          12_000);

  /// One element of a pattern that [DateFormat] formats as PostgreSQL does.
  private static final Pattern FORMATTED =
      Pattern.compile(
          "\"[^\"\\\\]*\"|[^A-Za-z\"\\\\]|(?:FM)?(?:YYYY|yyyy|IYYY|IW|MONTH|Month|month|MON|Mon|mon|MM|mm|MI|mi|DAY|Day|day|DDD|DD|dd|DY|Dy|dy"
              + "|HH24|hh24|HH12|hh12|HH|hh|SS(?!SS)|ss(?!ss)|WW|Q|ID(?!DD))|YY(?!Y)|MS|US|AM|PM|am|pm|D|W|J|Z");

  /// The patterns that [DateFormat] parses as PostgreSQL does: distinct fields between separators.
  private static final Pattern PARSED =
      Pattern.compile(
          "(?:(YYYY|MM|DD|HH24|MI|SS|MON(?!TH))(?!.*\\1)[-/:. ]?){1,7}", Pattern.CASE_INSENSITIVE);

  private TemporalFields() {}

  static void addTo(FunctionTable table) {
    table.forTypes(
        "date timestamp timestamptz time interval",
        "extract(text,T) numeric",
        TemporalFields::extract);
    table.forTypes(
        "timestamp timestamptz time interval",
        "date_part(text,T) float8",
        a -> extract(a).doubleValue());
    table.strict(
        "date_part(text,date) float8", a -> ofTimestamp(unit(a), a.local(1), 0).doubleValue());
    table.strict(
        "date_trunc(text,timestamp) timestamp",
        a -> truncate(unit(a), a.timestamp(1), ZoneOffset.UTC));
    table.strict(
        "date_trunc(text,timestamptz) timestamptz",
        a -> truncate(unit(a), a.timestamp(1), a.zone()));
    table.strict(
        "date_trunc(text,timestamptz,text) timestamptz",
        a -> truncate(unit(a), a.timestamp(1), TimeZones.ofOperand(a.text(2))));
    table.strict("date_trunc(text,interval) interval", a -> truncate(unit(a), a.interval(1)));
    table.forTypes(
        "timestamp timestamptz", "to_char(T,text) text", a -> format(a.local(0), a.text(1)));
    table.strict("to_char(interval,text) text", a -> format(a.interval(0), a.text(1)));
    table.strict("to_date(text,text) date", a -> parse(a.text(0), a.text(1)).toLocalDate());
    table.strict(
        "to_timestamp(text,text) timestamptz",
        a -> TimeZones.toUtc(parse(a.text(0), a.text(1)), a.zone()));
  }

  private static String unit(Operands a) {
    String unit = a.text(0).toLowerCase(Locale.ROOT);
    return unit.endsWith("s") ? unit.substring(0, unit.length() - 1) : unit;
  }

  private static InvalidValueException unsupported(String unit, String type) {
    return TextValues.error("0A000", "unit \"" + unit + "\" not supported for type " + type);
  }

  private static BigDecimal extract(Operands a) {
    String unit = unit(a);
    return switch (a.type(1).kind()) {
      case INTERVAL -> ofInterval(unit, a.interval(1));
      case TIME ->
          unit.equals("epoch")
              ? BigDecimal.valueOf(a.integer(1), 6)
              : ofTime(unit, a.integer(1), "time");
      case DATE ->
          unit.equals("epoch")
              ? BigDecimal.valueOf(a.local(1).toEpochSecond(ZoneOffset.UTC))
              : ofDate(unit, a.date(1));
      case TIMESTAMPTZ -> {
        int offset = TimeZones.offset(a.timestamp(1), a.zone());
        yield switch (unit) {
          case "timezone" -> BigDecimal.valueOf(offset);
          case "timezone_hour" -> BigDecimal.valueOf(offset / 3600);
          case "timezone_minute" -> BigDecimal.valueOf(offset / 60 % 60);
          default -> ofTimestamp(unit, a.local(1), offset);
        };
      }
      default -> ofTimestamp(unit, a.local(1), 0);
    };
  }

  private static BigDecimal ofTimestamp(String unit, LocalDateTime local, int offsetSeconds) {
    if (unit.equals("epoch")) {
      return BigDecimal.valueOf(
          ChronoUnit.MICROS.between(
              LocalDate.EPOCH.atStartOfDay(), local.minusSeconds(offsetSeconds)),
          6);
    }
    return TIME_UNITS.containsKey(unit)
        ? ofTime(unit, local.toLocalTime().toNanoOfDay() / 1000, "timestamp")
        : ofDate(unit, local.toLocalDate());
  }

  private static BigDecimal ofTime(String unit, long micros, String type) {
    return switch (unit) {
      case "hour" -> BigDecimal.valueOf(micros / HOUR);
      case "minute" -> BigDecimal.valueOf(micros / MINUTE % 60);
      case "second" -> BigDecimal.valueOf(micros % MINUTE, 6);
      case "millisecond" -> BigDecimal.valueOf(micros % MINUTE, 3);
      case "microsecond" -> BigDecimal.valueOf(micros % MINUTE);
      default -> throw unsupported(unit, type);
    };
  }

  private static BigDecimal ofDate(String unit, LocalDate date) {
    int field =
        switch (unit) {
          case "year" -> date.getYear();
          case "quarter" -> date.get(IsoFields.QUARTER_OF_YEAR);
          case "month" -> date.getMonthValue();
          case "week" -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
          case "isoyear" -> date.get(IsoFields.WEEK_BASED_YEAR);
          case "day" -> date.getDayOfMonth();
          case "doy" -> date.getDayOfYear();
          case "dow" -> date.get(ChronoField.DAY_OF_WEEK) % 7;
          case "isodow" -> date.get(ChronoField.DAY_OF_WEEK);
          case "decade" -> date.getYear() / 10;
          case "century" -> (date.getYear() + 99) / 100;
          case "millennium" -> (date.getYear() + 999) / 1000;
          default -> throw unsupported(unit, "date or timestamp");
        };
    return BigDecimal.valueOf(field);
  }

  private static BigDecimal ofInterval(String unit, IntervalValue interval) {
    long months = interval.months();
    return switch (unit) {
      case "epoch" -> { // a year has 365.25 days, and a month 30
        long quarterDays = 1_461 * (months / 12) + 4 * (30 * (months % 12) + interval.days());
        yield BigDecimal.valueOf(quarterDays * 21_600)
            .add(BigDecimal.valueOf(interval.micros(), 6));
      }
      case "day" -> BigDecimal.valueOf(interval.days());
      case "month" -> BigDecimal.valueOf(months % 12);
      case "quarter" -> BigDecimal.valueOf(months % 12 / 3 + 1);
      case "year", "decade", "century", "millennium" ->
          BigDecimal.valueOf(months / MONTH_UNITS.getOrDefault(unit, 1));
      default -> ofTime(unit, interval.micros(), "interval");
    };
  }

  private static LocalDateTime truncate(String unit, LocalDateTime utc, ZoneId zone) {
    LocalDateTime local = TimeZones.toLocal(utc, zone);
    Long micros = TIME_UNITS.get(unit);
    if (micros != null) { // keeps the offset, which matters in an ambiguous hour
      return utc.minusNanos(local.toLocalTime().toNanoOfDay() % (1000 * micros));
    }
    LocalDate day = local.toLocalDate();
    int year = day.getYear();
    LocalDate first =
        switch (unit) {
          case "day" -> day;
          case "week" -> day.with(ChronoField.DAY_OF_WEEK, 1);
          case "month" -> day.withDayOfMonth(1);
          case "quarter" -> day.with(IsoFields.DAY_OF_QUARTER, 1);
          case "year" -> day.withDayOfYear(1);
          case "decade" -> LocalDate.of(year / 10 * 10, 1, 1);
          case "century" -> LocalDate.of((year - 1) / 100 * 100 + 1, 1, 1);
          case "millennium" -> LocalDate.of((year - 1) / 1000 * 1000 + 1, 1, 1);
          default -> throw unsupported(unit, "timestamp");
        };
    return TimeZones.toUtc(first.atStartOfDay(), zone);
  }

  private static IntervalValue truncate(String unit, IntervalValue interval) {
    Integer months = MONTH_UNITS.get(unit);
    if (months != null) {
      return new IntervalValue(interval.months() / months * months, 0, 0);
    }
    Long micros = TIME_UNITS.get(unit);
    if (micros == null && !unit.equals("day")) {
      throw unsupported(unit, "interval");
    }
    return new IntervalValue(
        interval.months(),
        interval.days(),
        micros == null ? 0 : interval.micros() / micros * micros);
  }

  private static @Nullable String format(LocalDateTime local, String pattern) {
    var text = new StringBuilder();
    var element = FORMATTED.matcher(pattern);
    for (int at = 0; at < pattern.length(); at = element.end()) {
      if (!element.region(at, pattern.length()).lookingAt()) {
        throw TextValues.error(
            "0A000",
            "to_char does not support \""
                + pattern.substring(at)
                + "\" in a pattern; put literal letters in double quotes");
      }
      text.append(DateFormat.format(local, element.group()));
    }
    return pattern.isEmpty() ? null : text.toString();
  }

  private static @Nullable String format(IntervalValue interval, String pattern) {
    if (interval.micros() < 0
        || interval.micros() >= IntervalValue.DAY_MICROS
        || !pattern.replaceAll("HH24|MI|SS|MS|US", "").matches("[^A-Za-z]*")) {
      throw TextValues.error(
          "0A000",
          "to_char supports only HH24, MI, SS, MS and US for intervals of less than a day; use"
              + " extract");
    }
    return format(
        LocalDate.EPOCH.atStartOfDay().plus(interval.micros(), ChronoUnit.MICROS), pattern);
  }

  private static LocalDateTime parse(String text, String pattern) {
    if (!PARSED.matcher(pattern).matches()) {
      throw TextValues.error(
          "0A000",
          "date pattern \""
              + pattern
              + "\" is not supported; use YYYY, MM, Mon, DD, HH24, MI and SS");
    }
    try {
      return DateFormat.parse(text.strip(), pattern);
    } catch (IllegalArgumentException invalid) {
      throw TextValues.error("22007", String.valueOf(invalid.getMessage()));
    }
  }
}
