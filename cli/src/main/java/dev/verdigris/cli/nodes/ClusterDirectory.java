package dev.verdigris.cli.nodes;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/// The state directory of a local cluster, with a subdirectory for each node.
///
/// @param lock the lock held while the cluster runs; null for a temporary directory, which no other
///     process uses
public record ClusterDirectory(Path path, @Nullable FileChannel lock) {
  private static final String LOCK = ".lock";
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  /// Creates a directory that is deleted when the cluster closes.
  static ClusterDirectory temporary() throws IOException {
    // It is created with mode 0700.
    return new ClusterDirectory(Files.createTempDirectory("verdigris-"), null);
  }

  /// Opens a directory that keeps the cluster's state between runs, and creates it if necessary.
  ///
  /// @throws IOException if the directory cannot be opened or another cluster is using it
  public static ClusterDirectory persistent(Path directory) throws IOException {
    Path path = directory.toAbsolutePath().normalize();
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path, OWNER_ONLY);
    }
    FileChannel lock =
        FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!tryLock(lock)) {
      lock.close();
      throw new IOException(
          "another cluster is running in "
              + path
              + "; stop it first, or choose a different directory");
    }
    return new ClusterDirectory(path, lock);
  }

  private static boolean tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false; // This process already holds the lock.
    }
  }

  boolean isTemporary() {
    return lock == null;
  }

  /// Creates a subdirectory unless it exists.
  Path subdirectory(String name) throws IOException {
    Path subdirectory = path.resolve(name);
    return Files.isDirectory(subdirectory)
        ? subdirectory
        : Files.createDirectory(subdirectory, OWNER_ONLY);
  }

  /// Releases the lock or deletes the temporary directory. Call this after all nodes have stopped.
  void release() throws IOException {
    if (lock != null) {
      lock.close();
    } else {
      delete(path);
    }
  }

  private static void delete(Path tree) throws IOException {
    Files.walkFileTree(
        tree,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
              throws IOException {
            Files.deleteIfExists(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
