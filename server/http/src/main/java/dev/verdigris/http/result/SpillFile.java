package dev.verdigris.http.result;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/// A byte queue in a temporary file. The file is unlinked once it is open, so no other process can
/// open it.
///
/// Not thread-safe.
final class SpillFile implements AutoCloseable {
  private final SpillSpace space;
  private final FileChannel file;
  private long written;
  private long read;

  SpillFile(SpillSpace space) {
    this.space = space;
    Path path = space.directory().resolve("result-" + UUID.randomUUID());
    try {
      file =
          FileChannel.open(
              path,
              Set.of(
                  StandardOpenOption.CREATE_NEW,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  StandardOpenOption.DELETE_ON_CLOSE),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot create a spill file", failure);
    }
  }

  boolean isEmpty() {
    return read == written;
  }

  /// Appends bytes to the queue.
  ///
  /// @return false if a spill limit would be exceeded, in which case nothing is appended
  boolean add(byte[] bytes) {
    if (!space.tryReserve(bytes.length, written)) {
      return false;
    }
    ByteBuffer source = ByteBuffer.wrap(bytes);
    try {
      while (source.hasRemaining()) {
        file.write(source, written + source.position());
      }
    } catch (IOException failure) {
      space.release(bytes.length);
      throw new UncheckedIOException("cannot write to a spill file", failure);
    }
    written += bytes.length;
    return true;
  }

  /// Removes up to `bytesMax` bytes from the front of the queue, which must not be empty. Releases
  /// the disk space when the queue becomes empty.
  byte[] take(int bytesMax) {
    var bytes = new byte[(int) Math.min(bytesMax, written - read)];
    ByteBuffer destination = ByteBuffer.wrap(bytes);
    try {
      while (destination.hasRemaining()) {
        if (file.read(destination, read + destination.position()) < 0) {
          throw new IOException("unexpected end of file");
        }
      }
      read += bytes.length;
      if (isEmpty()) {
        file.truncate(0);
        releaseSpace();
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot read from a spill file", failure);
    }
    return bytes;
  }

  private void releaseSpace() {
    space.release(written);
    written = 0;
    read = 0;
  }

  @Override
  public void close() {
    releaseSpace();
    try {
      file.close();
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot close a spill file", failure);
    }
  }
}
