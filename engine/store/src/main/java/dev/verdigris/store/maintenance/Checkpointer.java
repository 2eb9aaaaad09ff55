package dev.verdigris.store.maintenance;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.WalStats;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.writer.DiskMonitor;
import dev.verdigris.store.writer.Writer;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// Keeps the write-ahead log (WAL) short by running checkpoints in the background instead of in a
/// client's commit. Confined to the maintenance thread unless documented otherwise.
///
/// 1. When the WAL has grown by [#PASSIVE_FRAMES], or has uncopied frames and the writer is idle, a
/// passive checkpoint copies them into the database file while reads and writes continue.
/// 2. SQLite restarts the WAL when all of it has been copied and no reader uses it. Under a steady
/// write load that never happens, because the writer stays ahead of the checkpoint. At
/// [WalPolicy#restartBytes], the writer therefore copies the small remainder between two
/// transactions.
/// 3. A reader with an old snapshot blocks both steps. At [WalPolicy#thresholdBytes] it is logged.
/// At [WalPolicy#INTERRUPT_FACTOR] times that size it is interrupted, if it is a client query in
/// this process.
///
/// See sqlite.org/wal.html, "Avoiding Excessively Large WAL Files".
public final class Checkpointer implements AutoCloseable {
  /// 32 MiB of pages, half the usual maximum size of the WAL. While a checkpoint syncs its files,
  /// the file system can stall appends to the WAL. With SQLite's default of 1,000 pages, a busy
  /// node would stall several times per second.
  static final int PASSIVE_FRAMES = 8_000;

  /// The writer counts as idle when the WAL has not grown for this long. Shorter than the interval
  /// between two scheduled maintenance passes.
  private static final long WRITER_IDLE_NANOS = MaintenanceThread.TICK_NANOS / 2;

  /// The number of extra passive checkpoints before the writer copies the remainder.
  private static final int CATCH_UP_ROUNDS = 3;

  /// The minimum interval between two attempts to restart the WAL.
  static final long RESTART_INTERVAL_NANOS = 1_000_000_000;

  /// How long the writer waits for readers to finish, unless a long-running reader is known.
  static final Duration READER_TIMEOUT = Duration.ofMillis(50);

  /// The minimum interval between two warnings about a reader in another process.
  private static final long EXTERNAL_READER_WARNING_INTERVAL_NANOS = 60_000_000_000L;

  private static final int FRAME_HEADER_BYTES = 24;

  private final Connection connection;
  private final List<ReaderActivity> readers;
  private final Writer writer;
  private final DiskMonitor disk;
  private final WalPrefetcher prefetcher;
  private final int frameBytes;
  private final Set<ReaderActivity.Job> reported = new HashSet<>();
  private int previousFrames = -1;
  private long lastGrowthNanos;
  private long lastRestartAttemptNanos = System.nanoTime() - RESTART_INTERVAL_NANOS;
  private long lastExternalReaderWarningNanos =
      System.nanoTime() - EXTERNAL_READER_WARNING_INTERVAL_NANOS;

  private volatile WalPolicy policy;

  // Shared with the writer thread.
  private volatile int walFrames;
  private volatile int copiedFrames;
  private volatile int passiveAtFrames = PASSIVE_FRAMES;

  // Shared with the threads that read statistics.
  private final LongAdder passiveCheckpoints = new LongAdder();
  private final LongAdder restarts = new LongAdder();
  private final LongAdder blockedRestarts = new LongAdder();
  private final LongAdder readersReported = new LongAdder();
  private final LongAdder readersInterrupted = new LongAdder();

  /// @param readers the readers that may hold an old snapshot
  public Checkpointer(
      Path file, WalPolicy policy, List<ReaderActivity> readers, Writer writer, DiskMonitor disk) {
    this.connection = Connections.checkpointer(file);
    this.policy = policy;
    this.readers = readers;
    this.writer = writer;
    this.disk = disk;
    this.prefetcher = new WalPrefetcher(file);
    frameBytes = (int) connection.query("PRAGMA page_size").number() + FRAME_HEADER_BYTES;
  }

  /// Replaces the policy. May be called from any thread.
  public void setPolicy(WalPolicy newPolicy) {
    policy = newPolicy;
  }

  /// Records a commit. Called on the writer thread.
  ///
  /// @param frames the length of the WAL, including this commit
  /// @return whether [#step] has work to do
  boolean recordCommit(int frames) {
    if (frames < walFrames) { // The WAL was restarted.
      copiedFrames = 0;
      passiveAtFrames = PASSIVE_FRAMES;
    }
    walFrames = frames;
    return frames >= passiveAtFrames || prefetcher.isDue(walBytes());
  }

  /// Runs the checkpoints that are due.
  ///
  /// @throws SqliteException if the database is unusable
  void step() {
    int frames = walFrames;
    prefetcher.prefetch(walBytes());
    if (frames != previousFrames) {
      lastGrowthNanos = System.nanoTime();
    }
    boolean writerIdle = System.nanoTime() - lastGrowthNanos >= WRITER_IDLE_NANOS;
    boolean firstPass = previousFrames < 0; // A crash may have left frames in the WAL.
    previousFrames = frames;
    try {
      if (firstPass || frames >= passiveAtFrames || writerIdle && copiedFrames < frames) {
        runPassiveCheckpoint();
        disk.checkpointSucceeded();
      }
      long now = System.nanoTime();
      if (walBytes() >= policy.restartBytes()
          && now - lastRestartAttemptNanos >= RESTART_INTERVAL_NANOS) {
        lastRestartAttemptNanos = now;
        catchUp();
        restartWal(now);
        disk.checkpointSucceeded();
      }
    } catch (SqliteException failure) {
      if (failure.isDiskError()) {
        disk.checkpointFailed(failure);
      } else if (!failure.isBusy()) {
        throw failure;
      }
    }
  }

