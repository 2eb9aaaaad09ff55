package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sqlite.Statement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;

/// Values of rows as clients get them.
///
/// SQLite stores what it is given in any column. In text, a value that is none of the announced
/// type is sent as it is; in binary that would be another value, so it is refused.
public final class ValueWriter {
  private static final int NULL_LENGTH = -1;

  /// In text, integers are their digits in these.
  private static final Set<Form> DIGITS =
      EnumSet.of(Form.INT2, Form.INT4, Form.INT8, Form.OID, Form.NUMERIC, Form.JSON);

  private static final long[] POWERS_OF_TEN = new long[19];

  static {
    POWERS_OF_TEN[0] = 1;
    for (int i = 1; i < POWERS_OF_TEN.length; i++) {
      POWERS_OF_TEN[i] = 10 * POWERS_OF_TEN[i - 1];
    }
  }

  private ValueWriter() {}

  /// Writes the length and the bytes of one column of the row that `row` stands on; for NULL, the
  /// length -1 alone.
  ///
  /// @param column counts from 0
  /// @param type what the column was announced as
  /// @throws BadValue if the value cannot be sent; then a part of it may be written
  public static void write(Outgoing out, Statement row, int column, PgType type, boolean binary) {
    try {
      switch (row.columnType(column)) {
        case NULL -> out.int32(NULL_LENGTH);
        case INTEGER -> integer(out, row.columnLong(column), type, binary);
        case FLOAT -> real(out, row.columnDouble(column), type, binary);
        case TEXT -> text(out, row.columnBytes(column), type, binary);
        case BLOB -> blob(out, row.columnBytes(column), type, binary);
      }
    } catch (BadValue bad) {
      throw bad.inColumn(row.columnName(column));
    }
  }

  static void write(Outgoing out, Value value, PgType type, boolean binary) {
    if (value == Value.Null.NULL) {
      out.int32(NULL_LENGTH);
    } else if (binary) {
      BinaryOutput.write(out, value, type);
    } else {
      byte[] text = TextOutput.of(value, type).getBytes(StandardCharsets.UTF_8);
      out.int32(text.length).put(text);
    }
  }

  private static void integer(Outgoing out, long value, PgType type, boolean binary) {
    if (type.form() == Form.TEXT || !binary && DIGITS.contains(type.form())) {
      digits(out, value);
    } else if (type.form() == Form.INT8) {
      out.int32(Long.BYTES).int64(value);
    } else {
      write(out, new Value.Int(value), type, binary);
    }
  }

  private static void real(Outgoing out, double value, PgType type, boolean binary) {
    if (type.form() == Form.FLOAT8 && binary) {
      out.int32(Double.BYTES).int64(Double.doubleToRawLongBits(value));
    } else if (type.form() == Form.FLOAT8 && RealDigits.isPlainInteger(value)) {
      digits(out, (long) value);
    } else {
      write(out, new Value.Real(value), type, binary);
    }
  }

  private static void digits(Outgoing out, long value) {
    long left = value < 0 ? value : -value; // below zero, where there is room for one more
    int count = 1;
    while (count < POWERS_OF_TEN.length && left <= -POWERS_OF_TEN[count]) {
      count++;
    }
    out.int32(value < 0 ? count + 1 : count);
    if (value < 0) {
      out.int8('-');
    }
    for (int i = count - 1; i >= 0; i--) {
      out.int8('0' - (int) (left / POWERS_OF_TEN[i] % 10));
    }
  }

  private static void text(Outgoing out, MemorySegment utf8, PgType type, boolean binary) {
    if (type.form() == Form.TEXT || type.form() == Form.JSON) {
      Characters.require(utf8);
      out.int32(Math.toIntExact(utf8.byteSize())).put(utf8);
    } else {
      write(out, new Value.Text(utf8.toArray(ValueLayout.JAVA_BYTE)), type, binary);
    }
  }

  private static void blob(Outgoing out, MemorySegment bytes, PgType type, boolean binary) {
    if (type.form() != Form.BYTEA) {
      write(out, new Value.Blob(bytes.toArray(ValueLayout.JAVA_BYTE)), type, binary);
    } else if (binary) {
      out.int32(Math.toIntExact(bytes.byteSize())).put(bytes);
    } else {
      ByteStrings.writeHex(out, bytes);
    }
  }
}
