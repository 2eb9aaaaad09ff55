package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.Value;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Takes the data of `COPY FROM` in pieces that are cut anywhere, and gives its rows.
public final class CopyReader {
  private static final int KEPT_BYTES = 64 * 1024;

  private final RecordReader records;
  private byte[] bytes = new byte[KEPT_BYTES];
  private int from;
  private int end;

  /// @param table for messages
  /// @param rowBytesMax what a row may have with all its values; one that has more is refused
  ///                    before it is here as a whole
  /// @param rows gets each row as soon as it is complete
  /// @throws CopyFailure if `options` name columns that are not copied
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

  /// Takes the next piece; what is not a whole row of it is copied.
  ///
  /// @throws CopyFailure if it is malformed; then no more may come
  public void take(byte[] piece, int pieceFrom, int length) {
    if (from > 0) {
      System.arraycopy(bytes, from, bytes, 0, end - from);
      end -= from;
      from = 0;
    }
    int needed = Math.addExact(end, length);
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * end));
    }
    System.arraycopy(piece, pieceFrom, bytes, end, length);
    end += length;
    read(false);
  }

  /// Says that all is here.
  ///
  /// @throws CopyFailure as [#take], or if the last row is not complete
  public void end() {
    read(true);
  }

  /// Where the row is that was given last, for failures of those who store it.
  public String where() {
    return records.where();
  }

  private void read(boolean isLast) {
    int read;
    do {
      read = records.read(bytes, from, end, isLast);
      from += read;
    } while (read > 0);
    if (from == end && bytes.length > 2 * KEPT_BYTES) {
      bytes = new byte[KEPT_BYTES];
    }
  }
}
