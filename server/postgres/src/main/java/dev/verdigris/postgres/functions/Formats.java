package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `to_char` and its inverse functions, `format`, `greatest` and `least`.
final class Formats {
  /// Matches a format specifier: `%s`, `%2$I`, `%-10s` or `%%`.
  private static final Pattern SPECIFIER = Pattern.compile("%(?:(\\d+)\\$)?(-?)(\\d*)([sIL%])");

  /// An interval is formatted as the time of day that long after midnight.
  private static final LocalDateTime MIDNIGHT = LocalDateTime.of(1, 1, 1, 0, 0);

  private Formats() {}

  static void add(Registrar functions) {
    functions.strict("pg_to_char", 2, Formats::toChar);
    functions.strict("pg_to_date", 2, a -> parse(a).toLocalDate().toString());
    functions.strict("pg_to_timestamp", 1, a -> DateTimeFunctions.text(ofEpoch(a.doubleAt(0))));
    functions.strict("pg_to_timestamp", 2, a -> DateTimeFunctions.text(parse(a)));
    functions.strict("pg_to_number", 2, a -> stored(NumberFormat.parse(string(a, 0))));
    functions.nonStrict("pg_format", a -> a.isNull(0) ? null : format(a));
    functions.nonStrict("pg_greatest", (arguments, result) -> extreme(arguments, result, 1));
    functions.nonStrict("pg_least", (arguments, result) -> extreme(arguments, result, -1));
  }

  private static String toChar(Arguments arguments) {
    String format = string(arguments, 1);
    String text = string(arguments, 0);
    if (StringFunctions.isNumber(arguments, 0)) {
      return NumberFormat.format(new BigDecimal(text), format);
    }
    return DateFormat.format(
        DateTimeFunctions.isTimestamp(text)
            ? DateTimeFunctions.timestamp(text)
            : IntervalValue.of(text).addTo(MIDNIGHT),
        format);
  }

  private static LocalDateTime parse(Arguments arguments) {
    return DateFormat.parse(string(arguments, 0), string(arguments, 1));
  }

  private static Number stored(BigDecimal number) {
    if (number.stripTrailingZeros().scale() <= 0) {
      return number.longValueExact();
    }
    return number.doubleValue();
  }

  private static LocalDateTime ofEpoch(double seconds) {
    long micros = Math.round(seconds * IntervalValue.SECOND_MICROS);
    return LocalDateTime.ofInstant(
        Instant.ofEpochSecond(
            Math.floorDiv(micros, IntervalValue.SECOND_MICROS),
            Math.floorMod(micros, IntervalValue.SECOND_MICROS) * 1000),
        ZoneOffset.UTC);
  }

  private static String format(Arguments arguments) {
    Matcher specifier = SPECIFIER.matcher(string(arguments, 0));
    var text = new StringBuilder();
    int next = 1;
    while (specifier.find()) {
      String formatted = "%";
      if (!specifier.group(4).equals("%")) {
        next = specifier.group(1) == null ? next : Integer.parseInt(specifier.group(1));
        if (next >= arguments.count()) {
          throw new IllegalArgumentException("too few arguments for format()");
        }
        formatted = formatArgument(arguments, next++, specifier.group(4));
      }
      int width = specifier.group(3).isEmpty() ? 0 : Integer.parseInt(specifier.group(3));
      String padding = " ".repeat(Math.clamp(width - formatted.length(), 0, 1_000));
      specifier.appendReplacement(
          text,
          Matcher.quoteReplacement(
              specifier.group(2).isEmpty() ? padding + formatted : formatted + padding));
    }
    return specifier.appendTail(text).toString();
  }

  private static String formatArgument(Arguments arguments, int index, String letter) {
    String value = arguments.textAt(index);
    return switch (letter) {
      case "I" -> {
        if (value == null) {
          throw new IllegalArgumentException(
              "null values cannot be formatted as an SQL identifier");
        }
        yield StringFunctions.quotedName(value);
      }
      case "L" -> value == null ? "NULL" : StringFunctions.quoted(value);
      default -> value == null ? "" : value;
    };
  }

  /// Implements `greatest` and `least`, which ignore NULL, unlike SQLite's `max` and `min`.
  private static void extreme(Arguments arguments, FunctionResult result, int sign) {
    int found = -1;
    for (int i = 0; i < arguments.count(); i++) {
      Object value = Json.value(arguments, i);
      Object best = found < 0 ? null : Json.value(arguments, found);
      if (value != null && (best == null || sign * ArrayFunctions.compare(value, best) > 0)) {
        found = i;
      }
    }
    if (found >= 0) {
      result.setArgument(arguments, found);
    }
  }
}
