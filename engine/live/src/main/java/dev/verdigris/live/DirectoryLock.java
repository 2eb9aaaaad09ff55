package dev.verdigris.live;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Gives one node the exclusive use of a directory of results. A second node would send the first
/// one's rows to its subscribers. The lock is released however the process ends.
final class DirectoryLock implements AutoCloseable {
  private final FileChannel file;

  private DirectoryLock(FileChannel file) {
    this.file = file;
  }

  /// Creates the directory if necessary, and locks it.
  ///
  /// @throws IOException if it is not writable, or another node uses it
  static DirectoryLock acquire(Path directory) throws IOException {
    Files.createDirectories(directory);
    FileChannel file =
        FileChannel.open(
            directory.resolve("live.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean isLocked = false;
    try {
      isLocked = file.tryLock() != null;
    } catch (OverlappingFileLockException _) { // locked by another node in this process
    } finally {
      if (!isLocked) {
        file.close();
      }
    }
    if (!isLocked) {
      throw new IOException("another node is using this directory");
    }
    return new DirectoryLock(file);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot unlock the directory of the live queries", failure);
    }
  }
}
