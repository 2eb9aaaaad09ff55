package dev.verdigris.backup.component;

import dev.verdigris.admin.ComponentStats;
import dev.verdigris.backup.BackupOwner;
import dev.verdigris.backup.BackupTarget;
import dev.verdigris.backup.SharedDiskDirectory;
import dev.verdigris.backup.SnapshotBucket;
import dev.verdigris.backup.SnapshotDirectory;
import dev.verdigris.backup.SnapshotSeries;
import dev.verdigris.component.Component;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.node.status.LocalView;
import dev.verdigris.node.status.LocalView.Requirement;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Backs up the database periodically, one backup at a time, and deletes old backups.
///
/// The schedule begins when the node is ready, and only if its database has ever caught up. It
/// continues from this node's latest backup, so a restart neither skips nor adds one.
/// A failed backup is retried after one minute, with exponential backoff up to one hour.
final class ScheduledBackups implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ScheduledBackups.class);
  private static final Duration RETRY_MIN = Duration.ofMinutes(1);
  private static final Duration RETRY_MAX = Duration.ofHours(1);

  /// How long to wait for a cancelled backup to end. Without this limit, an unresponsive object
  /// store would delay shutdown for minutes.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration CATCH_UP_POLL_INTERVAL = Duration.ofMillis(500);

  private final SnapshotSeries series;
  private final LocalView view;
  private final Duration interval;
  private final InstantSource clock;
  private final Consumer<Instant> onBackup;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "backup");
  private Duration retryDelay = RETRY_MIN;
  private volatile @Nullable String retentionFailure;
  private volatile Status status = new Status(0, null, null, 0, null, null, null);

  /// @param next when the next backup is due
  private record Status(
      long succeeded,
      @Nullable String latest,
      @Nullable Instant succeededAt,
      long failed,
      @Nullable Instant failedAt,
      @Nullable String reason,
      @Nullable Instant next) {
    Status succeeded(String name, Instant when) {
      return new Status(succeeded + 1, name, when, failed, failedAt, reason, next);
    }

    Status failed(String cause, Instant when) {
      return new Status(succeeded, latest, succeededAt, failed + 1, when, cause, next);
    }

    Status next(Instant when) {
      return new Status(succeeded, latest, succeededAt, failed, failedAt, reason, when);
    }
  }

  /// @param onBackup receives the time of the latest backup when the schedule begins, and of each
  ///     new one
  ScheduledBackups(
      SnapshotSeries series,
      LocalView view,
      Duration interval,
      InstantSource clock,
      Consumer<Instant> onBackup) {
    this.onBackup = onBackup;
    this.view = view;
    this.series = series;
    this.interval = interval;
    this.clock = clock;
    thread.setDaemon(true);
  }

  /// Starts the schedule. Returns null if no backup target is configured.
  static @Nullable ScheduledBackups start(
      BackupConfig config,
      Path database,
      Supplier<BackupOwner> owner,
      LocalView view,
      Consumer<Instant> onBackup) {
    BackupTarget target = target(config);
    if (target == null) {
      return null;
    }
    var backups =
        new ScheduledBackups(
            new SnapshotSeries(database, target, config.keep(), owner),
            view,
            config.interval(),
            InstantSource.system(),
            onBackup);
    backups.thread.start();
    return backups;
  }

  static @Nullable BackupTarget target(BackupConfig config) {
    if (config.bucket() != null) {
      return new SnapshotBucket(config.bucket());
    }
    if (config.folder() == null) {
      return null;
    }
    return config.isDefaultFolder()
        ? new SharedDiskDirectory(config.folder())
        : new SnapshotDirectory(config.folder());
  }

  private void run() {
    try {
      while (isWaiting()) {
        if (closed.await(CATCH_UP_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
          return;
        }
      }
      Duration pause = initialDelay();
      while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        pause = runBackup();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns whether the schedule has yet to begin.
  boolean isWaiting() {
    return !view.meets(Requirement.ONCE_COMPLETE);
  }

  SnapshotSeries series() {
    return series;
  }

  /// Returns the delay before the first backup. If the latest backup is dated in the future, the
  /// clock was set back and a backup is due immediately.
  Duration initialDelay() {
    Instant now = clock.instant();
    Instant latest;
    try {
      latest = series.latest();
      status = new Status(0, null, latest, 0, null, null, null);
    } catch (IOException | RuntimeException _) {
      latest = null; // the first backup attempt will report the problem
    }
    if (latest != null) {
      onBackup.accept(latest);
    }
    Duration since = latest == null ? interval : Duration.between(latest, now);
    return scheduleNext(
        since.isNegative() || since.compareTo(interval) > 0
            ? Duration.ZERO
            : interval.minus(since));
  }

  /// Runs one backup and returns the delay before the next one.
  Duration runBackup() {
    Instant begin = clock.instant();
    try {
      SnapshotSeries.CreatedSnapshot snapshot = series.add(begin, () -> closed.getCount() == 0);
      Instant end = clock.instant();
      status = status.succeeded(snapshot.name(), end);
      LOG.log(
          Level.INFO,
          "backed up the database name={0} seconds={1}",
          snapshot.name(),
          Long.toString(Duration.between(begin, end).toSeconds()));
      if (!snapshot.findings().isEmpty()) {
        LOG.log(
            Level.ERROR,
            "the backup check found a problem in the database, run `verdigris db check`"
                + " finding={0}",
            snapshot.findings().getFirst());
      }
      removeOld(snapshot.name());
      onBackup.accept(end);
      retryDelay = RETRY_MIN;
      Duration delay = interval.minus(Duration.between(begin, end));
      return scheduleNext(delay.isNegative() ? Duration.ZERO : delay);
    } catch (IOException | RuntimeException problem) {
      if (closed.getCount() > 0) {
        failed(problem);
      }
      Duration delay = retryDelay.compareTo(interval) < 0 ? retryDelay : interval;
      retryDelay =
          retryDelay.multipliedBy(2).compareTo(RETRY_MAX) < 0
              ? retryDelay.multipliedBy(2)
              : RETRY_MAX;
      return scheduleNext(delay);
    }
  }

  private void removeOld(String newest) {
    try {
      series.prune(newest);
      retentionFailure = null;
    } catch (IOException | RuntimeException problem) {
      retentionFailure = reason(problem);
      LOG.log(
          Level.WARNING,
          "cannot delete an old backup, will retry after the next backup reason={0}",
          reason(problem));
    }
  }

  private void failed(Exception problem) {
    status = status.failed(reason(problem), clock.instant());
    LOG.log(
        Level.ERROR,
        "backup failed, will retry reason={0} latest={1}",
        reason(problem),
        status.succeededAt() == null ? "unknown" : format(status.succeededAt()));
  }

  private static String reason(Exception problem) {
    return problem instanceof IOException ioFailure
        ? FileProblem.describeWithPath(ioFailure)
        : Objects.requireNonNullElse(problem.getMessage(), problem.toString());
  }

  private Duration scheduleNext(Duration pause) {
    status = status.next(clock.instant().plus(pause));
    return pause;
  }

  /// Returns whether the last backup failed.
  boolean isFailing() {
    Status now = status;
    return now.failedAt() != null
        && (now.succeededAt() == null || now.failedAt().isAfter(now.succeededAt()));
  }

  /// Returns the age of the latest backup, or null if none is known.
  @Nullable Duration age() {
    Instant succeededAt = status.succeededAt();
    return succeededAt == null ? null : Duration.between(succeededAt, clock.instant());
  }

  /// Returns the values that `verdigris cluster stats` shows.
  ComponentStats.Backup stats(boolean isDefaultFolder) {
    Status now = status;
    return new ComponentStats.Backup(
        now.succeeded(),
        now.failed(),
        now.latest(),
        format(now.succeededAt()),
        format(now.failedAt()),
        now.reason(),
        format(now.next()),
        isWaiting(),
        retentionFailure,
        isDefaultFolder);
  }

  private static @Nullable String format(@Nullable Instant time) {
    return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// Cancels a running backup. Its partial data is removed once the object store responds.
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join(STOP_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
