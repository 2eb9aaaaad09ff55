package dev.verdigris.store.maintenance;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.Threads;
import dev.verdigris.store.writer.DiskWatch;
import dev.verdigris.store.writer.Writer;
import java.io.File;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// The thread that looks after the database beside the work on it: checkpoints, pruning of the
/// version log, removing of tombstones, rows that others have left without a parent, and whether a
/// disk that failed takes writes again.
public final class Maintenance implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Store.class.getName());

  /// Between two looks while nothing calls for one.
  static final long TICK_NANOS = 1_000_000_000;

  /// With less room than this the disk is tried though nobody writes, so that an idle node knows
  /// that it cannot. Twice what a trial takes.
  private static final long ROOM_BYTES_MIN = 128 << 10;

  /// Between two such trials: to those that may use the reserve of the file system it has room.
  private static final long SHORT_OF_ROOM_NANOS = 10_000_000_000L;

  private final File file;
  private final Checkpointer checkpointer;
  private final LogPruning pruning;
  private final Reaping reaping;
  private final Sweeps sweeps;
  private final OrphanResolver settling;
  private final Writer writer;
  private final DiskWatch disk;
  private final Thread thread;
  private long probedNanos = System.nanoTime() - SHORT_OF_ROOM_NANOS;
  private volatile boolean closed;

  public Maintenance(
      Path file,
      Checkpointer checkpointer,
      LogPruning pruning,
      Reaping reaping,
      OrphanResolver settling,
      Writer writer,
      DiskWatch disk) {
    this.file = file.toFile();
    this.checkpointer = checkpointer;
    this.pruning = pruning;
    this.reaping = reaping;
    this.sweeps = new Sweeps(List.of(pruning::step, reaping::step), System::nanoTime);
    this.settling = settling;
    this.writer = writer;
    this.disk = disk;
    this.thread = Thread.ofPlatform().name("maintenance").unstarted(this::loop);
  }

  public void start() {
    thread.start();
  }

  /// Wakes the maintenance thread if a commit has made a checkpoint due. Called on the writer thread.
  ///
  /// @param walFrames the length of the write-ahead log, including this commit
  public void afterCommit(int walFrames) {
    if (checkpointer.committed(walFrames)) {
      wake();
    }
  }

  /// Has it look at once. From any thread.
  private void wake() {
    LockSupport.unpark(thread);
  }

  private void loop() {
    try {
      while (!closed) {
        LockSupport.parkNanos(this, look());
      }
    } catch (Throwable e) { // the root of the thread: a bug, or a database that is unfit
      writer.die(e);
    } finally {
      checkpointer.close();
      pruning.close();
      reaping.close();
    }
  }

  /// @return how long to wait for the next
  private long look() {
    try {
      disk.sees(DiskSpace.of(file));
      writer.announce(); // who should have may still wait for their client
      checkpointer.step();
      probe();
      if (disk.failsCommits()) {
        return TICK_NANOS;
      }
      settling.step();
      return sweeps.step(TICK_NANOS);
    } catch (StoreException refused) { // the writer is closing, or has too much waiting
      LOG.log(Level.DEBUG, "maintenance waits for the writer reason={0}", refused.getMessage());
      return TICK_NANOS;
    } catch (SqliteException failure) {
      if (!failure.isOfDisk() && !failure.isBusy()) {
        throw failure;
      }
      disk.commitFailed(failure);
      return TICK_NANOS;
    }
  }

  /// Writes something while the disk is believed not to take it, since nobody else may want to,
  /// and when it is suspected of that or has no room.
  private void probe() {
    long now = System.nanoTime();
    long pause = now - probedNanos;
    boolean due =
        disk.failsCommits()
            ? pause >= TICK_NANOS
            : pause >= SHORT_OF_ROOM_NANOS && disk.room().freeBytes() < ROOM_BYTES_MIN;
    if (disk.takeSuspicion() || due) {
      probedNanos = now;
      writer.call(
          replica -> {
            try {
              replica.storage().probeDisk();
              disk.committed();
              return true;
            } catch (SqliteException failure) {
              if (!failure.isOfDisk()) {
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
