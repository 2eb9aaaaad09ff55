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

/// Buffers the rows of a stored result for a client that reads them at its own pace.
///
/// The first [#MEMORY_BYTES_MAX] bytes stay in memory. The rest spills to a file that is unlinked
/// once it is open. One thread fills the buffer, and then another reads it.
final class ResultStreamBuffer implements AutoCloseable {
  static final int MEMORY_BYTES_MAX = 4 * EventStream.BATCH_BYTES;

  /// The limit for the spill files of all results being sent. Above it, clients are asked to retry
  /// later.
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

  /// @param bytesInFiles the total size of all spill files
  ResultStreamBuffer(Path directory, AtomicLong bytesInFiles) {
    this.directory = directory;
    this.bytesInFiles = bytesInFiles;
  }

  /// Thrown when the spill files have reached their limit.
  static final class SpillLimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    SpillLimitException() {
      super("too many large results are being sent to clients: retry later", null, false, false);
    }
  }

  /// @throws SpillLimitException if the spill files have reached their limit
  void add(byte[] lines) {
    if (file == null && chunkBytes + lines.length <= MEMORY_BYTES_MAX) {
      chunks.add(lines);
      chunkBytes += lines.length;
      return;
    }
    if (bytesInFiles.get() > FILE_BYTES_MAX) {
      throw new SpillLimitException();
    }
    try {
      FileChannel target = file;
      if (target == null) {
        target =
            FileChannel.open(
                directory.resolve("rows-" + UUID.randomUUID()),
                Set.of(
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE));
        file = target;
      }
      var length = ByteBuffer.allocate(Integer.BYTES).putInt(lines.length).flip();
      ByteBuffer[] buffers = {length, ByteBuffer.wrap(lines)};
      while (buffers[1].hasRemaining()) {
        long count = target.write(buffers);
        written += count;
        bytesInFiles.addAndGet(count);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot write to a spill file", failure);
    }
  }

  /// @param change the ID of the last change that the rows include
  void end(byte[] lines, long change) {
    end = lines;
    lastChange = change;
  }

  long lastChange() {
    return lastChange;
  }

  /// Returns the next lines, in the batches in which they were added, or null at the end.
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

  private byte[] fromFile(FileChannel source) {
    try {
      var bytes = new byte[read(source, Integer.BYTES).getInt()];
      read(source, bytes.length).get(bytes);
      return bytes;
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot read from a spill file", failure);
    }
  }

  private ByteBuffer read(FileChannel source, int length) throws IOException {
    ByteBuffer target = ByteBuffer.allocate(length);
    while (target.hasRemaining()) {
      if (source.read(target, read + target.position()) < 0) {
        throw new IOException("unexpected end of file");
      }
    }
    read += length;
    return target.flip();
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
      throw new UncheckedIOException("cannot close a spill file", failure);
    }
  }
}
