package dev.verdigris.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What a client sends for `COPY FROM` until all of it is here, so that nobody who writes has to
/// wait for the network. In memory, and what is more in a file.
final class CopyData implements AutoCloseable {
  private static final int MEMORY_BYTES = 1 << 20;

  /// What one `COPY` may send.
  static final long BYTES_MAX = 64L << 30;

  private final Path folder;
  private final ByteBuffer buffer = ByteBuffer.allocate(MEMORY_BYTES);
  private @Nullable FileChannel file;
  private long size;

  /// Takes pieces of the data.
  interface Taker {
    void take(byte[] bytes, int from, int length);
  }

  /// @param folder for the file
  CopyData(Path folder) {
    this.folder = folder;
  }

  void add(byte[] bytes, int from, int length) {
    size += length;
    if (size > BYTES_MAX) {
      throw new PgError(
          SqlStates.TOO_LARGE,
          "one COPY takes at most " + (BYTES_MAX >> 30) + " GiB: send it in parts");
    }
    int at = from;
    for (int left = length; left > 0; ) {
      if (!buffer.hasRemaining()) {
        spill();
      }
      int part = Math.min(left, buffer.remaining());
      buffer.put(bytes, at, part);
      at += part;
      left -= part;
    }
  }

  private void spill() {
    try {
      if (file == null) {
        Files.createDirectories(folder);
        Path path = Files.createTempFile(folder, "copy", "");
        file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path); // nobody else needs its name
      }
      buffer.flip();
      while (buffer.hasRemaining()) {
        file.write(buffer);
      }
      buffer.clear();
    } catch (IOException e) {
      throw new PgError("53100", "what COPY sends cannot be kept in " + folder + ": " + e);
    }
  }

  /// Gives all of it, in pieces that are good during the call.
  void read(Taker taker) {
    int inMemory = buffer.position();
    if (file != null) {
      byte[] rest = Arrays.copyOf(buffer.array(), inMemory);
      readFile(file, taker);
      taker.take(rest, 0, inMemory);
    } else {
      taker.take(buffer.array(), 0, inMemory);
    }
  }

  private void readFile(FileChannel from, Taker taker) {
    try {
      from.position(0);
      buffer.clear();
      while (from.read(buffer) >= 0) {
        taker.take(buffer.array(), 0, buffer.position());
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
        // It is gone either way.
      }
    }
  }
}
