package dev.verdigris.backup;

import dev.verdigris.crr.check.Finding;
import dev.verdigris.node.storage.BackupProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Stores snapshots in a directory, which is created if it does not exist.
public final class SnapshotFolder implements BackupTarget {
  private final Path folder;

  public SnapshotFolder(Path folder) {
    this.folder = folder;
  }

  @Override
  public List<String> names() throws IOException {
    Files.createDirectories(folder);
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  @Override
  public List<Finding> add(Path database, String name, BooleanSupplier stop) throws IOException {
    Files.createDirectories(folder);
    Snapshots.requireRoom(database, folder);
    return Backup.run(
        database, folder.resolve(name), false, Backup.Clocks.KEEP, BackupProgress.NONE, stop);
  }

  @Override
  public void remove(String name) throws IOException {
    Files.deleteIfExists(folder.resolve(name));
  }
}
