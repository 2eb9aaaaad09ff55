package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Implements `generate_series` where SQLite's table function cannot be used: for timestamps, or
/// once per row of another table.
final class Series {
  /// Enough for one value per minute over two months.
  static final int VALUES_MAX = 100_000;

  private Series() {}

  /// @return a JSON array
  static String of(Arguments arguments) {
    return Json.text(
        StringFunctions.isNumber(arguments, 0) ? numbers(arguments) : timestamps(arguments));
  }

  private static List<@Nullable Object> numbers(Arguments arguments) {
    var values = new ArrayList<@Nullable Object>();
    long step = arguments.count() > 2 ? arguments.longAt(2) : 1;
    long stop = arguments.longAt(1);
    requireStep(step);
    for (long value = arguments.longAt(0);
        step > 0 ? value <= stop : value >= stop;
        value += step) {
      add(values, BigInteger.valueOf(value));
    }
    return values;
  }

  private static List<@Nullable Object> timestamps(Arguments arguments) {
    var values = new ArrayList<@Nullable Object>();
    LocalDateTime value = DateTimeFunctions.timestamp(arguments, 0);
    LocalDateTime stop = DateTimeFunctions.timestamp(arguments, 1);
    IntervalValue step =
        IntervalValue.of(arguments.count() > 2 ? Registrar.string(arguments, 2) : "1 day");
    int direction = step.addTo(value).compareTo(value);
    requireStep(direction);
    while (direction > 0 ? !value.isAfter(stop) : !value.isBefore(stop)) {
      add(values, DateTimeFunctions.text(value));
      value = step.addTo(value);
    }
    return values;
  }

  private static void requireStep(long step) {
    if (step == 0) {
      throw new IllegalArgumentException("step size cannot equal zero");
    }
  }

  private static void add(List<@Nullable Object> values, Object value) {
    if (values.size() == VALUES_MAX) {
      throw new IllegalArgumentException("the series has more than " + VALUES_MAX + " values");
    }
    values.add(value);
  }
}
