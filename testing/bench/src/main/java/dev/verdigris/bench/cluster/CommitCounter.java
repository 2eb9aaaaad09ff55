package dev.verdigris.bench.cluster;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Detects commits to a database at the cost of reading four bytes of memory. SQLite counts commits
/// in the WAL index, which all connections share (see `iChange` in "The WAL-Index File Format").
final class CommitCounter {
  private static final int OFFSET = 8;
  private static final VarHandle INT =
      MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());

  private final ByteBuffer index;

  private CommitCounter(ByteBuffer index) {
    this.index = index;
  }

  /// Maps the counter of a database that a node has open. Call this only once, before this process
  /// opens the database: closing a file releases all of the process's locks on it, including
  /// SQLite's.
  static CommitCounter of(Path database) throws IOException {
    Path file = database.resolveSibling(database.getFileName() + "-shm");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      return new CommitCounter(
          channel.map(FileChannel.MapMode.READ_ONLY, 0, OFFSET + Integer.BYTES));
    }
  }

  /// Returns the counter, which changes with every commit.
  int read() {
    return (int) INT.getVolatile(index, OFFSET);
  }
}
