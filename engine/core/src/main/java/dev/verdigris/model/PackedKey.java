package dev.verdigris.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// A primary key encoded in cr-sqlite's format. It identifies a row on every node, so all nodes
/// must produce the same bytes.
///
/// The first byte is the number of values. Each value starts with a tag whose low three bits are
/// the type and whose high five bits are the width of the big-endian unsigned number that follows.
/// That number is the INTEGER itself, or the length of a TEXT or BLOB. Numbers use as few bytes as
/// possible: none for zero, and always eight for a negative INTEGER. A REAL is its tag followed by
/// eight bytes.
///
/// @param bytes owned by this record; must not be modified
public record PackedKey(byte[] bytes) implements Comparable<PackedKey> {
  public static final int VALUES_MAX = 255;

  private static final int INTEGER = 1;
  private static final int REAL = 2;
  private static final int TEXT = 3;
  private static final int BLOB = 4;
  private static final int NULL = 5;

  /// @throws IllegalArgumentException if there are more than [#VALUES_MAX] values
  public static PackedKey pack(List<SqlValue> values) {
    if (values.size() > VALUES_MAX) {
      throw new IllegalArgumentException(
          "a primary key can have at most " + VALUES_MAX + " columns, got " + values.size());
    }
    int size = 1;
    for (SqlValue value : values) {
      size += packedSize(value);
    }
    var out = new byte[size];
    out[0] = (byte) values.size();
    int at = 1;
    for (SqlValue value : values) {
      at = pack(value, out, at);
    }
    return new PackedKey(out);
  }

