package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.functions.IsoIntervals;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.ValueWriter;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.ValueType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;

/// Encodes a statement's current row as a DataRow message.
public final class RowWriter implements RowEncoder {
  private final PgType[] types;
  private final boolean[] binary;

  private final ZoneId zone;
  private final boolean hasIsoIntervals;

  /// @param zone the zone in which `timestamptz` values are shown
  public RowWriter(List<Column> columns, Formats formats, ZoneId zone, boolean hasIsoIntervals) {
    this.zone = zone;
    this.hasIsoIntervals = hasIsoIntervals;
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
        if (binary[i]) {
          ValueWriter.write(out, row, i, types[i], true);
        } else if (hasIsoIntervals
            && IsoIntervals.appliesTo(types[i])
            && row.columnType(i) != ValueType.NULL) {
          String stored = Objects.requireNonNull(row.columnText(i));
          byte[] text = IsoIntervals.format(stored, types[i]).getBytes(StandardCharsets.UTF_8);
          out.int32(text.length).put(text);
        } else {
          ValueWriter.writeText(out, row, i, types[i], zone);
        }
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
