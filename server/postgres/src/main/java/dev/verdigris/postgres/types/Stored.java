package dev.verdigris.postgres.types;

import java.lang.foreign.MemorySegment;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Function;

/// What a stored value is as a value of the type its column was announced as. All throw [BadValue]
/// if it is none.
final class Stored {
  private static final double LONG_END = 0x1p63;

  /// 5138; larger integers are milliseconds.
  private static final long UNIX_SECONDS_END = 100_000_000_000L;

  /// 2286, so that 20240102030405 is none.
  private static final long UNIX_MILLIS_END = 10_000_000_000_000L;

  /// The year 10000.
  private static final double JULIAN_DAYS_END = 5_373_484.5;

  private static final long DAY_MILLIS = 86_400_000;
  private static final long JULIAN_MILLIS_OF_2000 = 2_451_544 * DAY_MILLIS + DAY_MILLIS / 2;

  private Stored() {}

  static boolean bool(Value value, PgType type) {
    return switch (value) {
      case Value.Int(long number) when number == 0 || number == 1 -> number == 1;
      case Value.Text _ -> read(value, type, TextInput::bool);
      case Value.Int _, Value.Real _, Value.Blob _, Value.Null _ ->
          throw BadValue.stored(type, value);
    };
  }

  static long integer(Value value, PgType type) {
    long number =
        switch (value) {
          case Value.Int(long whole) -> whole;
          case Value.Real(double real)
              when real == Math.rint(real) && real >= -LONG_END && real < LONG_END ->
              (long) real;
          case Value.Text(byte[] utf8) ->
              read(value, type, _ -> TextInput.integer(type, utf8, 0, utf8.length));
          case Value.Real _, Value.Blob _, Value.Null _ -> throw BadValue.stored(type, value);
        };
    if (!TextInput.isInRange(type.form(), number)) {
      throw BadValue.outOfRange(type, value.toString());
    }
    return number;
  }

  static double real(Value value, PgType type) {
    return switch (value) {
      case Value.Int(long whole) -> whole;
      case Value.Real(double real) -> real;
      case Value.Text _ -> read(value, type, text -> TextInput.float8(text.strip()));
      case Value.Blob _, Value.Null _ -> throw BadValue.stored(type, value);
    };
  }

  /// Digits without an exponent, or the name of what is not finite.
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
                double named = TextInput.notFinite(text.strip());
                return named == 0
                    ? Numerics.parse(text.strip()).toPlainString()
                    : RealDigits.of(named);
              });
      case Value.Blob _, Value.Null _ -> throw BadValue.stored(type, value);
    };
  }

  static byte[] bytes(Value value, PgType type) {
    return switch (value) {
      case Value.Blob(byte[] bytes) -> bytes;
      case Value.Text(byte[] utf8) -> utf8;
      case Value.Int _, Value.Real _, Value.Null _ -> throw BadValue.stored(type, value);
    };
  }

  /// UTF-8, of which JSON may also be in SQLite's own binary form.
  static byte[] characters(Value value, PgType type) {
    return switch (value) {
      case Value.Text(byte[] utf8) -> {
        Characters.require(MemorySegment.ofArray(utf8));
        yield utf8;
      }
      case Value.Int _, Value.Real _ -> value.toString().getBytes(StandardCharsets.UTF_8);
      case Value.Blob(byte[] bytes) when type.form() == Form.JSON || type.form() == Form.JSONB -> {
        try {
          yield SqliteJsonb.text(bytes).getBytes(StandardCharsets.UTF_8);
        } catch (JsonScanner.Malformed _) {
          throw BadValue.stored(type, value);
        }
      }
      case Value.Blob _, Value.Null _ -> throw BadValue.stored(type, value);
    };
  }

  /// Microseconds since 2000, of text in any form that [TimeScanner] knows, or of a number as
  /// SQLite's functions take it: days since noon of 24 November 4714 BC in a real, and in an
  /// integer seconds since 1970, or milliseconds.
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
          throw BadValue.stored(type, value);
    };
  }

  /// Days since 2000. What has a time besides midnight is no date.
  static int date(Value value) {
    if (value instanceof Value.Text) {
      return read(value, PgType.DATE, text -> Times.date(text, false));
    }
    long micros = timestamp(value, PgType.DATE);
    if (Math.floorMod(micros, TimeScanner.DAY_MICROS) != 0) {
      throw BadValue.stored(PgType.DATE, value);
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

  static Network network(Value value, PgType type) {
    return read(value, type, text -> Network.parse(type, text));
  }

  static byte[] card(Value value) {
    return read(value, PgType.MACADDR, Network::cardBytes);
  }

  private static <T> T read(Value value, PgType type, Function<String, T> reader) {
    if (value instanceof Value.Text) {
      try {
        return reader.apply(value.toString());
      } catch (BadValue _) {
        // refused below, in the words for columns
      }
    }
    throw BadValue.stored(type, value);
  }
}
