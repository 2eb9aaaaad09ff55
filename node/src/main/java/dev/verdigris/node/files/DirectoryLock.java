package dev.verdigris.node.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps two nodes from using a configured directory at the same time. The lock is held on an empty
/// file in it, and is released however the process ends.
public final class DirectoryLock {
  private DirectoryLock() {}

  /// Creates the directory if necessary, and locks it. A directory that is read-only or does not
  /// support locks is used without one, so any error comes from the operation that it affects.
  ///
  /// @param name the name of the lock file
  /// @param key the configuration key that specifies the directory
  /// @return releases the lock when it is closed
  /// @throws IOException if another node holds the lock
  public static Closeable acquire(Path directory, String name, String key) throws IOException {
    FileChannel file;
    try {
      Files.createDirectories(directory);
      file =
          FileChannel.open(
              directory.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException _) {
      return () -> {};
    }
    if (isLockedByOther(file)) {
      file.close();
      throw new IOException(
          "another node is using " + directory + "; set a different " + key + " for each node");
    }
    return file;
  }

  private static boolean isLockedByOther(FileChannel file) {
    try {
      return file.tryLock() == null;
    } catch (OverlappingFileLockException _) {
      return true; // by another node in this process
    } catch (IOException _) {
      return false;
    }
  }
}
