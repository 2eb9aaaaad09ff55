package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.Value;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Parses `COPY FROM` data into rows. The data may arrive in chunks that are split at any byte.
public final class CopyReader {
  private static final int RETAINED_BYTES = 64 * 1024;

  private final RecordReader records;
  private byte[] bytes = new byte[RETAINED_BYTES];
  private int from;
  private int end;

  /// @param table the table name, for error messages
  /// @param rowBytesMax the maximum total size of a row's values; a larger row is rejected before
  ///     all of it has arrived
  /// @param rows receives each row as soon as it is complete
  /// @throws CopyException if `options` list a column that is not being copied
  public CopyReader(
      CopyOptions options,
      String table,
      List<CopyColumn> columns,
      int rowBytesMax,
      Consumer<List<Value>> rows) {
    records =
        options.format() == CopyOptions.Format.BINARY
            ? new BinaryReader(table, columns, rowBytesMax, rows)
            : new LineReader(options, table, columns, rowBytesMax, rows);
  }

  /// Parses the next chunk. An incomplete last row is copied and kept for the next call.
  ///
  /// @throws CopyException if the data is malformed; the reader must not be used afterwards
  public void feed(byte[] chunk, int chunkOffset, int length) {
    if (from > 0) {
      System.arraycopy(bytes, from, bytes, 0, end - from);
      end -= from;
      from = 0;
    }
    int needed = Math.addExact(end, length);
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * end));
    }
    System.arraycopy(chunk, chunkOffset, bytes, end, length);
    end += length;
    read(false);
  }

  /// Signals the end of the data.
  ///
  /// @throws CopyException if the data is malformed or the last row is incomplete
  public void end() {
    read(true);
  }

  /// Returns the position of the most recent row, for errors that occur when it is stored.
  public String where() {
    return records.where();
  }

  private void read(boolean isLast) {
    int read;
    do {
      read = records.read(bytes, from, end, isLast);
      from += read;
    } while (read > 0);
    if (from == end && bytes.length > 2 * RETAINED_BYTES) {
      bytes = new byte[RETAINED_BYTES];
    }
  }
}
