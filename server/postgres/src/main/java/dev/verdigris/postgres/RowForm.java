package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.util.List;

/// How a row looks on the wire.
@FunctionalInterface
interface RowForm {
  /// Writes the row that a statement stands on as one message.
  void write(Outgoing out, Statement row) throws IOException;

  /// Makes the form that fits the columns of a statement.
  @FunctionalInterface
  interface Maker {
    RowForm of(List<Column> columns);
  }
}
