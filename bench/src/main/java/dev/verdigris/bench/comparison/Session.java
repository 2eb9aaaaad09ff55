package dev.verdigris.bench.comparison;

import java.io.IOException;

/// One client's connection to a product. Not thread-safe. Each call blocks until the node responds
/// and throws if the response is unexpected.
public interface Session extends AutoCloseable {
  /// Writes a new row.
  void write(int group, int number) throws IOException, InterruptedException;

  /// Atomically writes new rows with consecutive numbers.
  void transact(int group, int first, int rows) throws IOException, InterruptedException;

  /// Reads an existing row.
  void read(int group, int number) throws IOException, InterruptedException;

  @Override
  void close();
}
