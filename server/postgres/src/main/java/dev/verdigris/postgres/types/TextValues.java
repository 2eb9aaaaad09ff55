package dev.verdigris.postgres.types;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// The text formats of values, for the functions of the `postgres` dialect.
public final class TextValues {
  private TextValues() {}

  /// Formats a stored value as a client receives it. A value that is not valid for the type is
  /// returned unchanged.
  public static String format(Value value, PgType type) {
    return TextOutput.of(value, type);
  }

  /// Parses a value into its stored form.
  ///
  /// @param zone the zone of a `timestamptz` that has no offset
  /// @throws InvalidValueException if the text is not valid for the type
  public static Value parse(String text, PgType type, ZoneId zone) {
    if (zone.equals(ZoneOffset.UTC) || !isZoned(type)) {
      return TextInput.read(type, text);
    }
    if (type.elementType() != null) {
      ArrayValue strings = ArrayLiteral.parse(PgType.TEXT, text);
      return map(strings, element -> parse(element.toString(), PgType.TIMESTAMPTZ, zone))
          .json(type);
    }
    long micros = Times.timestamp(type, text, true);
    if (isInfinite(micros) || TimeScanner.scan(type, text).offsetSeconds() != null) {
      return Value.Text.of(Times.timestamp(micros));
    }
    LocalDateTime local = LocalDateTime.ofEpochSecond(epochSecond(micros), 0, ZoneOffset.UTC);
    ZoneOffset offset = offsetOfLocal(local, zone);
    return Value.Text.of(
        Times.timestamp(micros - offset.getTotalSeconds() * TimeScanner.SECOND_MICROS));
  }

  /// Returns the offset of a local time. Like PostgreSQL, it reads a skipped time with the offset
  /// before the transition, and an ambiguous time with the offset after it.
  public static ZoneOffset offsetOfLocal(LocalDateTime local, ZoneId zone) {
    var transition = zone.getRules().getTransition(local);
    if (transition == null) {
      return zone.getRules().getOffset(local);
    }
    return transition.isGap() ? transition.getOffsetBefore() : transition.getOffsetAfter();
  }

  /// Returns whether the text format of a type depends on the session's time zone.
  public static boolean isZoned(PgType type) {
    return type == PgType.TIMESTAMPTZ || type.elementType() == PgType.TIMESTAMPTZ;
  }

  /// Formats a stored value, showing a `timestamptz` in the given zone.
  public static String format(Value value, PgType type, ZoneId zone) {
    if (zone.equals(ZoneOffset.UTC) || !isZoned(type)) {
      return format(value, type);
    }
    try {
      if (type.elementType() != null) {
        return map(
                ArrayValue.ofStored(type, value),
                element -> Value.Text.of(format(element, PgType.TIMESTAMPTZ, zone)))
            .text(Objects.requireNonNull(PgType.TEXT.arrayType()));
      }
      return inZone(StoredValues.timestamp(value, type), zone);
    } catch (InvalidValueException _) {
      return value.toString();
    }
  }

  private static String inZone(long micros, ZoneId zone) {
    if (isInfinite(micros)) {
      return Times.timestamp(micros);
    }
    int offset =
        zone.getRules().getOffset(Instant.ofEpochSecond(epochSecond(micros))).getTotalSeconds();
    String local = Times.timestamp(micros + offset * TimeScanner.SECOND_MICROS);
    String suffix = new TimeOfDay(0, offset).toString().substring("00:00:00".length());
    return local.endsWith(" BC") ? local.replace(" BC", suffix + " BC") : local + suffix;
  }

  private static ArrayValue map(ArrayValue array, UnaryOperator<Value> change) {
    return new ArrayValue(
        array.sizes(),
        array.elements().stream()
            .map(element -> element == Value.Null.NULL ? element : change.apply(element))
            .toList());
  }

  private static boolean isInfinite(long micros) {
    return micros == Times.INFINITY || micros == Times.MINUS_INFINITY;
  }

  private static long epochSecond(long micros) {
    return Math.floorDiv(micros, TimeScanner.SECOND_MICROS) + Times.EPOCH_SECONDS;
  }

  /// Parses a `numeric`, keeping its scale.
  ///
  /// @throws InvalidValueException if the text is not a finite number
  public static BigDecimal decimal(String text) {
    if (TextInput.notFinite(text.strip()) != 0) {
      throw error("0A000", "numeric value " + text + " is not supported; use double precision");
    }
    BigDecimal number = Numerics.parse(text.strip());
    return number.scale() < 0 ? number.setScale(0) : number;
  }

  /// Returns the integer or real that represents a number exactly, or its text if there is none.
  public static Value stored(BigDecimal number) {
    return Numerics.value(number);
  }

  /// Formats microseconds as `HH:MM:SS` and a fraction without trailing zeros.
  public static String time(long micros) {
    return new TimeOfDay(micros, null).toString();
  }

  /// Quotes an array element if necessary.
  public static String arrayElement(String text) {
    return ArrayLiteral.quoted(text);
  }

  public static Value text(String text) {
    return Value.Text.of(text);
  }

  /// Creates an error that reaches the client with this SQLSTATE.
  public static InvalidValueException error(String sqlState, String message) {
    return new InvalidValueException(sqlState, message);
  }
}
