package dev.verdigris.live;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The rows of a result between the disk and a client that takes them at its own pace.
///
/// The first [#MEMORY_BYTES_MAX] stay in memory, the rest goes through a file that has no name once
/// it is open. One thread fills it, then another takes.
final class ResultStreamBuffer implements AutoCloseable {
  static final int MEMORY_BYTES_MAX = 4 * EventStream.BYTES_AT_ONCE;

  /// In the files of all results that are on their way. Beyond it a client is told to come later.
  static final long FILE_BYTES_MAX = 8L << 30;

  private final Path directory;
  private final AtomicLong bytesInFiles;
  private final ArrayDeque<byte[]> chunks = new ArrayDeque<>();
  private int chunkBytes;
  private @Nullable FileChannel file;
  private long written;
  private long read;
  private byte @Nullable [] end;
  private long lastChange;

  /// @param bytesInFiles of all of them
  ResultStreamBuffer(Path directory, AtomicLong bytesInFiles) {
    this.directory = directory;
    this.bytesInFiles = bytesInFiles;
  }

  /// There is no room for another result.
  static final class NoRoom extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoRoom() {
      super(
          "too many large results are on their way to clients: come back later",
          null,
          false,
          false);
    }
  }

  /// @throws NoRoom if too much is in files already
  void add(byte[] lines) {
    if (file == null && chunkBytes + lines.length <= MEMORY_BYTES_MAX) {
      chunks.add(lines);
      chunkBytes += lines.length;
      return;
    }
    if (bytesInFiles.get() > FILE_BYTES_MAX) {
      throw new NoRoom();
    }
    try {
      FileChannel to = file;
      if (to == null) {
        to =
            FileChannel.open(
                directory.resolve("rows-" + UUID.randomUUID()),
                Set.of(
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE));
        file = to;
      }
      var length = ByteBuffer.allocate(Integer.BYTES).putInt(lines.length).flip();
      ByteBuffer[] both = {length, ByteBuffer.wrap(lines)};
      while (both[1].hasRemaining()) {
        long more = to.write(both);
        written += more;
        bytesInFiles.addAndGet(more);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot keep a result for its client", failure);
    }
  }

  /// @param change the last one that the rows contain
  void end(byte[] lines, long change) {
    end = lines;
    lastChange = change;
  }

  long lastChange() {
    return lastChange;
  }

  /// The next lines, as they were added; null at the end.
  byte @Nullable [] next() {
    byte[] chunk = chunks.poll();
    if (chunk != null) {
      return chunk;
    }
    if (file != null && read < written) {
      return fromFile(file);
    }
    byte[] last = end;
    end = null;
    return last;
  }

  private byte[] fromFile(FileChannel from) {
    try {
      var bytes = new byte[read(from, Integer.BYTES).getInt()];
      read(from, bytes.length).get(bytes);
      return bytes;
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot read a result back", failure);
    }
  }

  private ByteBuffer read(FileChannel from, int length) throws IOException {
    ByteBuffer to = ByteBuffer.allocate(length);
    while (to.hasRemaining()) {
      if (from.read(to, read + to.position()) < 0) {
        throw new IOException("the file ends early");
      }
    }
    read += length;
    return to.flip();
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        bytesInFiles.addAndGet(-written);
        written = 0;
        file.close();
        file = null;
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot close the file of a result", failure);
    }
  }
}
