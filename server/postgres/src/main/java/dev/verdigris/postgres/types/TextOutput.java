package dev.verdigris.postgres.types;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Formats stored values in PostgreSQL's text format. A value that is not valid for its type is
/// returned unchanged.
final class TextOutput {
  private TextOutput() {}

  static String of(Value value, PgType type) {
    if (value instanceof Value.Text(byte[] utf8)) {
      Utf8Validator.require(MemorySegment.ofArray(utf8));
    }
    try {
      return switch (type.wireFormat()) {
        case BOOL -> StoredValues.bool(value, type) ? "t" : "f";
        case FLOAT4 -> RealDigits.of((float) StoredValues.real(value, type));
        case FLOAT8 -> RealDigits.of(StoredValues.real(value, type));
        case NUMERIC -> StoredValues.numeric(value, type);
        case BYTEA -> "\\x" + HexFormat.of().formatHex(StoredValues.bytes(value, type));
        case TIMESTAMP -> Times.timestamp(StoredValues.timestamp(value, type));
        case TIMESTAMPTZ -> Times.timestamptz(StoredValues.timestamp(value, type));
        case DATE -> Times.date(StoredValues.date(value));
        case TIME -> StoredValues.time(value, type).withoutZone().toString();
        case TIMETZ -> StoredValues.time(value, type).withZone().toString();
        case INTERVAL -> StoredValues.interval(value).toString();
        case UUID -> StoredValues.uuid(value).toString();
        case ARRAY, VECTOR -> ArrayValue.ofStored(type, value).text(type);
        case JSON, JSONB ->
            new String(StoredValues.characters(value, type), StandardCharsets.UTF_8);
        case INT2, INT4, INT8, OID, TEXT, INET, MACADDR -> value.toString();
      };
    } catch (InvalidValueException _) {
      return value.toString();
    }
  }
}
