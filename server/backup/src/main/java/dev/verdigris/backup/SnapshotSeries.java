package dev.verdigris.backup;

import dev.verdigris.crr.check.Finding;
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

/// Snapshots of one database that are named after the time at which they were made, of which the
/// latest are kept.
public final class SnapshotSeries {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private final Path database;
  private final BackupTarget place;
  private final int keep;
  private final String prefix;
  private final Pattern ours;

  /// @param keep how many, at least one
  public SnapshotSeries(Path database, BackupTarget place, int keep) {
    this.database = database;
    this.place = place;
    this.keep = keep;
    this.prefix = String.valueOf(database.getFileName()).replaceFirst("\\.[^.]+$", "") + "-";
    this.ours = Pattern.compile(Pattern.quote(prefix) + "\\d{8}T\\d{6}Z\\.db");
  }

  /// @param findings as of [Backup#run]
  public record Made(String name, List<Finding> findings) {}

  /// When the latest was made; null if there is none.
  public @Nullable Instant latest() throws IOException {
    List<String> names = names();
    return names.isEmpty()
        ? null
        : TIME.parse(
            names.getFirst().substring(prefix.length(), names.getFirst().length() - ".db".length()),
            Instant::from);
  }

  /// @throws BackupRefused if it is not possible
  public Made add(Instant now, BooleanSupplier stop) throws IOException {
    String name = prefix + TIME.format(now) + ".db";
    return new Made(name, place.add(database, name, stop));
  }

  /// Removes the oldest, if there are more than are to be kept.
  ///
  /// @param newest the one that was just made. What has a later name is older all the same: the
  ///     clock was set back
  /// @return how many were removed
  public int thin(String newest) throws IOException {
    List<String> old =
        names().stream()
            .filter(name -> !name.equals(newest))
            .sorted(Comparator.comparing(name -> name.compareTo(newest) > 0))
            .skip(keep - 1)
            .toList();
    for (String name : old) {
      place.remove(name);
    }
    return old.size();
  }

  /// The latest comes first.
  private List<String> names() throws IOException {
    return place.names().stream()
        .filter(name -> ours.matcher(name).matches())
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
