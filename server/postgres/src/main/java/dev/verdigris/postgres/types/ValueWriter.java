package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.Set;

/// Encodes result values for clients.
///
/// SQLite can store a value of any type in any column. In the text format, a value that is not
/// valid for the reported type is sent unchanged. In the binary format the client would decode it
/// as a different value, so it is rejected.
public final class ValueWriter {
  private static final int NULL_LENGTH = -1;

  /// The types whose text format for an integer is just its digits.
  private static final Set<WireFormat> DIGITS =
      EnumSet.of(
          WireFormat.INT2,
          WireFormat.INT4,
          WireFormat.INT8,
          WireFormat.OID,
          WireFormat.NUMERIC,
          WireFormat.JSON);

  private static final long[] POWERS_OF_TEN = new long[19];

  static {
    POWERS_OF_TEN[0] = 1;
    for (int i = 1; i < POWERS_OF_TEN.length; i++) {
      POWERS_OF_TEN[i] = 10 * POWERS_OF_TEN[i - 1];
    }
  }

  private ValueWriter() {}

  /// Writes the length and bytes of one column of the current row. NULL is written as the length
  /// -1.
  ///
  /// @param column the 0-based column index
  /// @param type the type reported for the column
  /// @throws InvalidValueException if the value cannot be encoded; part of it may already have been
  ///     written
  public static void write(
      MessageWriter out, Statement row, int column, PgType type, boolean binary) {
    try {
      switch (row.columnType(column)) {
        case NULL -> out.int32(NULL_LENGTH);
        case INTEGER -> integer(out, row.columnLong(column), type, binary);
        case FLOAT -> real(out, row.columnDouble(column), type, binary);
        case TEXT -> text(out, row.columnBytes(column), type, binary);
        case BLOB -> blob(out, row.columnBytes(column), type, binary);
      }
    } catch (InvalidValueException bad) {
      throw bad.inColumn(row.columnName(column));
    }
  }

  /// Writes one column in the text format, showing a `timestamptz` in the given zone.
  public static void writeText(
      MessageWriter out, Statement row, int column, PgType type, ZoneId zone) {
    ValueType stored =
        zone.equals(ZoneOffset.UTC) || !TextValues.isZoned(type)
            ? ValueType.NULL
            : row.columnType(column);
    Value value =
        switch (stored) {
          case INTEGER -> new Value.Int(row.columnLong(column));
          case FLOAT -> new Value.Real(row.columnDouble(column));
          case TEXT -> new Value.Text(row.columnBytes(column).toArray(ValueLayout.JAVA_BYTE));
          case BLOB, NULL -> null;
        };
    if (value == null) {
      write(out, row, column, type, false);
    } else {
      byte[] text = TextValues.format(value, type, zone).getBytes(StandardCharsets.UTF_8);
      out.int32(text.length).put(text);
    }
  }

  static void write(MessageWriter out, Value value, PgType type, boolean binary) {
    if (value == Value.Null.NULL) {
      out.int32(NULL_LENGTH);
    } else if (binary) {
      BinaryOutput.write(out, value, type);
    } else {
      byte[] text = TextOutput.of(value, type).getBytes(StandardCharsets.UTF_8);
      out.int32(text.length).put(text);
    }
  }

  private static void integer(MessageWriter out, long value, PgType type, boolean binary) {
    if (type.wireFormat() == WireFormat.TEXT || !binary && DIGITS.contains(type.wireFormat())) {
      digits(out, value);
    } else if (type.wireFormat() == WireFormat.INT8) {
      out.int32(Long.BYTES).int64(value);
    } else {
      write(out, new Value.Int(value), type, binary);
    }
  }

  private static void real(MessageWriter out, double value, PgType type, boolean binary) {
    if (type.wireFormat() == WireFormat.FLOAT8 && binary) {
      out.int32(Double.BYTES).int64(Double.doubleToRawLongBits(value));
    } else if (type.wireFormat() == WireFormat.FLOAT8 && RealDigits.isPlainInteger(value)) {
      digits(out, (long) value);
    } else {
      write(out, new Value.Real(value), type, binary);
    }
  }

  private static void digits(MessageWriter out, long value) {
    long negated =
        value < 0 ? value : -value; // negated, because the negative range is larger by one
    int count = 1;
    while (count < POWERS_OF_TEN.length && negated <= -POWERS_OF_TEN[count]) {
      count++;
    }
    out.int32(value < 0 ? count + 1 : count);
    if (value < 0) {
      out.int8('-');
    }
    for (int i = count - 1; i >= 0; i--) {
      out.int8('0' - (int) (negated / POWERS_OF_TEN[i] % 10));
    }
  }

  private static void text(MessageWriter out, MemorySegment utf8, PgType type, boolean binary) {
    if (type.wireFormat() == WireFormat.TEXT || type.wireFormat() == WireFormat.JSON) {
      Utf8Validator.require(utf8);
      out.int32(Math.toIntExact(utf8.byteSize())).put(utf8);
    } else {
      write(out, new Value.Text(utf8.toArray(ValueLayout.JAVA_BYTE)), type, binary);
    }
  }

  private static void blob(MessageWriter out, MemorySegment bytes, PgType type, boolean binary) {
    if (type.wireFormat() != WireFormat.BYTEA) {
      write(out, new Value.Blob(bytes.toArray(ValueLayout.JAVA_BYTE)), type, binary);
    } else if (binary) {
      out.int32(Math.toIntExact(bytes.byteSize())).put(bytes);
    } else {
      ByteStrings.writeHex(out, bytes);
    }
  }
}
