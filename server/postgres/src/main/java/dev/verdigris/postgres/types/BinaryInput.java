package dev.verdigris.postgres.types;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decodes values from PostgreSQL's binary format.
final class BinaryInput {
  /// The version byte that precedes the text of a jsonb value.
  static final int JSONB_VERSION = 1;

  /// The exclusive upper bound of a time zone offset.
  private static final int OFFSET_SECONDS_END = 16 * 3600;

  private BinaryInput() {}

  static Value read(PgType type, byte[] message, int offset, int length) {
    ByteBuffer in = ByteBuffer.wrap(message, offset, length);
    return switch (type.wireFormat()) {
      case BOOL -> new Value.Int(sized(type, in, 1).get() == 0 ? 0 : 1);
      case INT2 -> new Value.Int(sized(type, in, 2).getShort());
      case INT4 -> new Value.Int(sized(type, in, 4).getInt());
      case INT8 -> new Value.Int(sized(type, in, 8).getLong());
      case OID -> new Value.Int(sized(type, in, 4).getInt() & 0xffff_ffffL);
      case FLOAT4 -> TextInput.real(sized(type, in, 4).getFloat());
      case FLOAT8 -> TextInput.real(sized(type, in, 8).getDouble());
      case NUMERIC -> Numerics.read(message, offset, length);
      case TEXT, JSON -> TextInput.read(type, message, offset, length);
      case BYTEA -> {
        byte[] bytes = new byte[length];
        in.get(bytes);
        yield new Value.Blob(bytes);
      }
      case JSONB -> {
        if (length == 0 || in.get() != JSONB_VERSION) {
          throw InvalidValueException.binary(type, length);
        }
        yield TextInput.read(type, message, offset + 1, length - 1);
      }
      case TIMESTAMP, TIMESTAMPTZ -> timestamp(sized(type, in, 8).getLong());
      case DATE -> date(sized(type, in, 4).getInt());
      case TIME -> time(type, sized(type, in, 8).getLong(), null);
      case TIMETZ -> {
        long micros = sized(type, in, 12).getLong();
        yield time(type, micros, -in.getInt()); // the offset is sent as seconds west of Greenwich
      }
      case INTERVAL -> Value.Text.of(Interval.read(sized(type, in, Interval.BYTES)).toString());
      case UUID -> Value.Text.of(new UUID(sized(type, in, 16).getLong(), in.getLong()).toString());
      case INET -> Value.Text.of(InetValue.read(type, in).text(type));
      case MACADDR -> {
        byte[] bytes = new byte[type.byteSize()];
        sized(type, in, bytes.length).get(bytes);
        yield Value.Text.of(InetValue.formatMac(bytes));
      }
      case ARRAY, VECTOR -> ArrayValue.read(type, in).json(type);
    };
  }

  private static Value timestamp(long micros) {
    if (!Times.isTimestamp(micros)) {
      throw new InvalidValueException(
          InvalidValueException.TIME_OUT_OF_RANGE, "timestamp out of range");
    }
    return Value.Text.of(Times.timestamp(micros));
  }

  private static Value date(int days) {
    if (!Times.isDate(days)) {
      throw new InvalidValueException(InvalidValueException.TIME_OUT_OF_RANGE, "date out of range");
    }
    return Value.Text.of(Times.date(days));
  }

  private static Value time(PgType type, long micros, @Nullable Integer offsetSeconds) {
    boolean isValidOffset = offsetSeconds == null || Math.abs(offsetSeconds) < OFFSET_SECONDS_END;
    if (micros < 0 || micros > TimeScanner.DAY_MICROS || !isValidOffset) {
      throw new InvalidValueException(
          InvalidValueException.TIME_OUT_OF_RANGE, TimeScanner.name(type) + " out of range");
    }
    return Value.Text.of(new TimeOfDay(micros, offsetSeconds).toString());
  }

  private static ByteBuffer sized(PgType type, ByteBuffer in, int bytes) {
    if (in.remaining() != bytes) {
      throw InvalidValueException.binary(type, in.remaining());
    }
    return in;
  }
}