  private static int packedSize(SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> 1;
      case SqlValue.Int(var number) -> 1 + byteCount(number);
      case SqlValue.Real _ -> 1 + Double.BYTES;
      case SqlValue.Text(var utf8) -> 1 + byteCount(utf8.length) + utf8.length;
      case SqlValue.Blob(var bytes) -> 1 + byteCount(bytes.length) + bytes.length;
    };
  }

  private static int byteCount(long number) {
    return (Long.SIZE - Long.numberOfLeadingZeros(number) + 7) / 8;
  }

  private static int pack(SqlValue value, byte[] out, int at) {
    return switch (value) {
      case SqlValue.Null _ -> {
        out[at] = NULL;
        yield at + 1;
      }
      case SqlValue.Int(var number) -> packNumber(INTEGER, number, out, at);
      case SqlValue.Real(var real) -> {
        out[at] = REAL;
        yield putBigEndian(Double.doubleToRawLongBits(real), Double.BYTES, out, at + 1);
      }
      case SqlValue.Text(var utf8) -> packBytes(TEXT, utf8, out, at);
      case SqlValue.Blob(var bytes) -> packBytes(BLOB, bytes, out, at);
    };
  }

  private static int packNumber(int type, long number, byte[] out, int at) {
    int count = byteCount(number);
    out[at] = (byte) (count << 3 | type);
    return putBigEndian(number, count, out, at + 1);
  }

  private static int packBytes(int type, byte[] bytes, byte[] out, int at) {
    int start = packNumber(type, bytes.length, out, at);
    System.arraycopy(bytes, 0, out, start, bytes.length);
    return start + bytes.length;
  }

  private static int putBigEndian(long number, int count, byte[] out, int at) {
    for (int i = 0; i < count; i++) {
      out[at + i] = (byte) (number >>> 8 * (count - 1 - i));
    }
    return at + count;
  }

  /// Receives the values of a key, indexed from 0.
  public interface Visitor {
    void isNull(int index);

    void integer(int index, long number);

    void real(int index, double number);

    /// @param bytes the key's backing array, which contains the UTF-8 text
    void text(int index, byte[] bytes, int from, int length);

    void blob(int index, byte[] bytes, int from, int length);
  }

  /// Returns the number of values that the key declares, or 0 for an empty (malformed) key.
  public int valueCount() {
    return bytes.length == 0 ? 0 : bytes[0] & 0xff;
  }

  /// Passes the key's values to the visitor in PRIMARY KEY order, without copying them.
  ///
  /// Bytes after the last value are ignored, as in cr-sqlite.
  ///
  /// @throws MalformedMessageException if the bytes are not a packed key; earlier values have
  ///     already been visited
  public void visit(Visitor visitor) throws MalformedMessageException {
    visit(bytes, 0, bytes.length, visitor);
  }

  /// Visits a key that occupies a range of a larger array.
  public static void visit(byte[] bytes, int from, int to, Visitor visitor)
      throws MalformedMessageException {
    if (from == to) {
      throw new MalformedMessageException("empty key");
    }
    int values = bytes[from] & 0xff;
    int at = from + 1;
    for (int i = 0; i < values; i++) {
      requireBytes(at, 1, to);
      int type = bytes[at] & 0x7;
      int numberBytes = (bytes[at] & 0xff) >>> 3;
      at++;
      if (numberBytes > Long.BYTES) {
        throw new MalformedMessageException("number width in key", numberBytes);
      }
      switch (type) {
        case NULL -> visitor.isNull(i);
        case REAL -> {
          visitor.real(i, Double.longBitsToDouble(number(bytes, at, Double.BYTES, to)));
          at += Double.BYTES;
        }
        case INTEGER -> {
          visitor.integer(i, number(bytes, at, numberBytes, to));
          at += numberBytes;
        }
        case TEXT, BLOB -> {
          long length = number(bytes, at, numberBytes, to);
          at += numberBytes;
          requireBytes(at, length, to);
          if (type == TEXT) {
            visitor.text(i, bytes, at, (int) length);
          } else {
            visitor.blob(i, bytes, at, (int) length);
          }
          at += (int) length;
        }
        default -> throw new MalformedMessageException("value type in key", type);
      }
    }
  }

  /// Returns the key's values in PRIMARY KEY order.
  ///
  /// @throws MalformedMessageException if the bytes are not a packed key
  public List<SqlValue> unpack() throws MalformedMessageException {
    var values = new ArrayList<SqlValue>(valueCount());
    visit(
        new Visitor() {
          @Override
          public void isNull(int index) {
            values.add(SqlValue.NULL);
          }

          @Override
          public void integer(int index, long number) {
            values.add(SqlValue.of(number));
          }

          @Override
          public void real(int index, double number) {
            values.add(SqlValue.of(number));
          }

          @Override
          public void text(int index, byte[] in, int from, int length) {
            values.add(new SqlValue.Text(Arrays.copyOfRange(in, from, from + length)));
          }

          @Override
          public void blob(int index, byte[] in, int from, int length) {
            values.add(new SqlValue.Blob(Arrays.copyOfRange(in, from, from + length)));
          }
        });
    return values;
  }

  /// Checks that [#unpack] would succeed, without allocating the values.
  ///
  /// @throws MalformedMessageException if the bytes are not a packed key
  public void requireWellFormed() throws MalformedMessageException {
    visit(NO_OP_VISITOR);
  }

  private static final Visitor NO_OP_VISITOR =
      new Visitor() {
        @Override
        public void isNull(int index) {}

        @Override
        public void integer(int index, long number) {}

        @Override
        public void real(int index, double number) {}

        @Override
        public void text(int index, byte[] bytes, int from, int length) {}

        @Override
        public void blob(int index, byte[] bytes, int from, int length) {}
      };

  private static long number(byte[] bytes, int at, int count, int end)
      throws MalformedMessageException {
    requireBytes(at, count, end);
    long number = 0;
    for (int i = at; i < at + count; i++) {
      number = number << 8 | bytes[i] & 0xff;
    }
    return number;
  }

  private static void requireBytes(int at, long count, int end) throws MalformedMessageException {
    if (count < 0 || count > end - at) {
      throw new MalformedMessageException("key is truncated at byte " + end);
    }
  }

  @Override
  public int compareTo(PackedKey other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PackedKey(var otherBytes) && Arrays.equals(bytes, otherBytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(bytes);
  }
}
