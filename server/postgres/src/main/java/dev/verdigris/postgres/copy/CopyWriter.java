package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.ValueWriter;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.util.List;

/// Writes the rows of `COPY TO`, one CopyData message per row, as PostgreSQL does.
public final class CopyWriter {
  private static final char COPY_DATA = 'd';

  private final CopyOptions options;
  private final List<CopyColumn> columns;
  private final LineWriter lines;
  private boolean needsSignature;

  /// @throws CopyException if `options` list a column that is not being copied
  public CopyWriter(CopyOptions options, List<CopyColumn> columns) {
    this.options = options;
    this.columns = List.copyOf(columns);
    lines = new LineWriter(options, this.columns);
    needsSignature = isBinary();
  }

  /// Writes the header line, if the options request one.
  public void begin(MessageWriter out) throws IOException {
    if (options.header() != CopyOptions.Header.NONE) {
      out.begin(COPY_DATA);
      lines.header(out);
      out.end();
    }
  }

  /// Writes the current row of `row`.
  ///
  /// @throws dev.verdigris.postgres.types.InvalidValueException if a value cannot be encoded; no
  ///     part of the row is sent, and no further row may be written
  public void row(MessageWriter out, Statement row) throws IOException {
    boolean written = false;
    try {
      beginRow(out);
      if (isBinary()) {
        out.int16(columns.size());
        for (int i = 0; i < columns.size(); i++) {
          ValueWriter.write(out, row, i, columns.get(i).type(), true);
        }
      } else {
        lines.row(out, row);
      }
      written = true;
    } finally {
      if (!written) {
        out.abandon();
      }
    }
    needsSignature = false;
    out.end();
  }

  /// Writes the trailer of the binary format.
  public void end(MessageWriter out) throws IOException {
    if (isBinary()) {
      beginRow(out);
      out.int16(BinaryReader.TRAILER).end();
    }
  }

  /// The signature shares a message with the first row or the trailer, because drivers expect it
  /// there.
  private void beginRow(MessageWriter out) {
    out.begin(COPY_DATA);
    if (needsSignature) {
      out.put(BinaryReader.SIGNATURE).int32(0).int32(0);
    }
  }

  private boolean isBinary() {
    return options.format() == CopyOptions.Format.BINARY;
  }
}
