package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.Signature;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.TextValues;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/// The operators and constructors of dates, times and intervals.
///
/// Sources: postgresql.org/docs/current/functions-datetime.html.
final class TemporalArithmetic {
  private static final long DAY = IntervalValue.DAY_MICROS;
  private static final long SECOND = IntervalValue.SECOND_MICROS;
  private static final int DAYS_PER_MONTH = 30;
  private static final int SECONDS_PER_DAY = 86_400;

  private TemporalArithmetic() {}

  static void addTo(FunctionTable table) {
    addOperators(table);
    addFunctions(table);
  }

  private static void addOperators(FunctionTable table) {
    table.strict("+(date,int4) date", a -> a.date(0).plusDays(a.integer(1)));
    table.strict("+(int4,date) date", a -> a.date(1).plusDays(a.integer(0)));
    table.strict("-(date,int4) date", a -> a.date(0).minusDays(a.integer(1)));
    table.strict("-(date,date) int4", a -> ChronoUnit.DAYS.between(a.date(1), a.date(0)));
    table.strict("+(date,time) timestamp", a -> a.local(0).plus(a.integer(1), ChronoUnit.MICROS));
    table.strict("+(time,date) timestamp", a -> a.local(1).plus(a.integer(0), ChronoUnit.MICROS));
    for (String type : List.of("date", "timestamp", "timestamptz")) {
      String result = type.equals("date") ? "timestamp" : type;
      table.strict("+(" + type + ",interval) " + result, a -> shift(a, 0, a.interval(1)));
      table.strict("+(interval," + type + ") " + result, a -> shift(a, 1, a.interval(0)));
      table.strict("-(" + type + ",interval) " + result, a -> shift(a, 0, negate(a.interval(1))));
    }
    table.forTypes(
        "timestamp timestamptz",
        "-(T,T) interval",
        a -> IntervalValue.between(a.timestamp(1), a.timestamp(0)));
    table.strict(
        "+(time,interval) time", a -> Math.floorMod(a.integer(0) + a.interval(1).micros(), DAY));
    table.strict(
        "+(interval,time) time", a -> Math.floorMod(a.integer(1) + a.interval(0).micros(), DAY));
    table.strict(
        "-(time,interval) time", a -> Math.floorMod(a.integer(0) - a.interval(1).micros(), DAY));
    table.strict(
        "-(time,time) interval", a -> new IntervalValue(0, 0, a.integer(0) - a.integer(1)));
    table.strict("+(interval,interval) interval", a -> a.interval(0).plus(a.interval(1)));
    table.strict("-(interval,interval) interval", a -> a.interval(0).plus(negate(a.interval(1))));
    table.strict("-(interval) interval", a -> negate(a.interval(0)));
    table.strict("*(interval,float8) interval", a -> scale(a.interval(0), x -> x * a.real(1)));
    table.strict("*(float8,interval) interval", a -> scale(a.interval(1), x -> x * a.real(0)));
    table.strict("/(interval,float8) interval", a -> divide(a.interval(0), a.real(1)));
  }

