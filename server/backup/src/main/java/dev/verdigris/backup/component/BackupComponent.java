package dev.verdigris.backup.component;

import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.config.BackupConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the configured backup schedule, if there is one.
final class BackupComponent implements Component<BackupConfig> {
  private final Path database;
  private final BackupConfig initial;
  private volatile @Nullable ScheduledBackups schedule; // written while holding this object's lock

  /// @param database the open database; a reloaded `db.path` takes effect only after a restart
  BackupComponent(Path database, BackupConfig initial) {
    this.database = database.toAbsolutePath();
    this.initial = initial;
  }

  @Override
  public void start() {
    reload(initial);
  }

  /// Replaces the schedule, which cancels a backup that is in progress.
  @Override
  public synchronized void reload(BackupConfig config) {
    stop();
    schedule = ScheduledBackups.start(config, database);
  }

  @Override
  public synchronized void stop() {
    ScheduledBackups previous = schedule;
    if (previous != null) {
      previous.close();
      schedule = null;
    }
  }

  @Override
  public Map<String, Object> stats() {
    ScheduledBackups current = schedule;
    return current == null ? Map.of() : Map.of("backup", current.stats());
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_backup_age_seconds",
            "Age of the latest backup; NaN if no backup is known.",
            this::ageSeconds),
        Metric.gauge(
            "verdigris_backup_failing",
            "1 if the last backup failed, otherwise 0.",
            () -> isFailing() ? 1 : 0));
  }

  private double ageSeconds() {
    ScheduledBackups current = schedule;
    Duration age = current == null ? null : current.age();
    return age == null ? Double.NaN : age.toNanos() / 1e9;
  }

  private boolean isFailing() {
    ScheduledBackups current = schedule;
    return current != null && current.isFailing();
  }
}
