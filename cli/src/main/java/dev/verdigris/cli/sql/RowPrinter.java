package dev.verdigris.cli.sql;

import dev.verdigris.client.Returned;
import dev.verdigris.client.RowSink;

/// Writes the result of one query.
public interface RowPrinter extends RowSink {
  /// To be called behind the last row.
  void end();

  /// Writes the whole of what a statement gives back.
  default void print(Returned returned) {
    columns(returned.columns());
    returned.rows().forEach(this::row);
    end();
  }
}