  private static void addFunctions(FunctionTable table) {
    for (String name : List.of("now", "transaction_timestamp")) {
      table.strict(name + "() timestamptz", _ -> TransactionTime.current());
    }
    table.inSqlite(
        Signature.Form.SCALAR,
        """
        statement_timestamp() timestamptz pg_now
        clock_timestamp() timestamptz     pg_clock
        """);
    table.strict(
        "timezone(text,timestamptz) timestamp",
        a -> TimeZones.toLocal(a.timestamp(1), TimeZones.ofOperand(a.text(0))));
    table.strict(
        "timezone(text,timestamp) timestamptz",
        a -> TimeZones.toUtc(a.timestamp(1), TimeZones.ofOperand(a.text(0))));
    table.forTypes(
        "timestamp timestamptz",
        "age(T,T) interval",
        a -> age(a.local(0), a.local(1), a.compare(0, 1) < 0));
    table.forTypes(
        "timestamp timestamptz",
        "age(T) interval",
        a -> {
          LocalDateTime today =
              TimeZones.toLocal(TransactionTime.current(), a.zone()).truncatedTo(ChronoUnit.DAYS);
          return age(today, a.local(0), today.isBefore(a.local(0)));
        });
    table.forTypes(
        "date timestamp timestamptz interval",
        "isfinite(T) bool",
        a -> !TypedValues.isInfinite(a.get(0)));
    table.strict("justify_hours(interval) interval", a -> justifyHours(a.interval(0)));
    table.strict("justify_days(interval) interval", a -> justifyDays(a.interval(0)));
    table.strict(
        "justify_interval(interval) interval",
        a -> {
          IntervalValue flat =
              justifyHours(
                  new IntervalValue(
                      0,
                      DAYS_PER_MONTH * a.interval(0).months() + a.interval(0).days(),
                      a.interval(0).micros()));
          return new IntervalValue(
              flat.days() / DAYS_PER_MONTH, flat.days() % DAYS_PER_MONTH, flat.micros());
        });
    table.strict("make_date(int4,int4,int4) date", TemporalArithmetic::date);
    table.strict("make_time(int4,int4,float8) time", a -> time(a, 0));
    table.strict(
        "make_timestamp(int4,int4,int4,int4,int4,float8) timestamp",
        a -> date(a).atStartOfDay().plus(time(a, 3), ChronoUnit.MICROS));
    table.strict(
        "make_timestamptz(int4,int4,int4,int4,int4,float8) timestamptz",
        a -> TimeZones.toUtc(date(a).atStartOfDay().plus(time(a, 3), ChronoUnit.MICROS), a.zone()));
    table.strict(
        "make_interval(int4,int4,int4,int4,int4,int4,float8) interval",
        a ->
            new IntervalValue(
                12 * a.integer(0) + a.integer(1),
                7 * a.integer(2) + a.integer(3),
                Math.addExact(
                    (60 * a.integer(4) + a.integer(5)) * 60 * SECOND,
                    whole(Math.rint(a.real(6) * SECOND)))));
    table.strict(
        "to_timestamp(float8) timestamptz",
        a -> {
          LocalDateTime epoch = LocalDateTime.of(2000, 1, 1, 0, 0);
          return epoch.plus(
              whole(Math.rint((a.real(0) - epoch.toEpochSecond(ZoneOffset.UTC)) * SECOND)),
              ChronoUnit.MICROS);
        });
    table.forTypes("timestamp timestamptz", "date_bin(interval,T,T) T", TemporalArithmetic::bin);
    for (String type : List.of("timestamp", "timestamptz")) {
      table.set("generate_series(T,T,interval) T[]".replace("T", type), TemporalArithmetic::series);
    }
  }

  private static LocalDate date(Operands a) {
    if (a.integer(0) == 0) {
      throw new DateTimeException("there is no year 0");
    }
    return LocalDate.of((int) a.integer(0), (int) a.integer(1), (int) a.integer(2));
  }

  private static long time(Operands a, int first) {
    long minutes = a.integer(first + 1);
    double seconds = a.real(first + 2);
    long micros =
        (60 * a.integer(first) + minutes) * 60 * SECOND + whole(Math.rint(seconds * SECOND));
    if (a.integer(first) < 0
        || minutes < 0
        || minutes > 59
        || seconds < 0
        || seconds > 60
        || micros > DAY) {
      throw new DateTimeException("no such time");
    }
    return micros;
  }

  private static Object shift(Operands a, int index, IntervalValue by) {
    if (a.get(index) instanceof LocalDateTime timestamp) {
      return TypedValues.isInfinite(timestamp) ? timestamp : shift(timestamp, by, zoneOf(a, index));
    }
    return by.addTo(a.local(index));
  }

  private static ZoneId zoneOf(Operands a, int index) {
    return a.type(index).is(Kind.TIMESTAMPTZ) ? a.zone() : ZoneOffset.UTC;
  }

  /// Adds months and days in local time, so that a day can have 23 or 25 hours.
  private static LocalDateTime shift(LocalDateTime utc, IntervalValue by, ZoneId zone) {
    LocalDateTime shifted = utc;
    if (by.months() != 0) {
      shifted = TimeZones.toUtc(TimeZones.toLocal(shifted, zone).plusMonths(by.months()), zone);
    }
    if (by.days() != 0) {
      shifted = TimeZones.toUtc(TimeZones.toLocal(shifted, zone).plusDays(by.days()), zone);
    }
    return shifted.plus(by.micros(), ChronoUnit.MICROS);
  }

