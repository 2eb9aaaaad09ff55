package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.ValueWriter;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.util.List;

/// Writes the rows of `COPY TO`, each in a message of its own, as PostgreSQL does.
public final class CopyWriter {
  private static final char COPY_DATA = 'd';

  private final CopyOptions options;
  private final List<CopyColumn> columns;
  private final LineWriter lines;
  private boolean needsSignature;

  /// @throws CopyFailure if `options` name columns that are not copied
  public CopyWriter(CopyOptions options, List<CopyColumn> columns) {
    this.options = options;
    this.columns = List.copyOf(columns);
    lines = new LineWriter(options, this.columns);
    needsSignature = isBinary();
  }

  /// Writes what comes before the rows.
  public void begin(Outgoing out) throws IOException {
    if (options.header() != CopyOptions.Header.NONE) {
      out.begin(COPY_DATA);
      lines.header(out);
      out.end();
    }
  }

  /// Writes the row that `row` stands on.
  ///
  /// @throws dev.verdigris.postgres.types.BadValue if a value cannot be sent; then nothing of the
  ///         row is, and there must be no other
  public void row(Outgoing out, Statement row) throws IOException {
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

  /// Writes what comes after the rows.
  public void end(Outgoing out) throws IOException {
    if (isBinary()) {
      beginRow(out);
      out.int16(BinaryReader.TRAILER).end();
    }
  }

  /// The signature is in one message with what comes first; drivers cut it off there.
  private void beginRow(Outgoing out) {
    out.begin(COPY_DATA);
    if (needsSignature) {
      out.put(BinaryReader.SIGNATURE).int32(0).int32(0);
    }
  }

  private boolean isBinary() {
    return options.format() == CopyOptions.Format.BINARY;
  }
}
