package dev.verdigris.bench.comparison;

import java.io.IOException;

/// What a client of a product does over its connection. For one thread; each call returns when the
/// node has answered, and throws if the answer is not the one that was hoped for.
public interface Session extends AutoCloseable {
  /// Writes a new row.
  void write(int group, int number) throws IOException, InterruptedException;

  /// Writes new rows with successive numbers, all or none.
  void transact(int group, int first, int rows) throws IOException, InterruptedException;

  /// Reads a row that is there.
  void read(int group, int number) throws IOException, InterruptedException;

  @Override
  void close();
}
