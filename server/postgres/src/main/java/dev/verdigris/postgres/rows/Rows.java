package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.wire.MessageWriter;
import java.io.IOException;

/// The result rows of a statement, which the client may fetch in batches.
public interface Rows extends AutoCloseable {
  /// Sends up to `max` rows.
  ///
  /// @return the number of rows sent; fewer than `max` means that the result is exhausted
  long send(MessageWriter out, long max) throws IOException;

  /// Returns the size of the rows that are buffered on the heap.
  default long bufferedBytes() {
    return 0;
  }

  @Override
  void close();
}
