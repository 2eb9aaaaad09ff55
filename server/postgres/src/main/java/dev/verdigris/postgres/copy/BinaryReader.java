package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.types.ValueReader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Reads the binary `COPY` format: a signature, then for each row a field count and the
/// length-prefixed values.
final class BinaryReader implements RecordReader {
  /// The signature also reveals whether line endings were converted in transit.
  static final byte[] SIGNATURE = {'P', 'G', 'C', 'O', 'P', 'Y', '\n', (byte) 0xff, '\r', '\n', 0};

  /// The field count that marks the end of the data.
  static final int TRAILER = -1;

  /// The size of the signature, the flags and the length of the header extension.
  private static final int HEADER_BYTES = 19;

  /// The flags that indicate an incompatible format.
  private static final int CRITICAL_FLAGS = 0xffff_0000;

  private final String table;
  private final List<CopyColumn> columns;
  private final int rowBytesMax;
  private final Consumer<List<Value>> rows;
  private long row;
  private boolean hasHeader;
  private boolean ended;

  BinaryReader(
      String table, List<CopyColumn> columns, int rowBytesMax, Consumer<List<Value>> rows) {
    this.table = table;
    this.columns = List.copyOf(columns);
    this.rowBytesMax = rowBytesMax;
    this.rows = rows;
  }

  @Override
  public int read(byte[] bytes, int from, int end, boolean isLast) {
    if (from == end && (hasHeader || !isLast)) {
      return 0;
    }
    if (ended) {
      throw malformed("received copy data after EOF marker");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, from, end - from);
    boolean wasRead = hasHeader ? row(in) : header(in);
    if (!wasRead && isLast) {
      throw malformed(
          hasHeader ? "unexpected EOF in COPY data" : "COPY file signature not recognized");
    }
    return wasRead ? in.position() - from : 0;
  }

  @Override
  public String where() {
    return "COPY " + table + ", line " + row;
  }

  private boolean header(ByteBuffer in) {
    ByteBuffer start = in.slice(in.position(), Math.min(in.remaining(), SIGNATURE.length));
    if (!start.equals(ByteBuffer.wrap(SIGNATURE, 0, start.remaining()))) {
      throw malformed("COPY file signature not recognized");
    }
    if (in.remaining() < HEADER_BYTES) {
      return false;
    }
    in.position(in.position() + SIGNATURE.length);
    int flags = in.getInt();
    int extension = in.getInt();
    if ((flags & CRITICAL_FLAGS) != 0 || extension < 0 || extension > rowBytesMax) {
      throw malformed("invalid COPY file header");
    }
    if (in.remaining() < extension) {
      return false;
    }
    in.position(in.position() + extension);
    hasHeader = true;
    return true;
  }

  private boolean row(ByteBuffer in) {
    if (in.remaining() < Short.BYTES) {
      return false;
    }
    int count = in.getShort();
    if (count == TRAILER) {
      ended = true;
      return true;
    }
    if (count != columns.size()) {
      row++;
      throw malformed("row field count is " + count + ", expected " + columns.size());
    }
    int start = in.position();
    if (!isComplete(in)) {
      return false;
    }
    in.position(start);
    row++;
    var values = new Value[count];
    for (int i = 0; i < count; i++) {
      int length = in.getInt();
      values[i] = value(i, in, length);
      in.position(in.position() + Math.max(0, length));
    }
    rows.accept(Arrays.asList(values));
    return true;
  }

  /// Checks only the lengths, so that an oversized row is rejected before all of it has arrived.
  private boolean isComplete(ByteBuffer in) {
    long rowBytes = 0;
    for (int i = 0; i < columns.size(); i++) {
      if (in.remaining() < Integer.BYTES) {
        return false;
      }
      int length = in.getInt();
      rowBytes += Math.max(0, length);
      if (length < -1 || rowBytes > rowBytesMax) {
        row++;
        throw length < -1
            ? malformed("invalid field size")
            : LineReader.tooLong(rowBytesMax).withContext(where());
      }
      if (in.remaining() < length) {
        return false;
      }
      in.position(in.position() + Math.max(0, length));
    }
    return true;
  }

  private Value value(int column, ByteBuffer in, int length) {
    CopyColumn target = columns.get(column);
    try {
      return ValueReader.read(
          target.type(), in.array(), in.arrayOffset() + in.position(), length, true);
    } catch (InvalidValueException bad) {
      throw new CopyException(bad.sqlState(), bad.message(), where() + ", column " + target.name());
    }
  }

  private CopyException malformed(String message) {
    return new CopyException(CopyException.BAD_FORMAT, message, where());
  }
}
