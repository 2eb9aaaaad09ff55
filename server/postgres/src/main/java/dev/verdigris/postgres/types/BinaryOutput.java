package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.Outgoing;
import java.math.BigDecimal;
import java.util.UUID;

/// Stored values in the binary form of their types.
final class BinaryOutput {
  private BinaryOutput() {}

  /// @throws BadValue if it is none of `type`
  static void write(Outgoing out, Value value, PgType type) {
    switch (type.form()) {
      case BOOL -> out.int32(1).int8(Stored.bool(value, type) ? 1 : 0);
      case INT2 -> out.int32(2).int16((int) Stored.integer(value, type));
      case INT4, OID -> out.int32(4).int32((int) Stored.integer(value, type));
      case INT8 -> out.int32(8).int64(Stored.integer(value, type));
      case FLOAT4 -> out.int32(4).int32(Float.floatToRawIntBits((float) Stored.real(value, type)));
      case FLOAT8 -> out.int32(8).int64(Double.doubleToRawLongBits(Stored.real(value, type)));
      case NUMERIC -> numeric(out, Stored.numeric(value, type));
      case BYTEA -> {
        byte[] bytes = Stored.bytes(value, type);
        out.int32(bytes.length).put(bytes);
      }
      case TEXT, JSON -> {
        byte[] utf8 = Stored.characters(value, type);
        out.int32(utf8.length).put(utf8);
      }
      case JSONB -> {
        byte[] utf8 = Stored.characters(value, type);
        out.int32(1 + utf8.length).int8(BinaryInput.JSONB_VERSION).put(utf8);
      }
      case TIMESTAMP, TIMESTAMPTZ -> out.int32(8).int64(Stored.timestamp(value, type));
      case DATE -> out.int32(4).int32(Stored.date(value));
      case TIME -> out.int32(8).int64(Stored.time(value, type).micros());
      case TIMETZ -> {
        TimeOfDay time = Stored.time(value, type).withZone();
        out.int32(12).int64(time.micros()).int32(-time.zoneSeconds());
      }
      case INTERVAL -> Stored.interval(value).write(out);
      case UUID -> {
        UUID uuid = Stored.uuid(value);
        out.int32(16).int64(uuid.getMostSignificantBits()).int64(uuid.getLeastSignificantBits());
      }
      case INET -> Stored.network(value, type).write(out, type);
      case MACADDR -> out.int32(type.byteSize()).put(Stored.card(value));
      case ARRAY, VECTOR -> ArrayValue.ofStored(type, value).write(out, type);
    }
  }

  private static void numeric(Outgoing out, String number) {
    double named = TextInput.notFinite(number);
    if (named != 0) {
      Numerics.writeNotFinite(out, named);
    } else {
      Numerics.write(out, new BigDecimal(number));
    }
  }
}
