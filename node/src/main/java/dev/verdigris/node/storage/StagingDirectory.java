package dev.verdigris.node.storage;

import dev.verdigris.io.AtomicFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/// A temporary directory next to a target file, in which the file is built before it is renamed
/// into place. It is deleted on close. Files left by a killed process are removed by the next user
/// of the same target.
public final class StagingDirectory implements AutoCloseable {
  private final Path target;
  private final Path directory;
  private final FileChannel lock;

  private StagingDirectory(Path target, Path directory, FileChannel lock) {
    this.target = target;
    this.directory = directory;
    this.lock = lock;
  }

  /// @param suffix appended to the target's name to form the directory's name
  /// @throws BackupRejectedException if another process or thread is using the directory
  public static StagingDirectory createFor(Path target, String suffix) throws IOException {
    Path absolute = target.toAbsolutePath();
    Path directory = absolute.resolveSibling(absolute.getFileName() + suffix);
    Files.createDirectories(directory);
    var attributes = Files.getFileAttributeView(directory, PosixFileAttributeView.class);
    if (attributes != null) { // other users must not read the staged files
      attributes.setPermissions(PosixFilePermissions.fromString("rwx------"));
    }
    FileChannel lock =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      locked = lock.tryLock() != null;
    } catch (OverlappingFileLockException _) { // locked by another thread of this process
    } finally {
      if (!locked) {
        lock.close();
      }
    }
    if (!locked) {
      throw new BackupRejectedException(
          "another process is working on " + target + "; wait for it to finish");
    }
    var staging = new StagingDirectory(absolute, directory, lock);
    staging.clear();
    return staging;
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /// Atomically and durably renames a staged file to the target. Readers see either the previous
  /// file or the complete new one.
  public void publish(Path staged) throws IOException {
    AtomicFiles.sync(staged);
    AtomicFiles.rename(staged, target);
  }

  private void clear() throws IOException {
    List<Path> files;
    try (Stream<Path> listed = Files.list(directory)) {
      files = listed.toList();
    }
    for (Path file : files) {
      if (!file.equals(file("lock"))) {
        Files.delete(file);
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      clear();
      Files.delete(file("lock"));
      Files.delete(directory);
    }
  }
}
