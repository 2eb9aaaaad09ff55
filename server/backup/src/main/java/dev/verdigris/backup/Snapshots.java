package dev.verdigris.backup;

import dev.verdigris.crr.check.CheckReport;
import dev.verdigris.crr.check.Finding;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupProgress;
import dev.verdigris.node.storage.BackupRefused;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DatabaseCheck;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// What making a backup and bringing it back share.
final class Snapshots {
  /// What is to be free besides, so that the node can go on writing.
  private static final long RESERVE_MIB = 64;

  private Snapshots() {}

  /// Has SQLite and the engine look through a file.
  ///
  /// @return what the engine finds wrong, which the node's own database has as well
  /// @throws BackupRefused if the file itself is damaged
  static List<Finding> verify(Path file, String name, BackupProgress progress) {
    CheckReport report;
    try {
      report = DatabaseCheck.run(file, (stage, done) -> progress.at("check of " + stage, done));
    } catch (SqliteException | IllegalStateException e) {
      throw new BackupRefused(name + " cannot be read: " + e.getMessage());
    }
    for (Finding finding : report.findings()) {
      if (finding.part() == Finding.Part.FILE) {
        throw new BackupRefused(name + " is damaged: " + firstOf(finding.message()));
      }
    }
    return report.findings();
  }

  /// SQLite names every page that is wrong, below a title.
  private static String firstOf(String message) {
    return message.lines().filter(line -> !line.startsWith("***")).findFirst().orElse(message);
  }

  /// For backups that nobody watches: one that fills the disk keeps the node from writing.
  ///
  /// @throws BackupRefused if what a backup may take is not free in the folder
  static void requireRoom(Path database, Path folder) throws IOException {
    long needed = (Files.size(database) >> 20) + RESERVE_MIB;
    long free = folder.toFile().getUsableSpace() >> 20;
    if (free < needed) {
      throw new BackupRefused(
          "%,d MiB are free in %s, and a backup may take up to %,d"
              .formatted(free, folder, needed));
    }
  }

  /// A rename would put a file in the place of `/dev/null`, for all programs of the host.
  static void requireReplaceable(Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new BackupRefused(file + " is a device, a pipe or a socket: name a file");
    }
  }

  static HybridClock clock() {
    return new HybridClock(
        () -> {
          Instant now = Instant.now();
          return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
        });
  }

  /// One that nobody else is.
  static ActorId newActor() {
    UUID uuid = UUID.randomUUID();
    return ActorId.ofBytes(
        ByteBuffer.allocate(ActorId.BYTES)
            .putLong(uuid.getMostSignificantBits())
            .putLong(uuid.getLeastSignificantBits())
            .array());
  }
}
