package dev.verdigris.node.status;

import dev.verdigris.net.FailureReason;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.database.Store;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Raises and clears [ProblemCode#CORRUPT_DATABASE].
///
/// The problem is raised when any connection of the store meets a damaged page, or when the
/// background scan finds one. A marker file next to the database carries it across restarts. Only a
/// complete `integrity_check` clears it.
///
/// The checks run on this monitor's thread, one table at a time, so that each holds a read snapshot
/// only briefly. Like a client's query, a check is interrupted if it makes the write-ahead log grow
/// too large.
public final class IntegrityMonitor implements AutoCloseable {
  /// When the checks run.
  ///
  /// @param firstScan the delay of the first background scan, which must not slow down the start
  /// @param scanInterval the pause between background scans
  /// @param recheckInterval the longest pause between checks of a database that is known to be corrupt
  /// @param pauseFactor a background scan pauses this many times as long as it has worked
  public record Schedule(
      Duration firstScan, Duration scanInterval, Duration recheckInterval, int pauseFactor) {
    /// A background scan uses 1 % of a core.
    public static final Schedule DEFAULT =
        new Schedule(Duration.ofMinutes(10), Duration.ofDays(1), Duration.ofMinutes(10), 99);
  }

  /// The first pause between checks of a corrupt database, which then doubles. It is short because
  /// the repair of a row meets a damaged index just before it rebuilds that index.
  private static final Duration RECHECK_PAUSE_MIN = Duration.ofSeconds(10);

  private static final int CACHE_KIB = 2_048;
  private static final int DETAIL_CHARS_MAX = 200;
  private static final System.Logger LOG = System.getLogger(IntegrityMonitor.class.getName());

  private final Store store;
  private final Path marker;
  private final ProblemRegistry problems;
  private final Schedule schedule;
  private final Semaphore wakeUp = new Semaphore(0);
  private final Thread thread = Thread.ofPlatform().name("integrity").unstarted(this::run);
  private volatile boolean isCorrupt; // written under `this`
  private long reports; // guarded by this
  private volatile boolean closed;

  private IntegrityMonitor(
      Store store, Path database, ProblemRegistry problems, Schedule schedule) {
    this.store = store;
    this.marker = database.resolveSibling(database.getFileName() + "-corrupt");
    this.problems = problems;
    this.schedule = schedule;
  }

  /// Starts a monitor, which must be closed before the store.
  public static IntegrityMonitor start(
      Store store, Path database, ProblemRegistry problems, Schedule schedule) {
    var monitor = new IntegrityMonitor(store, database, problems, schedule);
    if (Files.exists(monitor.marker)) {
      monitor.report("found before the node restarted");
    }
    store.onCorruption(failure -> monitor.report(failure.message()));
    monitor.thread.start();
    return monitor;
  }

  /// Called on the thread that met the damage. The marker is written before that thread continues,
  /// because an error of the writer stops the node.
  private synchronized void report(String detail) {
    reports++;
    if (isCorrupt) {
      return;
    }
    isCorrupt = true;
    raise(detail);
    LOG.log(
        Level.ERROR,
        "the database file is corrupt; the node is unhealthy (see docs/operations/recovery.md)"
            + " reason={0}",
        detail);
    try {
      if (!Files.exists(marker)) {
        Files.createFile(marker);
      }
    } catch (IOException failure) {
      LOG.log(
          Level.WARNING,
          "cannot record that the database is corrupt file={0} reason={1}",
          marker,
          FailureReason.of(failure));
    }
    wakeUp.release();
  }

  private void raise(String detail) {
    problems.raise(ProblemCode.CORRUPT_DATABASE, "the database file is corrupt: " + detail);
  }

  private void run() {
    try {
      Duration pause = schedule.firstScan();
      Duration recheckPause = RECHECK_PAUSE_MIN;
      while (true) {
        var _ = wakeUp.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
        if (closed) {
          return;
        }
        try {
          if (isCorrupt) {
            recheck();
          } else {
            scan();
          }
        } catch (SqliteException failure) { // corruption has been reported by the connection
          LOG.log(Level.DEBUG, "integrity check did not finish reason={0}", failure.message());
        }
        if (isCorrupt) {
          pause = Collections.min(List.of(recheckPause, schedule.recheckInterval()));
          recheckPause = pause.multipliedBy(2);
        } else {
          pause = schedule.scanInterval();
          recheckPause = RECHECK_PAUSE_MIN;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void scan() throws InterruptedException {
    for (String table : tables()) {
      long started = System.nanoTime();
      try {
        String damage = check("quick_check", table);
        if (damage != null) {
          report(damage);
        }
      } catch (SqliteException failure) { // interrupted or dropped; the other tables still count
        LOG.log(Level.DEBUG, "table not scanned table={0} reason={1}", table, failure.message());
      }
      long pauseNanos = schedule.pauseFactor() * (System.nanoTime() - started);
      if (wakeUp.tryAcquire(pauseNanos, TimeUnit.NANOSECONDS)) {
        wakeUp.release();
        return;
      }
    }
  }

  private void recheck() {
    long reportsBefore;
    synchronized (this) {
      reportsBefore = reports;
    }
    for (String table : tables()) {
      String damage = check("integrity_check", table);
      if (damage != null) {
        raise(damage);
        return;
      }
    }
    clearUnlessReportedSince(reportsBefore);
  }

  private synchronized void clearUnlessReportedSince(long reportsBefore) {
    if (reports != reportsBefore) {
      return;
    }
    isCorrupt = false;
    try {
      Files.deleteIfExists(marker);
    } catch (IOException failure) { // the next start checks the database once more
      LOG.log(
          Level.WARNING,
          "cannot delete a file file={0} reason={1}",
          marker,
          FailureReason.of(failure));
    }
    problems.clear(ProblemCode.CORRUPT_DATABASE);
    LOG.log(Level.WARNING, "the database file has passed an integrity check and is intact");
  }

  /// Returns the tables that have pages. Checking `sqlite_schema` includes the free pages.
  private List<String> tables() {
    var names = new ArrayList<>(List.of("sqlite_schema"));
    try (Connection connection = store.openReader()) {
      names.addAll(
          connection
              .query("SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0")
              .texts());
    }
    return names;
  }

  /// Checks a table and its indexes on a new connection, whose cache hides no damage.
  ///
  /// @return a description of the first damage, or null if there is none
  private @Nullable String check(String pragma, String table) {
    ReaderActivity activity = store.addReader("integrity");
    try (Connection connection = store.openReader()) {
      connection.exec("PRAGMA cache_size = -" + CACHE_KIB);
      // Merged rows may violate a CHECK constraint, which is a conflict and not damage.
      connection.exec("PRAGMA ignore_check_constraints = ON");
      connection.stopWhen(() -> closed || activity.isInterrupted());
      activity.begin();
      activity.recordSql("PRAGMA " + pragma);
      String first = connection.query("SELECT * FROM pragma_" + pragma + "(?1)", table).text();
      return first == null || first.equals("ok") ? null : describe(table, first);
    } finally {
      store.removeReader(activity);
    }
  }

  private static String describe(String table, String message) {
    String line = message.replace("*** in database main ***", "").strip().replace('\n', ' ');
    return "table " + table + ": " + line.substring(0, Math.min(line.length(), DETAIL_CHARS_MAX));
  }

  @Override
  public void close() {
    closed = true;
    wakeUp.release();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
