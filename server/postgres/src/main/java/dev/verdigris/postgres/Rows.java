package dev.verdigris.postgres;

import dev.verdigris.postgres.wire.Outgoing;
import java.io.IOException;

/// The rows of a statement on their way to the client, which may ask for them in portions.
interface Rows extends AutoCloseable {
  /// Sends the next rows.
  ///
  /// @return how many there were: fewer than `max` at the end
  long send(Outgoing out, long max) throws IOException;

  @Override
  void close();
}
