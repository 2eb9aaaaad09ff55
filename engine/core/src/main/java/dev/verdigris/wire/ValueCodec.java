package dev.verdigris.wire;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.SqlValue;

/// Encodes and decodes SQL values. Each starts with a varint whose low three bits select the form.
/// The remaining bits are either a small INTEGER or the length of the bytes that follow.
final class ValueCodec {
  private static final int NULL = 0;
  private static final int INTEGER = 1;

  /// The remaining bits contain -1 - n.
  private static final int NEGATIVE_INTEGER = 2;

  /// Eight big-endian bytes follow. Used for integers that the two inline forms cannot represent.
  private static final int WIDE_INTEGER = 3;

  private static final int REAL = 4;
  private static final int TEXT = 5;
  private static final int BLOB = 6;

  private static final int FORM_BITS = 3;
  private static final int FORM_MASK = (1 << FORM_BITS) - 1;

  /// The largest inline integer: 64 bits minus the form bits and the sign bit.
  private static final long SMALL_MAX = (1L << 60) - 1;

  private ValueCodec() {}

  static void write(WireWriter out, SqlValue value) {
    switch (value) {
      case SqlValue.Null _ -> out.varint(NULL);
      case SqlValue.Int(var number) -> writeInteger(out, number);
      case SqlValue.Real(var real) -> {
        if (Double.isNaN(real)) {
          throw new IllegalArgumentException("a REAL value must not be NaN");
        }
        out.varint(REAL);
        out.fixed64(Double.doubleToRawLongBits(real));
      }
      case SqlValue.Text(var utf8) -> writeBytes(out, TEXT, utf8);
      case SqlValue.Blob(var bytes) -> writeBytes(out, BLOB, bytes);
    }
  }

  private static void writeInteger(WireWriter out, long number) {
    long magnitude = number < 0 ? ~number : number;
    if (magnitude > SMALL_MAX) {
      out.varint(WIDE_INTEGER);
      out.fixed64(number);
    } else {
      out.varint(magnitude << FORM_BITS | (number < 0 ? NEGATIVE_INTEGER : INTEGER));
    }
  }

  private static void writeBytes(WireWriter out, int form, byte[] bytes) {
    if (bytes.length > WireFormat.VALUE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "value exceeds the limit of " + WireFormat.VALUE_BYTES_MAX + " bytes: " + bytes.length);
    }
    out.varint((long) bytes.length << FORM_BITS | form);
    out.raw(bytes);
  }

  /// Returns the number of bytes that [#write] writes.
  static int sizeOf(SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> 1;
      case SqlValue.Int(var number) -> {
        long magnitude = number < 0 ? ~number : number;
        yield magnitude > SMALL_MAX ? 1 + Long.BYTES : WireWriter.sizeOf(magnitude << FORM_BITS);
      }
      case SqlValue.Real _ -> 1 + Double.BYTES;
      case SqlValue.Text(var utf8) -> sizeOfBytes(utf8);
      case SqlValue.Blob(var bytes) -> sizeOfBytes(bytes);
    };
  }

  private static int sizeOfBytes(byte[] bytes) {
    return WireWriter.sizeOf((long) bytes.length << FORM_BITS) + bytes.length;
  }

  static SqlValue read(WireReader in) throws MalformedMessageException {
    long head = in.varint("value");
    long rest = head >>> FORM_BITS;
    return switch ((int) head & FORM_MASK) {
      case INTEGER -> SqlValue.of(checkInlineInteger(rest));
      case NEGATIVE_INTEGER -> SqlValue.of(~checkInlineInteger(rest));
      case TEXT -> new SqlValue.Text(bytes(in, rest));
      case BLOB -> new SqlValue.Blob(bytes(in, rest));
      default -> readFixedForm(in, head);
    };
  }

  /// Reads the forms whose remaining header bits must be zero.
  private static SqlValue readFixedForm(WireReader in, long head) throws MalformedMessageException {
    if (head == NULL) {
      return SqlValue.NULL;
    }
    if (head == REAL) {
      double real = Double.longBitsToDouble(in.fixed64("REAL"));
      if (Double.isNaN(real)) {
        throw new MalformedMessageException("a REAL value must not be NaN");
      }
      return SqlValue.of(real);
    }
    if (head == WIDE_INTEGER) {
      long number = in.fixed64("INTEGER");
      if ((number < 0 ? ~number : number) <= SMALL_MAX) {
        throw new MalformedMessageException("eight-byte encoding of a small INTEGER", number);
      }
      return SqlValue.of(number);
    }
    throw new MalformedMessageException("value form", head);
  }

  private static long checkInlineInteger(long rest) throws MalformedMessageException {
    if (rest > SMALL_MAX) {
      throw new MalformedMessageException("inline INTEGER", rest);
    }
    return rest;
  }

  private static byte[] bytes(WireReader in, long length) throws MalformedMessageException {
    if (length > WireFormat.VALUE_BYTES_MAX) {
      throw new MalformedMessageException("value size", length);
    }
    return in.raw((int) length, "value");
  }
}
