package dev.verdigris.bench.cluster;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Tells whether something was committed to a database since the last look, for the price of
/// reading four bytes of memory: SQLite counts commits in the index of the write-ahead log, which
/// all who use a database share ("The WAL-Index File Format", `iChange`).
final class CommitCounter {
  private static final int OFFSET = 8;
  private static final VarHandle INT =
      MethodHandles.byteBufferViewVarHandle(int[].class, ByteOrder.nativeOrder());

  private final ByteBuffer index;

  private CommitCounter(ByteBuffer index) {
    this.index = index;
  }

  /// Of a database that a node has open. To be made before this process opens it too, and once:
  /// closing a file gives up all locks that the process holds on it, SQLite's as well.
  static CommitCounter of(Path database) throws IOException {
    Path file = database.resolveSibling(database.getFileName() + "-shm");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      return new CommitCounter(
          channel.map(FileChannel.MapMode.READ_ONLY, 0, OFFSET + Integer.BYTES));
    }
  }

  /// Differs from an earlier answer if there was a commit between the two.
  int read() {
    return (int) INT.getVolatile(index, OFFSET);
  }
}
