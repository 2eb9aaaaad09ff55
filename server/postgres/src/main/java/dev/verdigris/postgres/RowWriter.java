package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.ValueWriter;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.util.List;

/// Encodes a statement's current row as a DataRow message.
final class RowWriter implements RowEncoder {
  private final PgType[] types;
  private final boolean[] binary;

  RowWriter(List<Column> columns, Formats formats) {
    types = new PgType[columns.size()];
    binary = new boolean[columns.size()];
    for (int i = 0; i < types.length; i++) {
      types[i] = columns.get(i).type();
      binary[i] = formats.isBinary(i);
    }
  }

  @Override
  public void write(MessageWriter out, Statement row) throws IOException {
    boolean written = false;
    try {
      out.begin('D').int16(types.length);
      for (int i = 0; i < types.length; i++) {
        ValueWriter.write(out, row, i, types[i], binary[i]);
      }
      written = true;
    } finally {
      if (!written) {
        out.abandon();
      }
    }
    out.end();
  }
}
