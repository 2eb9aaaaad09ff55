package dev.verdigris.node.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// A folder beside a file in which the file is made, until it is whole and takes its name. Gone
/// when this is closed. What a process leaves that was killed, the next one on the same file
/// removes.
public final class StagingDirectory implements AutoCloseable {
  private final Path target;
  private final Path folder;
  private final FileChannel lock;

  private StagingDirectory(Path target, Path folder, FileChannel lock) {
    this.target = target;
    this.folder = folder;
    this.lock = lock;
  }

  /// @param suffix names the folder, after the file
  /// @throws BackupRefused if somebody is at work there
  public static StagingDirectory beside(Path target, String suffix) throws IOException {
    Path absolute = target.toAbsolutePath();
    Path folder = absolute.resolveSibling(absolute.getFileName() + suffix);
    Files.createDirectories(folder);
    var rights = Files.getFileAttributeView(folder, PosixFileAttributeView.class);
    if (rights != null) { // what is made there is for nobody else to read
      rights.setPermissions(PosixFilePermissions.fromString("rwx------"));
    }
    FileChannel lock =
        FileChannel.open(
            folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    boolean locked = false;
    try {
      locked = lock.tryLock() != null;
    } catch (OverlappingFileLockException _) { // by another thread of this process
    } finally {
      if (!locked) {
        lock.close();
      }
    }
    if (!locked) {
      throw new BackupRefused("another process is at work on " + target + ": wait for it");
    }
    var workplace = new StagingDirectory(absolute, folder, lock);
    workplace.clear();
    return workplace;
  }

  public Path file(String name) {
    return folder.resolve(name);
  }

  /// Gives a file that was made here its name, durably. Whoever looks sees what was there before,
  /// or all of the new.
  public void publish(Path made) throws IOException {
    sync(made);
    Files.move(made, target, StandardCopyOption.ATOMIC_MOVE);
    sync(Objects.requireNonNull(target.getParent()));
  }

  public static void sync(Path path) throws IOException {
    StandardOpenOption option =
        Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel file = FileChannel.open(path, option)) {
      file.force(true);
    }
  }

  private void clear() throws IOException {
    List<Path> files;
    try (Stream<Path> listed = Files.list(folder)) {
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
      Files.delete(folder);
    }
  }
}
