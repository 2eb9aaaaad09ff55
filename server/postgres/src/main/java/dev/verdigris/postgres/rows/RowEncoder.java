package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.util.List;

/// Encodes result rows as protocol messages.
@FunctionalInterface
public interface RowEncoder {
  /// Writes the statement's current row as one message.
  void write(MessageWriter out, Statement row) throws IOException;

  /// Creates the encoder for a statement's result columns.
  @FunctionalInterface
  interface Factory {
    RowEncoder of(List<Column> columns);
  }
}
