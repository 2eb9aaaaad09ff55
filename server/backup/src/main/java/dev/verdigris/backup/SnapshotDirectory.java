package dev.verdigris.backup;

import dev.verdigris.crr.types.Finding;
import dev.verdigris.node.storage.BackupProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Stores snapshots in a directory, which is created if it does not exist.
public final class SnapshotDirectory implements BackupTarget {
  private final Path directory;

  public SnapshotDirectory(Path directory) {
    this.directory = directory;
  }

  @Override
  public List<String> names(String prefix, Predicate<String> filter) throws IOException {
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(name -> name.startsWith(prefix) && filter.test(name))
          .toList();
    }
  }

  @Override
  public List<Finding> add(Path database, String name, BooleanSupplier stop) throws IOException {
    Files.createDirectories(directory);
    Snapshots.requireFreeSpace(database, directory);
    return Backup.run(
        database, directory.resolve(name), false, Backup.Clocks.KEEP, BackupProgress.NONE, stop);
  }

  @Override
  public void remove(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }
}
