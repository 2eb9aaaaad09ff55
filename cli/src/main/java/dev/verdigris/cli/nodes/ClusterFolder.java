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

/// Where a cluster keeps all that it has, in a folder for each node.
///
/// @param lock kept as long as the cluster runs; null if the folder is temporary, which nobody else
///     knows
public record ClusterFolder(Path path, @Nullable FileChannel lock) {
  private static final String LOCK = ".lock";
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  /// One that goes with the cluster.
  static ClusterFolder temporary() throws IOException {
    // It has mode 0700 from the moment it exists.
    return new ClusterFolder(Files.createTempDirectory("verdigris-"), null);
  }

  /// One that stays, and in which a cluster finds what it had. It is made if it is not there.
  ///
  /// @throws IOException also if another cluster runs in it
  public static ClusterFolder lasting(Path folder) throws IOException {
    Path path = folder.toAbsolutePath().normalize();
    if (!Files.isDirectory(path)) {
      Files.createDirectories(path, OWNER_ONLY);
    }
    FileChannel lock =
        FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!isLocked(lock)) {
      lock.close();
      throw new IOException(
          "another cluster runs in " + path + ": end it first, or choose" + " another folder");
    }
    return new ClusterFolder(path, lock);
  }

  private static boolean isLocked(FileChannel file) throws IOException {
    try {
      return file.tryLock() != null;
    } catch (OverlappingFileLockException _) {
      return false; // It is this process that has it.
    }
  }

  boolean isTemporary() {
    return lock == null;
  }

  /// Makes a folder in it, which may be there.
  Path inner(String name) throws IOException {
    Path inner = path.resolve(name);
    return Files.isDirectory(inner) ? inner : Files.createDirectory(inner, OWNER_ONLY);
  }

  /// To be called when no node runs any more.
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