  private static List<Object> series(Operands a) {
    int direction = ValueOrder.compare(a.interval(2), new IntervalValue(0, 0, 0), SqlType.INTERVAL);
    return TypedArrays.series(
        a, direction, value -> shift((LocalDateTime) value, a.interval(2), zoneOf(a, 0)));
  }

  private static LocalDateTime bin(Operands a) {
    IntervalValue stride = a.interval(0);
    long micros = Math.addExact(Math.multiplyExact(stride.days(), DAY), stride.micros());
    if (stride.months() != 0 || micros <= 0) {
      throw TextValues.error(
          "0A000", "the stride of date_bin must be positive and have no months or years");
    }
    long distance = ChronoUnit.MICROS.between(a.timestamp(2), a.timestamp(1));
    return a.timestamp(2).plus(distance - Math.floorMod(distance, micros), ChronoUnit.MICROS);
  }

  private static IntervalValue negate(IntervalValue interval) {
    return new IntervalValue(
        -interval.months(), -interval.days(), Math.negateExact(interval.micros()));
  }

  static IntervalValue divide(IntervalValue interval, double divisor) {
    if (divisor == 0) {
      throw Arithmetic.divisionByZero();
    }
    return scale(interval, x -> x / divisor);
  }

  /// Scales each field. Fractional months carry over into days, and fractional days into time.
  private static IntervalValue scale(IntervalValue interval, DoubleUnaryOperator scaled) {
    double exactMonths = scaled.applyAsDouble((double) interval.months());
    double exactDays = scaled.applyAsDouble((double) interval.days());
    long months = Math.toIntExact(whole(exactMonths));
    long days = Math.toIntExact(whole(exactDays));
    double carriedDays = toMicros((exactMonths - (double) months) * DAYS_PER_MONTH);
    double seconds =
        toMicros((exactDays - (double) days + carriedDays - (int) carriedDays) * SECONDS_PER_DAY);
    int wholeDays = (int) (seconds / SECONDS_PER_DAY);
    double micros =
        scaled.applyAsDouble((double) interval.micros())
            + (seconds - wholeDays * SECONDS_PER_DAY) * SECOND;
    return new IntervalValue(
        months, days + wholeDays + (int) carriedDays, whole(Math.rint(micros)));
  }

  private static double toMicros(double number) {
    return Math.rint(number * SECOND) / SECOND;
  }

  private static long whole(double number) {
    if (!(Math.abs(number) < 0x1p63)) {
      throw new ArithmeticException("out of range");
    }
    return (long) number;
  }

  /// Subtracts field by field, and borrows from the month of the earlier timestamp.
  private static IntervalValue age(LocalDateTime left, LocalDateTime right, boolean isNegative) {
    LocalDateTime later = isNegative ? right : left;
    LocalDateTime earlier = isNegative ? left : right;
    long micros = (later.toLocalTime().toNanoOfDay() - earlier.toLocalTime().toNanoOfDay()) / 1000;
    long days = later.getDayOfMonth() - earlier.getDayOfMonth() + Math.floorDiv(micros, DAY);
    long months =
        12L * (later.getYear() - earlier.getYear())
            + later.getMonthValue()
            - earlier.getMonthValue();
    while (days < 0) {
      days += earlier.toLocalDate().lengthOfMonth();
      months--;
    }
    var age = new IntervalValue(months, days, Math.floorMod(micros, DAY));
    return isNegative ? negate(age) : age;
  }

  private static IntervalValue justifyHours(IntervalValue interval) {
    long days = interval.days() + interval.micros() / DAY;
    long micros = interval.micros() % DAY;
    int borrow = Long.signum(days) * Long.signum(micros) < 0 ? Long.signum(days) : 0;
    return new IntervalValue(interval.months(), days - borrow, micros + borrow * DAY);
  }

  private static IntervalValue justifyDays(IntervalValue interval) {
    long months = interval.months() + interval.days() / DAYS_PER_MONTH;
    long days = interval.days() % DAYS_PER_MONTH;
    long borrow = Long.signum(months) * Long.signum(days) < 0 ? Long.signum(months) : 0;
    return new IntervalValue(months - borrow, days + borrow * DAYS_PER_MONTH, interval.micros());
  }
}
