package dev.verdigris.backup.component;

import dev.verdigris.admin.AdminRoute;
import dev.verdigris.admin.ComponentStats;
import dev.verdigris.backup.BackupOwner;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs the configured backup schedule, if there is one.
final class BackupComponent implements Component<BackupConfig> {
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);
  private static final int LISTED_NAMES_MAX = 1_000;

  private final ComponentContext context;
  private final BackupConfig initial;
  private volatile @Nullable ScheduledBackups schedule; // written while holding this object's lock

  BackupComponent(ComponentContext context, BackupConfig initial) {
    this.context = context;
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
    NodeContext node = context.node();
    Path database = node.settings().storage().database().toAbsolutePath();
    schedule =
        ScheduledBackups.start(
            config,
            database,
            () -> BackupOwner.of(context.nodeName(), node.store()),
            node.view(),
            time -> publish(new LatestBackup(context.nodeName(), time, config.interval())));
  }

  private void publish(LatestBackup backup) {
    try {
      backup.publish(context.node().store().protectedRecords(), Instant.now());
    } catch (StoreException | SqliteException failure) {
      Component.logger(BackupComponent.class)
          .log(
              System.Logger.Level.WARNING,
              "cannot report the backup to other nodes reason={0}",
              failure.getMessage());
    }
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
  public @Nullable ComponentStats stats() {
    ScheduledBackups current = schedule;
    return current == null
        ? null
        : current.stats(context.latestConfig(BackupConfig.class).isDefaultFolder());
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(
        AdminRoute.of(
            BackupSection.LATEST,
            (_, replies) -> {
              Optional<LatestBackup> latest =
                  LatestBackup.read(context.node().store().protectedRecords());
              if (latest.isPresent()) {
                replies.send(latest.get());
              }
            }),
        AdminRoute.of(
            BackupSection.UNMANAGED,
            (_, replies) -> {
              List<String> names = listUnmanaged();
              replies.send(
                  new UnmanagedBackupsReply(
                      names.size(), names.stream().limit(LISTED_NAMES_MAX).toList()));
            }));
  }

  /// A node that has not caught up knows neither its peers nor its history, and reports nothing.
  private List<String> listUnmanaged() throws IOException, InterruptedException {
    ScheduledBackups current = schedule;
    if (current == null || current.isWaiting()) {
      return List.of();
    }
    var listing = new FutureTask<>(() -> current.series().unmanaged(context.nodeNames().values()));
    Thread.ofPlatform().daemon().name("backup-listing").start(listing);
    try {
      return listing.get(LIST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failure) {
      throw new IOException("cannot list the backups: " + failure.getMessage(), failure);
    } catch (TimeoutException _) {
      throw new IOException("cannot list the backups within " + LIST_TIMEOUT.toSeconds() + " s");
    } finally {
      listing.cancel(true);
    }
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
