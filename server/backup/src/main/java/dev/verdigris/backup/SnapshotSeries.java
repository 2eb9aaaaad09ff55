package dev.verdigris.backup;

import dev.verdigris.crr.types.Finding;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Manages the timestamped snapshots of one database and retains the most recent ones.
///
/// From its first use until it is closed, it keeps other nodes from using the same names. They would
/// delete each other's snapshots. Only one thread may use it at a time.
public final class SnapshotSeries implements Closeable {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private final Path database;
  private final BackupTarget target;
  private final int keep;
  private final String prefix;
  private final Pattern namePattern;
  private Closeable lock = () -> {};

  /// @param keep the number of snapshots to retain, at least 1
  public SnapshotSeries(Path database, BackupTarget target, int keep) {
    this.database = database;
    this.target = target;
    this.keep = keep;
    this.prefix = String.valueOf(database.getFileName()).replaceFirst("\\.[^.]+$", "") + "-";
    this.namePattern = Pattern.compile(Pattern.quote(prefix) + "\\d{8}T\\d{6}Z\\.db");
  }

  /// @param findings see [Backup#run]
  public record CreatedSnapshot(String name, List<Finding> findings) {}

  /// Returns the creation time of the latest snapshot, or null if there is none.
  public @Nullable Instant latest() throws IOException {
    renewLock();
    List<String> names = names();
    return names.isEmpty()
        ? null
        : TIME.parse(
            names.getFirst().substring(prefix.length(), names.getFirst().length() - ".db".length()),
            Instant::from);
  }

  /// @throws dev.verdigris.node.storage.BackupRejectedException if the backup is not possible
  public CreatedSnapshot add(Instant now, BooleanSupplier stop) throws IOException {
    renewLock();
    String name = prefix + TIME.format(now) + ".db";
    return new CreatedSnapshot(name, target.add(database, name, stop));
  }

  /// Deletes the oldest snapshots that exceed the retention count.
  ///
  /// @param newest the snapshot that was just created. A snapshot with a later timestamp still
  ///     counts as older, because the clock must have been set back
  /// @return the number of deleted snapshots
  public int prune(String newest) throws IOException {
    List<String> old =
        names().stream()
            .filter(name -> !name.equals(newest))
            .sorted(Comparator.comparing(name -> name.compareTo(newest) > 0))
            .skip(keep - 1)
            .toList();
    for (String name : old) {
      target.remove(name);
    }
    return old.size();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  /// The directory may have been replaced or mounted since it was last locked.
  private void renewLock() throws IOException {
    lock.close();
    lock = target.lock(prefix);
  }

  /// Returns the snapshot names, newest first.
  private List<String> names() throws IOException {
    return target.names(prefix, namePattern.asMatchPredicate()).stream()
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
