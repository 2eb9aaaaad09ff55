package dev.verdigris.store.maintenance;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.concurrent.Threads;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.writer.DiskMonitor;
import dev.verdigris.store.writer.Writer;
import java.io.File;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The background thread of a store. It runs checkpoints, prunes the version log, removes
/// tombstones, and probes whether a failed disk accepts writes again.
public final class MaintenanceThread implements AutoCloseable {

  /// The interval between two passes when nothing triggers one earlier.
  static final long TICK_NANOS = 1_000_000_000;

  /// With less free space, the disk is probed even without writes, so that an idle node reports
  /// that it cannot write. Twice the size of a probe.
  private static final long PROBE_BELOW_FREE_BYTES = 128 << 10;

  /// The interval between two such probes. They may succeed, because some users can write to the
  /// file system's reserved blocks.
  private static final long LOW_SPACE_PROBE_INTERVAL_NANOS = 10_000_000_000L;

  private static final long EXPIRY_INTERVAL_NANOS = Duration.ofHours(1).toNanos();

  private final File file;
  private final Checkpointer checkpointer;
  private final LogPruningTask pruning;
  private final TombstoneGcTask tombstoneGc;
  private final SweepScheduler sweeps;
  private final Writer writer;
  private final DiskMonitor disk;
  private final Thread thread;
  private long lastProbeNanos = System.nanoTime() - LOW_SPACE_PROBE_INTERVAL_NANOS;
  private long lastExpiryNanos = System.nanoTime();
  private volatile boolean closed;

  public MaintenanceThread(
      Path file,
      Checkpointer checkpointer,
      LogPruningTask pruning,
      TombstoneGcTask tombstoneGc,
      Writer writer,
      DiskMonitor disk) {
    this.file = file.toFile();
    this.checkpointer = checkpointer;
    this.pruning = pruning;
    this.tombstoneGc = tombstoneGc;
    this.sweeps = new SweepScheduler(List.of(pruning::step, tombstoneGc::step), System::nanoTime);
    this.writer = writer;
    this.disk = disk;
    this.thread = Thread.ofPlatform().name("maintenance").unstarted(this::loop);
  }

  public void start() {
    thread.start();
  }

  /// Wakes the maintenance thread if a commit has made a checkpoint due. Called on the writer
  /// thread.
  ///
  /// @param walFrames the length of the write-ahead log, including this commit
  public void afterCommit(int walFrames) {
    if (checkpointer.recordCommit(walFrames)) {
      wake();
    }
  }

  /// Triggers a pass immediately. May be called from any thread.
  private void wake() {
    LockSupport.unpark(thread);
  }

  private void loop() {
    try {
      while (!closed) {
        LockSupport.parkNanos(this, runPass());
      }
    } catch (Throwable e) { // Top of the thread: a bug or an unusable database.
      writer.stopWithFailure(e);
    } finally {
      checkpointer.close();
      pruning.close();
      tombstoneGc.close();
    }
  }

  /// Runs one pass.
  ///
  /// @return how long to wait before the next pass
  private long runPass() {
    try {
      disk.recordSpace(DiskSpace.of(file));
      writer.deliverPendingNotifications(); // The thread responsible may still be waiting for its
      // client.
      checkpointer.step();
      probeDiskIfDue();
      if (disk.areCommitsFailing()) {
        return TICK_NANOS;
      }
      expireDiscardedWritesIfDue();
      return sweeps.step(TICK_NANOS);
    } catch (StoreException rejection) { // The writer is closing or its queue is full.
      LOG.log(
          Level.DEBUG,
          "maintenance postponed because the writer is unavailable reason={0}",
          rejection.getMessage());
      return TICK_NANOS;
    } catch (SqliteException failure) {
      if (!failure.isDiskError() && !failure.isBusy()) {
        throw failure;
      }
      disk.commitFailed(failure);
      return TICK_NANOS;
    }
  }

  private void expireDiscardedWritesIfDue() {
    if (System.nanoTime() - lastExpiryNanos >= EXPIRY_INTERVAL_NANOS) {
      lastExpiryNanos = System.nanoTime();
      writer.call(replica -> {
        replica.expireDiscardedWrites(tombstoneGc.collectionTime());
        return true;
      });
    }
  }

  /// Makes a test write if the disk is failing, suspected of failing or almost out of space.
  /// Otherwise an idle node would not notice a failure or a recovery.
  private void probeDiskIfDue() {
    long now = System.nanoTime();
    long sinceLastProbe = now - lastProbeNanos;
    boolean due =
        disk.areCommitsFailing()
            ? sinceLastProbe >= TICK_NANOS
            : sinceLastProbe >= LOW_SPACE_PROBE_INTERVAL_NANOS
                && disk.space().freeBytes() < PROBE_BELOW_FREE_BYTES;
    if (disk.takeSuspicion() || due) {
      lastProbeNanos = now;
      writer.call(replica -> {
        try {
          replica.storage().probeDisk();
          disk.commitSucceeded();
          return true;
        } catch (SqliteException failure) {
          if (!failure.isDiskError()) {
            throw failure;
          }
          disk.commitFailed(failure);
          return false;
        }
      });
    }
  }

  @Override
  public void close() {
    closed = true;
    wake();
    Threads.join(thread);
  }
}
