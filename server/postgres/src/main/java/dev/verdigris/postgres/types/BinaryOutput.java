package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import java.math.BigDecimal;
import java.util.UUID;

/// Encodes stored values in PostgreSQL's binary format.
final class BinaryOutput {
  private BinaryOutput() {}

  /// @throws InvalidValueException if the value is not valid for `type`
  static void write(MessageWriter out, Value value, PgType type) {
    switch (type.wireFormat()) {
      case BOOL -> out.int32(1).int8(StoredValues.bool(value, type) ? 1 : 0);
      case INT2 -> out.int32(2).int16((int) StoredValues.integer(value, type));
      case INT4, OID -> out.int32(4).int32((int) StoredValues.integer(value, type));
      case INT8 -> out.int32(8).int64(StoredValues.integer(value, type));
      case FLOAT4 ->
          out.int32(4).int32(Float.floatToRawIntBits((float) StoredValues.real(value, type)));
      case FLOAT8 -> out.int32(8).int64(Double.doubleToRawLongBits(StoredValues.real(value, type)));
      case NUMERIC -> numeric(out, StoredValues.numeric(value, type));
      case BYTEA -> {
        byte[] bytes = StoredValues.bytes(value, type);
        out.int32(bytes.length).put(bytes);
      }
      case TEXT, JSON -> {
        byte[] utf8 = StoredValues.characters(value, type);
        out.int32(utf8.length).put(utf8);
      }
      case JSONB -> {
        byte[] utf8 = StoredValues.characters(value, type);
        out.int32(1 + utf8.length).int8(BinaryInput.JSONB_VERSION).put(utf8);
      }
      case TIMESTAMP, TIMESTAMPTZ -> out.int32(8).int64(StoredValues.timestamp(value, type));
      case DATE -> out.int32(4).int32(StoredValues.date(value));
      case TIME -> out.int32(8).int64(StoredValues.time(value, type).micros());
      case TIMETZ -> {
        TimeOfDay time = StoredValues.time(value, type).withZone();
        out.int32(12).int64(time.micros()).int32(-time.zoneSeconds());
      }
      case INTERVAL -> StoredValues.interval(value).write(out);
      case UUID -> {
        UUID uuid = StoredValues.uuid(value);
        out.int32(16).int64(uuid.getMostSignificantBits()).int64(uuid.getLeastSignificantBits());
      }
      case INET -> StoredValues.network(value, type).write(out, type);
      case MACADDR -> out.int32(type.byteSize()).put(StoredValues.macAddress(value));
      case ARRAY, VECTOR -> ArrayValue.ofStored(type, value).write(out, type);
    }
  }

  private static void numeric(MessageWriter out, String number) {
    double special = TextInput.notFinite(number);
    if (special != 0) {
      Numerics.writeNotFinite(out, special);
    } else {
      Numerics.write(out, new BigDecimal(number));
    }
  }
}
