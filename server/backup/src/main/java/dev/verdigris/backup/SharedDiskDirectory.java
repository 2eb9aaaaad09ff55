package dev.verdigris.backup;

import dev.verdigris.crr.types.Finding;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.store.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Stores snapshots on the database's own disk, and leaves enough of it free for the database.
public final class SharedDiskDirectory implements BackupTarget {
  private final SnapshotDirectory snapshots;
  private final Path directory;
  private final Supplier<DiskSpace> disk;

  public SharedDiskDirectory(Path directory) {
    this(directory, () -> DiskSpace.of(directory.toFile()));
  }

  SharedDiskDirectory(Path directory, Supplier<DiskSpace> disk) {
    this.snapshots = new SnapshotDirectory(directory);
    this.directory = directory;
    this.disk = disk;
  }

  @Override
  public List<String> names(String prefix, Predicate<String> filter) throws IOException {
    return snapshots.names(prefix, filter);
  }

  @Override
  public boolean needsSpace(Path database) throws IOException {
    return missingBytes(database) > 0;
  }

  @Override
  public List<Finding> add(Path database, String name, BooleanSupplier stop) throws IOException {
    long missing = missingBytes(database);
    if (missing > 0) {
      throw new BackupRejectedException(
          "a backup in %s would leave too little space for the database; free %,d MiB, or set another destination in [backup]"
              .formatted(directory, Math.ceilDiv(missing, 1 << 20)));
    }
    return snapshots.add(database, name, stop);
  }

  @Override
  public void remove(String name) throws IOException {
    snapshots.remove(name);
  }

  /// After the backup, the database must still be able to double, as a vacuum or a restore
  /// requires, before the disk is nearly full.
  private long missingBytes(Path database) throws IOException {
    Files.createDirectories(directory);
    DiskSpace space = disk.get();
    return 2 * Files.size(database) + space.warningThresholdBytes() - space.freeBytes();
  }
}
