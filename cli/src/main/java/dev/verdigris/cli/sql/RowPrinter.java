package dev.verdigris.cli.sql;

import dev.verdigris.client.Returned;
import dev.verdigris.client.RowSink;

/// Prints the result of one query.
public interface RowPrinter extends RowSink {
  /// Finishes the output. Call this after the last row.
  void end();

  /// Prints all rows that a statement returned.
  default void print(Returned returned) {
    columns(returned.columns());
    returned.rows().forEach(this::row);
    end();
  }
}
