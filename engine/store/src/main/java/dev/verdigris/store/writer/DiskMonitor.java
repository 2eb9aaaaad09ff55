package dev.verdigris.store.writer;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Tracks whether commits and checkpoints succeed, and the free disk space. Thread-safe.
///
/// Commits and checkpoints are tracked separately. A full disk may still accept commits into the
/// reused part of the write-ahead log while every checkpoint fails.
public final class DiskMonitor {

  private final FailureState commits = new FailureState("commits");
  private final FailureState checkpoints = new FailureState("checkpoints");
  private volatile boolean suspected;
  private volatile DiskSpace space = new DiskSpace(0, 0);
  private boolean lowSpaceLogged; // Confined to the maintenance thread.

  /// The failure state of one kind of write.
  private static final class FailureState {
    private final String operation;
    private volatile Health.@Nullable Unhealthy current;

    FailureState(String operation) {
      this.operation = operation;
    }

    synchronized void recordFailure(SqliteException failure) {
      if (current == null) {
        current =
            new Health.Unhealthy(
                Instant.now(),
                "disk writes are failing for " + operation + ": " + failure.message());
        LOG.log(
            Level.ERROR,
            "disk writes are failing; the node is unhealthy operation={0} code={1} reason={2}",
            operation,
            failure.extendedCode(),
            failure.message());
      }
    }

    void recordSuccess() {
      if (current != null) {
        recordRecovery();
      }
    }

    private synchronized void recordRecovery() {
      Health.Unhealthy previous = current;
      if (previous != null) {
        current = null;
        LOG.log(
            Level.WARNING,
            "disk writes succeed again operation={0} unhealthy_seconds={1,number,#}",
            operation,
            Duration.between(previous.since(), Instant.now()).toSeconds());
      }
    }
  }

  /// Records that a write failed before its commit. That does not prove a disk failure: SQLite also
  /// reports a full disk when a table has run out of rowids.
  void suspectDiskFailure(Throwable thrown) {
    suspected |= findDiskError(thrown) != null;
  }

  /// Returns whether [#suspectDiskFailure] has seen a reason to probe the disk since the last call.
  public boolean takeSuspicion() {
    boolean previous = suspected;
    suspected = false;
    return previous;
  }

  /// Records a failed commit.
  public void commitFailed(Throwable thrown) {
    SqliteException diskError = findDiskError(thrown);
    if (diskError != null) {
      commits.recordFailure(diskError);
    }
  }

  public void commitSucceeded() {
    commits.recordSuccess();
  }

  public boolean areCommitsFailing() {
    return commits.current != null;
  }

  public void checkpointFailed(SqliteException failure) {
    checkpoints.recordFailure(failure);
  }

  public void checkpointSucceeded() {
    checkpoints.recordSuccess();
  }

  /// Records the current free space. Logs one warning when the disk is nearly full, and no further
  /// one until the free space has reached twice the threshold.
  public void recordSpace(DiskSpace measured) {
    space = measured;
    if (!measured.isNearlyFull()) {
      lowSpaceLogged &= measured.freeBytes() < 2 * measured.warningThresholdBytes();
    } else if (!lowSpaceLogged) {
      lowSpaceLogged = true;
      LOG.log(
          Level.WARNING,
          "database disk is nearly full; writes fail once it is full free_mib={0,number,#}"
              + " total_mib={1,number,#}",
          measured.freeBytes() >> 20,
          measured.totalBytes() >> 20);
    }
  }

  public DiskSpace space() {
    return space;
  }

  public Health health() {
    Health.Unhealthy commit = commits.current;
    Health.Unhealthy checkpoint = checkpoints.current;
    return commit != null ? commit : checkpoint != null ? checkpoint : new Health.Healthy();
  }

  /// Returns the disk error among the causes of `thrown`, or null if there is none.
  private static @Nullable SqliteException findDiskError(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof SqliteException failure && failure.isDiskError()) {
        return failure;
      }
    }
    return null;
  }
}
