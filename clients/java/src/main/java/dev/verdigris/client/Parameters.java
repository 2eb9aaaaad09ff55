package dev.verdigris.client;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.HashSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts and checks the parameters of a [Statement].
final class Parameters {
  /// The number of decimal digits that a REAL preserves.
  private static final int REAL_DIGITS = 15;

  /// Matches the tokens that can look like a parameter, and captures those that are one.
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)'[^']*'?|\"[^\"]*\"?|`[^`]*`?|\\[[^]]*]?|--[^\\n]*|/\\*.*?(?:\\*/|\\z)|::"
              + "|(\\?\\d{0,9}|[:@$](?:[\\w$\\P{ASCII}]++|::)+)|[\\w$\\P{ASCII}]+");

  private Parameters() {}

  /// Converts a value of a type that SQLite lacks. Times have the format of its date functions.
  static Object toNumberOrText(Object value) {
    return switch (value) {
      case BigDecimal decimal -> toNumberOrText(decimal);
      case BigInteger integer -> toNumberOrText(new BigDecimal(integer));
      case Instant _, OffsetDateTime _, ZonedDateTime _ -> {
        Instant instant = Instant.from((TemporalAccessor) value);
        yield toNumberOrText(LocalDateTime.ofInstant(instant, ZoneOffset.UTC));
      }
      case LocalDateTime time ->
          toNumberOrText(time.toLocalDate()) + " " + toNumberOrText(time.toLocalTime());
      case LocalTime time -> DateTimeFormatter.ISO_LOCAL_TIME.format(time);
      case LocalDate date when date.getYear() < 0 || date.getYear() > 9999 ->
          throw new IllegalArgumentException(date + " is outside SQLite's years of 0 to 9999");
      case LocalDate _, UUID _ -> value.toString();
      default ->
          throw new IllegalArgumentException(
              "unsupported parameter type: " + value.getClass().getName());
    };
  }

  /// Prefers a number, because SQLite orders any text after all numbers.
  private static Object toNumberOrText(BigDecimal value) {
    try {
      return value.longValueExact();
    } catch (ArithmeticException notAnInteger) {
      double nearest = value.doubleValue();
      boolean isInRange = Double.isFinite(nearest) && Math.abs(nearest) >= Double.MIN_NORMAL;
      return isInRange && value.stripTrailingZeros().precision() <= REAL_DIGITS
          ? (Object) nearest
          : value.toPlainString();
    }
  }

  /// Rejects a parameter without a value, which a node would take as NULL in a live query.
  static void requireValues(Statement statement) {
    var seen = new HashSet<String>();
    int count = 0;
    for (Matcher token = TOKEN.matcher(statement.sql()); token.find(); ) {
      String parameter = token.group(1);
      if (parameter != null && parameter.matches("\\?\\d+")) {
        count = Math.max(count, Integer.parseInt(parameter.substring(1)));
      } else if (parameter != null && (parameter.equals("?") || seen.add(parameter))) {
        count++;
      }
      if (count > statement.params().size()) {
        throw new IllegalArgumentException(
            "the parameter " + parameter + " has no value; pass null for NULL");
      }
    }
  }
}
