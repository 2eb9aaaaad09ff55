package dev.verdigris.backup.component;

import dev.verdigris.backup.BackupTarget;
import dev.verdigris.backup.SnapshotBucket;
import dev.verdigris.backup.SnapshotFolder;
import dev.verdigris.backup.SnapshotSeries;
import dev.verdigris.component.Component;
import dev.verdigris.component.TrustedAuthorities;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.files.FileProblem;
import dev.verdigris.node.storage.BackupRefused;
import dev.verdigris.sqlite.SqliteException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Backs up the database periodically, one backup at a time, and deletes old backups.
///
/// The schedule continues from the latest existing backup, so a restart neither skips nor adds one.
/// A failed backup is retried after one minute, with exponential backoff up to one hour.
final class ScheduledBackups implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(ScheduledBackups.class);
  private static final Duration RETRY_MIN = Duration.ofMinutes(1);
  private static final Duration RETRY_MAX = Duration.ofHours(1);

  /// How long to wait for a cancelled backup to end. Without this limit, an unresponsive object
  /// store would delay shutdown for minutes.
  private static final Duration END = Duration.ofSeconds(3);

  private final SnapshotSeries series;
  private final Duration interval;
  private final InstantSource clock;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = new Thread(this::run, "backup");
  private Duration retry = RETRY_MIN;
  private volatile Figures figures = new Figures(0, null, null, 0, null, null, null);

  /// @param next when the next backup is due
  private record Figures(
      long made,
      @Nullable String latest,
      @Nullable Instant madeAt,
      long failed,
      @Nullable Instant failedAt,
      @Nullable String reason,
      @Nullable Instant next) {
    Figures made(String name, Instant when) {
      return new Figures(made + 1, name, when, failed, failedAt, reason, next);
    }

    Figures failed(String why, Instant when) {
      return new Figures(made, latest, madeAt, failed + 1, when, why, next);
    }

    Figures next(Instant when) {
      return new Figures(made, latest, madeAt, failed, failedAt, reason, when);
    }
  }

  ScheduledBackups(SnapshotSeries series, Duration interval, InstantSource clock) {
    this.series = series;
    this.interval = interval;
    this.clock = clock;
    thread.setDaemon(true);
  }

  /// Starts the schedule. Returns null if no backup target is configured.
  static @Nullable ScheduledBackups start(BackupConfig wanted, Path database) {
    BackupTarget place = place(wanted);
    if (place == null) {
      return null;
    }
    var backups =
        new ScheduledBackups(
            new SnapshotSeries(database, place, wanted.keep()),
            wanted.interval(),
            InstantSource.system());
    backups.thread.start();
    return backups;
  }

  static @Nullable BackupTarget place(BackupConfig wanted) {
    if (wanted.bucket() != null) {
      BackupConfig.Bucket in = wanted.bucket();
      return new SnapshotBucket(
          new SnapshotBucket.Bucket(
              in.endpoint(),
              in.region(),
              in.name(),
              in.prefix(),
              in.accessKeyId(),
              in.secretAccessKey()),
          in.caFile() == null ? null : authorities(in.caFile()));
    }
    return wanted.folder() == null ? null : new SnapshotFolder(wanted.folder());
  }

  private static SnapshotBucket.Authorities authorities(Path file) {
    return () -> {
      try {
        return TrustedAuthorities.of(file);
      } catch (TlsException | GeneralSecurityException unfit) {
        throw new IOException("backup.s3.ca_file cannot be used: " + unfit.getMessage(), unfit);
      }
    };
  }

  private void run() {
    try {
      Duration pause = untilFirst();
      while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        pause = makeOne();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns the delay before the first backup. If the latest backup is dated in the future, the
  /// clock was set back and a backup is due immediately.
  Duration untilFirst() {
    Instant now = clock.instant();
    Instant latest;
    try {
      latest = series.latest();
      figures = new Figures(0, null, latest, 0, null, null, null);
    } catch (IOException | UncheckedIOException _) {
      latest = null; // the first backup attempt will report the problem
    }
    Duration since = latest == null ? interval : Duration.between(latest, now);
    return pause(
        since.isNegative() || since.compareTo(interval) > 0
            ? Duration.ZERO
            : interval.minus(since));
  }

  /// Runs one backup and returns the delay before the next one.
  Duration makeOne() {
    Instant begin = clock.instant();
    try {
      SnapshotSeries.Made made = series.add(begin, () -> closed.getCount() == 0);
      Instant end = clock.instant();
      figures = figures.made(made.name(), end);
      LOG.log(
          Level.INFO,
          "backed up the database name={0} seconds={1}",
          made.name(),
          Long.toString(Duration.between(begin, end).toSeconds()));
      if (!made.findings().isEmpty()) {
        LOG.log(
            Level.ERROR,
            "the backup check found a problem in the database, run `verdigris db check`"
                + " finding={0}",
            made.findings().getFirst());
      }
      removeOld(made.name());
      retry = RETRY_MIN;
      Duration rest = interval.minus(Duration.between(begin, end));
      return pause(rest.isNegative() ? Duration.ZERO : rest);
    } catch (BackupRefused
        | IOException
        | UncheckedIOException
        | SqliteException
        | IllegalStateException problem) {
      if (closed.getCount() > 0) {
        failed(problem);
      }
      Duration rest = retry.compareTo(interval) < 0 ? retry : interval;
      retry = retry.multipliedBy(2).compareTo(RETRY_MAX) < 0 ? retry.multipliedBy(2) : RETRY_MAX;
      return pause(rest);
    }
  }

  private void removeOld(String newest) {
    try {
      series.thin(newest);
    } catch (IOException | UncheckedIOException problem) {
      LOG.log(
          Level.WARNING,
          "cannot delete an old backup, will retry after the next backup reason={0}",
          reason(problem));
    }
  }

  private void failed(Exception problem) {
    figures = figures.failed(reason(problem), clock.instant());
    LOG.log(
        Level.ERROR,
        "backup failed, will retry reason={0} latest={1}",
        reason(problem),
        figures.madeAt() == null ? "unknown" : text(figures.madeAt()));
  }

  private static String reason(Exception problem) {
    return problem instanceof IOException inFiles
        ? FileProblem.named(inFiles)
        : String.valueOf(problem.getMessage());
  }

  private Duration pause(Duration pause) {
    figures = figures.next(clock.instant().plus(pause));
    return pause;
  }

  /// Returns whether the last backup failed.
  boolean isFailing() {
    Figures now = figures;
    return now.failedAt() != null && (now.madeAt() == null || now.failedAt().isAfter(now.madeAt()));
  }

  /// Returns the age of the latest backup, or null if none is known.
  @Nullable Duration age() {
    Instant made = figures.madeAt();
    return made == null ? null : Duration.between(made, clock.instant());
  }

  /// Returns the values that `verdigris cluster stats` shows.
  Map<String, @Nullable Object> stats() {
    Figures now = figures;
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("made", now.made());
    json.put("failed", now.failed());
    json.put("latest", now.latest());
    json.put("made_at", text(now.madeAt()));
    json.put("failed_at", text(now.failedAt()));
    json.put("failed_reason", now.reason());
    json.put("next_at", text(now.next()));
    return json;
  }

  private static @Nullable String text(@Nullable Instant time) {
    return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /// Cancels a running backup. Its partial data is removed once the object store responds.
  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join(END);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
