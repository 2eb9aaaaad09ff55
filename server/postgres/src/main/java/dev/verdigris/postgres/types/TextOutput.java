package dev.verdigris.postgres.types;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Stored values in the text form of their types, or as they are if they are none.
final class TextOutput {
  private TextOutput() {}

  static String of(Value value, PgType type) {
    if (value instanceof Value.Text(byte[] utf8)) {
      Characters.require(MemorySegment.ofArray(utf8));
    }
    try {
      return switch (type.form()) {
        case BOOL -> Stored.bool(value, type) ? "t" : "f";
        case FLOAT4 -> RealDigits.of((float) Stored.real(value, type));
        case FLOAT8 -> RealDigits.of(Stored.real(value, type));
        case NUMERIC -> Stored.numeric(value, type);
        case BYTEA -> "\\x" + HexFormat.of().formatHex(Stored.bytes(value, type));
        case TIMESTAMP -> Times.timestamp(Stored.timestamp(value, type));
        case TIMESTAMPTZ -> Times.timestamptz(Stored.timestamp(value, type));
        case DATE -> Times.date(Stored.date(value));
        case TIME -> Stored.time(value, type).withoutZone().toString();
        case TIMETZ -> Stored.time(value, type).withZone().toString();
        case INTERVAL -> Stored.interval(value).toString();
        case UUID -> Stored.uuid(value).toString();
        case ARRAY, VECTOR -> ArrayValue.ofStored(type, value).text(type);
        case JSON, JSONB -> new String(Stored.characters(value, type), StandardCharsets.UTF_8);
        case INT2, INT4, INT8, OID, TEXT, INET, MACADDR -> value.toString();
      };
    } catch (BadValue _) {
      return value.toString();
    }
  }
}
