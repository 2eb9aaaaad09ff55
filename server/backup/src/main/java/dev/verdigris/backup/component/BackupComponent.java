package dev.verdigris.backup.component;

import dev.verdigris.config.BackupConfig;
import dev.verdigris.config.Config;
import dev.verdigris.metrics.MetricsSnapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The schedule of backups that is in force, if there is one. Any thread.
final class BackupComponent implements AutoCloseable {
  private final Path database;
  private volatile @Nullable ScheduledBackups current; // changed under the lock of this

  private BackupComponent(Path database) {
    this.database = database;
  }

  /// @param config what the node was started with: its database stays the one that is backed up,
  ///     as another one in a later configuration waits for a restart
  static BackupComponent of(Config config) {
    var backups = new BackupComponent(config.db().path().toAbsolutePath());
    backups.use(config);
    return backups;
  }

  /// Goes on with another schedule, or with none. A backup that is under way is given up.
  synchronized void use(Config config) {
    close();
    current = ScheduledBackups.start(config.get(BackupConfig.class), database);
  }

  /// As `stats` shows them; null if there is no schedule.
  @Nullable Map<String, @Nullable Object> stats() {
    ScheduledBackups now = current;
    return now == null ? null : now.stats();
  }

  MetricsSnapshot.BackupComponent figures() {
    ScheduledBackups now = current;
    Duration age = now == null ? null : now.age();
    return new MetricsSnapshot.BackupComponent(
        now != null && now.isFailing(), age == null ? Double.NaN : age.toNanos() / 1e9);
  }

  @Override
  public synchronized void close() {
    ScheduledBackups former = current;
    if (former != null) {
      former.close();
      current = null;
    }
  }
}
