package dev.verdigris.postgres.session;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Buffers all data of a `COPY FROM` before it is inserted, so that the database writer never waits
/// for the network. Data that exceeds the memory buffer spills to a temporary file.
final class CopyData implements AutoCloseable {
  private static final int MEMORY_BYTES = 1 << 20;

  /// The maximum size of the data of one `COPY`.
  static final long BYTES_MAX = 64L << 30;

  private final Path directory;
  private final ByteBuffer buffer = ByteBuffer.allocate(MEMORY_BYTES);
  private @Nullable FileChannel file;
  private long size;

  /// Receives the data in chunks.
  interface ChunkConsumer {
    void accept(byte[] bytes, int from, int length);
  }

  /// @param directory where the temporary file is created
  CopyData(Path directory) {
    this.directory = directory;
  }

  void add(byte[] bytes, int from, int length) {
    size += length;
    if (size > BYTES_MAX) {
      throw new PgException(
          SqlStates.TOO_LARGE,
          "COPY data exceeds the limit of "
              + (BYTES_MAX >> 30)
              + " GiB; split it into several COPY statements");
    }
    int at = from;
    for (int remaining = length; remaining > 0; ) {
      if (!buffer.hasRemaining()) {
        spill();
      }
      int chunkLength = Math.min(remaining, buffer.remaining());
      buffer.put(bytes, at, chunkLength);
      at += chunkLength;
      remaining -= chunkLength;
    }
  }

  private void spill() {
    try {
      if (file == null) {
        Files.createDirectories(directory);
        Path path = Files.createTempFile(directory, "copy", "");
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path); // the open channel keeps the file alive
      }
      buffer.flip();
      while (buffer.hasRemaining()) {
        file.write(buffer);
      }
      buffer.clear();
    } catch (IOException e) {
      throw new PgException("53100", "could not buffer COPY data in " + directory + ": " + e);
    }
  }

  /// Passes all data to `consumer`. Each chunk is valid only during the call.
  void read(ChunkConsumer consumer) {
    int inMemory = buffer.position();
    if (file != null) {
      byte[] rest = Arrays.copyOf(buffer.array(), inMemory);
      readFile(file, consumer);
      consumer.accept(rest, 0, inMemory);
    } else {
      consumer.accept(buffer.array(), 0, inMemory);
    }
  }

  private void readFile(FileChannel from, ChunkConsumer consumer) {
    try {
      from.position(0);
      buffer.clear();
      while (from.read(buffer) >= 0) {
        consumer.accept(buffer.array(), 0, buffer.position());
        buffer.clear();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    if (file != null) {
      try {
        file.close();
      } catch (IOException _) {
        // The file is already unlinked.
      }
    }
  }
}
