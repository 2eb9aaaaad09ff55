package dev.verdigris.postgres.types;

import dev.verdigris.sqlite.JsonScanner;
import java.lang.foreign.MemorySegment;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Function;

/// Converts a stored value to the type reported for its column. All methods throw
/// [InvalidValueException] if the value is not valid for that type.
final class StoredValues {
  private static final double LONG_END = 0x1p63;

  /// The year 5138 in Unix seconds. Larger integers are read as milliseconds.
  private static final long UNIX_SECONDS_END = 100_000_000_000L;

  /// The year 2286 in Unix milliseconds, so that 20240102030405 is not accepted as a timestamp.
  private static final long UNIX_MILLIS_END = 10_000_000_000_000L;

  /// The year 10000 as a Julian day.
  private static final double JULIAN_DAYS_END = 5_373_484.5;

  private static final long DAY_MILLIS = 86_400_000;
  private static final long JULIAN_MILLIS_OF_2000 = 2_451_544 * DAY_MILLIS + DAY_MILLIS / 2;

  private StoredValues() {}

  static boolean bool(Value value, PgType type) {
    return switch (value) {
      // A negative number is the placeholder of a unique conflict, and true in SQLite.
      case Value.Int(long number) when number <= 1 -> number != 0;
      case Value.Text _ -> read(value, type, TextInput::bool);
      case Value.Int _, Value.Real _, Value.Blob _, Value.Null _ ->
          throw InvalidValueException.stored(type, value);
    };
  }

  static long integer(Value value, PgType type) {
    long number =
        switch (value) {
          case Value.Int(long integer) -> integer;
          case Value.Real(double real)
              when real == Math.rint(real) && real >= -LONG_END && real < LONG_END ->
              (long) real;
          case Value.Text(byte[] utf8) ->
              read(value, type, _ -> TextInput.integer(type, utf8, 0, utf8.length));
          case Value.Real _, Value.Blob _, Value.Null _ ->
              throw InvalidValueException.stored(type, value);
        };
    if (!TextInput.isInRange(type.wireFormat(), number)) {
      throw InvalidValueException.outOfRange(type, value.toString());
    }
    return number;
  }

  static double real(Value value, PgType type) {
    return switch (value) {
      case Value.Int(long integer) -> integer;
      case Value.Real(double real) -> real;
      case Value.Text _ -> read(value, type, text -> TextInput.float8(text.strip()));
      case Value.Blob _, Value.Null _ -> throw InvalidValueException.stored(type, value);
    };
  }

  /// Returns the digits without an exponent, or the name of a non-finite value.
  static String numeric(Value value, PgType type) {
    return switch (value) {
      case Value.Int _ -> value.toString();
      case Value.Real(double real) ->
          Double.isFinite(real)
              ? new BigDecimal(RealDigits.of(real)).toPlainString()
              : value.toString();
      case Value.Text _ ->
          read(
              value,
              type,
              text -> {
                double special = TextInput.notFinite(text.strip());
                return special == 0
                    ? Numerics.parse(text.strip()).toPlainString()
                    : RealDigits.of(special);
              });
      case Value.Blob _, Value.Null _ -> throw InvalidValueException.stored(type, value);
    };
  }

  static byte[] bytes(Value value, PgType type) {
    return switch (value) {
      case Value.Blob(byte[] bytes) -> bytes;
      case Value.Text(byte[] utf8) -> utf8;
      case Value.Int _, Value.Real _, Value.Null _ ->
          throw InvalidValueException.stored(type, value);
    };
  }

  /// Returns the value as UTF-8. JSON may also be stored in SQLite's binary JSONB format.
  static byte[] characters(Value value, PgType type) {
    return switch (value) {
      case Value.Text(byte[] utf8) -> {
        Utf8Validator.require(MemorySegment.ofArray(utf8));
        yield utf8;
      }
      case Value.Int _, Value.Real _ -> value.toString().getBytes(StandardCharsets.UTF_8);
      case Value.Blob(byte[] bytes)
          when type.wireFormat() == WireFormat.JSON || type.wireFormat() == WireFormat.JSONB -> {
        try {
          yield SqliteJsonb.text(bytes).getBytes(StandardCharsets.UTF_8);
        } catch (JsonScanner.MalformedJsonException _) {
          throw InvalidValueException.stored(type, value);
        }
      }
      case Value.Blob _, Value.Null _ -> throw InvalidValueException.stored(type, value);
    };
  }

  /// Returns microseconds since 2000. The value may be text in any format that [TimeScanner]
  /// accepts, or a number as in SQLite's date functions: a real is a Julian day (days since noon on
  /// 24 November 4714 BC), and an integer is seconds or milliseconds since 1970.
  static long timestamp(Value value, PgType type) {
    return switch (value) {
      case Value.Text _ -> read(value, type, text -> Times.timestamp(type, text, true));
      case Value.Int(long number) when Math.abs(number) < UNIX_SECONDS_END ->
          (number - Times.EPOCH_SECONDS) * TimeScanner.SECOND_MICROS;
      case Value.Int(long number) when Math.abs(number) < UNIX_MILLIS_END ->
          (number - Times.EPOCH_SECONDS * 1000) * 1000;
      case Value.Real(double days) when days >= 0 && days < JULIAN_DAYS_END ->
          (Math.round(days * DAY_MILLIS) - JULIAN_MILLIS_OF_2000) * 1000;
      case Value.Real(double seconds) when Math.abs(seconds) < UNIX_SECONDS_END ->
          Math.round((seconds - Times.EPOCH_SECONDS) * TimeScanner.SECOND_MICROS);
      case Value.Int _, Value.Real _, Value.Blob _, Value.Null _ ->
          throw InvalidValueException.stored(type, value);
    };
  }

  /// Returns days since 2000. A value with a time other than midnight is not a valid date.
  static int date(Value value) {
    if (value instanceof Value.Text) {
      return read(value, PgType.DATE, text -> Times.date(text, false));
    }
    long micros = timestamp(value, PgType.DATE);
    if (Math.floorMod(micros, TimeScanner.DAY_MICROS) != 0) {
      throw InvalidValueException.stored(PgType.DATE, value);
    }
    return (int) Math.floorDiv(micros, TimeScanner.DAY_MICROS);
  }

  static TimeOfDay time(Value value, PgType type) {
    return read(value, type, text -> TimeOfDay.parse(type, text, false));
  }

  static Interval interval(Value value) {
    return read(value, PgType.INTERVAL, Interval::parse);
  }

  static UUID uuid(Value value) {
    return value instanceof Value.Blob(byte[] bytes) && bytes.length == Uuids.BYTES
        ? Uuids.of(bytes)
        : read(value, PgType.UUID, Uuids::parse);
  }

  static InetValue network(Value value, PgType type) {
    return read(value, type, text -> InetValue.parse(type, text));
  }

  static byte[] macAddress(Value value) {
    return read(value, PgType.MACADDR, InetValue::parseMac);
  }

  private static <T> T read(Value value, PgType type, Function<String, T> reader) {
    if (value instanceof Value.Text) {
      try {
        return reader.apply(value.toString());
      } catch (InvalidValueException _) {
        // Reported below, with the message for stored values.
      }
    }
    throw InvalidValueException.stored(type, value);
  }
}
