package dev.verdigris.backup;

import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.importer.CorrosionImport;
import dev.verdigris.importer.ImportException;
import dev.verdigris.importer.ImportReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// Helpers shared by backup and restore.
final class Snapshots {
  /// Disk space that must remain free so that the node can continue to write.
  private static final long RESERVE_MIB = 64;

  private Snapshots() {}

  /// Checks a file with SQLite's integrity check and the engine's consistency checks.
  ///
  /// @return the engine's findings, which also apply to the source database
  /// @throws BackupRejectedException if the file itself is corrupt
  static List<Finding> verify(Path file, String name, BackupProgress progress) {
    CheckReport report;
    try {
      report = DatabaseCheck.run(file, (stage, done) -> progress.report("checking " + stage, done));
    } catch (SqliteException | IllegalStateException e) {
      throw new BackupRejectedException(name + " cannot be read: " + e.getMessage());
    }
    for (Finding finding : report.findings()) {
      if (finding.part() == Finding.Part.FILE) {
        throw new BackupRejectedException(name + " is damaged: " + firstProblem(finding.message()));
      }
    }
    return report.findings();
  }

  /// Returns the first problem in SQLite's report, which lists every corrupt page under a heading.
  private static String firstProblem(String message) {
    return message.lines().filter(line -> !line.startsWith("***")).findFirst().orElse(message);
  }

  /// Checks free space before an unattended backup, because a full disk would stop the node from
  /// writing.
  ///
  /// @throws BackupRejectedException if the directory has less free space than the backup may need
  static void requireFreeSpace(Path database, Path directory) throws IOException {
    long needed = (Files.size(database) >> 20) + RESERVE_MIB;
    long free = directory.toFile().getUsableSpace() >> 20;
    if (free < needed) {
      throw new BackupRejectedException(
          "only %,d MiB are free in %s, but a backup may need up to %,d MiB"
              .formatted(free, directory, needed));
    }
  }

  /// Rejects special files. Otherwise a rename could replace `/dev/null` for every program on the
  /// host.
  static void requireReplaceable(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new BackupRejectedException(
          file + " is a device, pipe or socket; specify a regular file");
    }
  }

  static HybridClock clock() {
    return new HybridClock(() -> {
      Instant now = Instant.now();
      return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    });
  }

  /// Generates a random, unique actor ID.
  static ActorId newActor() {
    UUID uuid = UUID.randomUUID();
    return ActorId.ofBytes(
        ByteBuffer.allocate(ActorId.BYTES)
            .putLong(uuid.getMostSignificantBits())
            .putLong(uuid.getLeastSignificantBits())
            .array());
  }

  /// Converts a Corrosion backup into a new database.
  static ImportReport importCorrosion(Path backup, Path converted, BackupProgress progress)
      throws IOException {
    try {
      return CorrosionImport.run(
          new CorrosionImport.Request(backup, converted, null, newActor(), clock().now()),
          progress::report);
    } catch (ImportException e) {
      throw new BackupRejectedException(String.valueOf(e.getMessage()));
    }
  }
}