  private void runPassiveCheckpoint() {
    Checkpoint result = connection.checkpoint(Checkpoint.Mode.PASSIVE);
    passiveCheckpoints.increment();
    if (result.complete() && result.copiedFrames() >= 0) {
      walFrames = Math.max(walFrames, result.walFrames());
      copiedFrames = result.copiedFrames();
    }
    passiveAtFrames = Math.max(copiedFrames, walFrames) + PASSIVE_FRAMES;
  }

  /// Reduces what the writer has to copy and sync. Each round is shorter than the previous one, so
  /// fewer new frames arrive during it.
  private void catchUp() {
    for (int round = 0; round < CATCH_UP_ROUNDS && copiedFrames < walFrames; round++) {
      runPassiveCheckpoint();
      connection.sync();
    }
  }

  /// Makes the writer copy the remaining frames and restart the WAL.
  private void restartWal(long now) {
    boolean overThreshold = walBytes() >= policy.thresholdBytes();
    List<ReaderActivity.Job> blockers = longReaders(now);
    Duration wait = blockers.isEmpty() ? READER_TIMEOUT : Duration.ZERO;
    boolean restarted =
        writer.call(replica -> {
          boolean completed =
              replica
                  .storage()
                  .checkpoint(
                      overThreshold ? Checkpoint.Mode.TRUNCATE : Checkpoint.Mode.RESTART, wait);
          if (completed) {
            walFrames = 0;
            copiedFrames = 0;
            passiveAtFrames = PASSIVE_FRAMES;
          }
          return completed;
        });
    if (restarted) {
      restarts.increment();
      reported.clear();
    } else {
      blockedRestarts.increment();
      if (overThreshold) {
        handleBlockedRestart(blockers, now);
      }
    }
  }

  private void handleBlockedRestart(List<ReaderActivity.Job> blockers, long now) {
    boolean shouldInterrupt = walBytes() >= WalPolicy.INTERRUPT_FACTOR * policy.thresholdBytes();
    for (ReaderActivity.Job job : blockers) {
      if (reported.add(job)) {
        readersReported.increment();
        LOG.log(
            Level.WARNING,
            "long-running query blocks write-ahead log truncation reader={0} seconds={1,number,#}"
                + " wal_bytes={2,number,#} sql={3}",
            job.reader(),
            job.seconds(now),
            walBytes(),
            job.sql());
      }
    }
    if (shouldInterrupt) {
      for (ReaderActivity reader : readers) {
        interruptIfBlocking(reader, blockers, now);
      }
    }
    boolean hasLocalReader =
        !blockers.isEmpty()
            || readers.stream()
                .map(ReaderActivity::current)
                .anyMatch(job -> job != null && job.startedNanos() < now);
    if (!hasLocalReader
        && now - lastExternalReaderWarningNanos >= EXTERNAL_READER_WARNING_INTERVAL_NANOS) {
      lastExternalReaderWarningNanos = now;
      LOG.log(
          Level.WARNING,
          "write-ahead log truncation is blocked, probably by a reader in another process"
              + " wal_bytes={0}",
          walBytes());
    }
  }

  private void interruptIfBlocking(ReaderActivity reader, List<ReaderActivity.Job> jobs, long now) {
    ReaderActivity.Job job = reader.current();
    if (job != null && jobs.contains(job) && reader.interrupt(job)) {
      readersInterrupted.increment();
      LOG.log(
          Level.WARNING,
          "query interrupted because the write-ahead log is too large reader={0}"
              + " seconds={1,number,#} wal_bytes={2,number,#} sql={3}",
          job.reader(),
          job.seconds(now),
          walBytes(),
          job.sql());
    }
  }

  private List<ReaderActivity.Job> longReaders(long nowNanos) {
    var found = new ArrayList<ReaderActivity.Job>();
    for (ReaderActivity reader : readers) {
      ReaderActivity.Job job = reader.current();
      if (job != null && nowNanos - job.startedNanos() >= policy.longReader().toNanos()) {
        found.add(job);
      }
    }
    return found;
  }

  /// Checkpoints and truncates the log on the writer thread. May be called from any thread.
  ///
  /// @return false if a reader still uses the log after `readerTimeout`
  public boolean truncate(Duration readerTimeout) {
    return writer.callLocal(
        Deadline.NONE,
        replica -> replica.storage().checkpoint(Checkpoint.Mode.TRUNCATE, readerTimeout));
  }

  /// Returns whether few enough frames remain that copying them is fast. Thread-safe.
  boolean isNearlyCopied() {
    return walFrames - copiedFrames < PASSIVE_FRAMES;
  }

  /// Returns the used size of the WAL; its file may be larger. Thread-safe, as is [#stats].
  private long walBytes() {
    return (long) walFrames * frameBytes;
  }

  public WalStats stats() {
    return new WalStats(
        walBytes(),
        passiveCheckpoints.sum(),
        restarts.sum(),
        blockedRestarts.sum(),
        longReaders(System.nanoTime()).size(),
        readersReported.sum(),
        readersInterrupted.sum());
  }

  @Override
  public void close() {
    connection.close();
  }
}
