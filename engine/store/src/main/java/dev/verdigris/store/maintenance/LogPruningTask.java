package dev.verdigris.store.maintenance;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.versions.LogPruner;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.StorageControl;
import dev.verdigris.store.writer.Writer;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Schedules the pruning of the version log. Confined to the maintenance thread, except for the
/// statistics.
///
/// A sweep scans the whole log in steps, on its own connection, and uses the writer only to remove
/// what it has found. The next sweep starts when the log has grown by as many bytes as the last
/// sweep kept, even across a restart, and enough of those bytes overwrite existing rows. The log is
/// therefore at most about twice its necessary size, and the amortized cost is one scanned entry
/// per entry written. An insert-only workload triggers no sweep, except after a restart, because
/// the count of overwriting bytes is not stored. A log that has never been swept is assumed to
/// contain no obsolete entries.
public final class LogPruningTask implements AutoCloseable {

  /// A smaller log is not worth a sweep.
  public static final long SWEEP_BYTES_MIN = 256 * 1024;

  /// A sweep is worthwhile once a quarter of the log may have been overwritten. Deleting and
  /// reinserting rows overwrites twice the counted bytes, which is then half of the log.
  private static final int OVERWRITTEN_SHARE_DIVISOR = 4;

  /// The pause between two steps, as a multiple of the last step's duration. It limits the sweep to
  /// 10 % of one core.
  private static final int PAUSE_FACTOR = 9;

  /// A small page cache is enough for a sequential scan.
  private static final int CACHE_KIB = 2 * 1024;

  private final Connection connection;
  private final LogPruner pruner;
  private final Writer writer;
  private final Supplier<VersionLog.Growth> logGrowth;
  private final LongAdder prunedBytes = new LongAdder();
  private LogPruner.@Nullable Position position;

  /// The bytes kept so far by the current sweep, or in total by the last one.
  private long keptBytes;

  private boolean sweepRequested;

  /// The value of `logGrowth` when the last sweep started.
  private VersionLog.Growth growthAtLastSweep;

  /// @param logGrowth returns how much the version log has grown
  public LogPruningTask(Path file, Writer writer, Supplier<VersionLog.Growth> logGrowth) {
    this.connection = Connections.internalReader(file, CACHE_KIB);
    this.pruner = new LogPruner(new EngineSql(connection));
    this.writer = writer;
    this.logGrowth = logGrowth;
    long storedBytes = pruner.storedBytes();
    long kept = pruner.keptBytes();
    this.keptBytes = kept < 0 ? storedBytes : kept;
    // It is not stored how many of these bytes overwrite rows, so assume that all do.
    long bytesSinceSweep = storedBytes - keptBytes;
    VersionLog.Growth growth = logGrowth.get();
    this.growthAtLastSweep =
        new VersionLog.Growth(
            growth.bytes() - bytesSinceSweep, growth.overwriting() - bytesSinceSweep);
    Connections.releaseMemoryAndSchema(connection);
  }

  /// Requests a sweep regardless of growth, because removing tombstones has made log entries
  /// obsolete.
  public void requestSweep() {
    sweepRequested = true;
  }

  /// Runs the next step if one is due.
  ///
  /// @return how long to wait before the following step, at most `maxWaitNanos`
  long step(long maxWaitNanos) {
    LogPruner.Position from = position != null ? position : startSweepIfDue();
    if (from == null) {
      return maxWaitNanos;
    }
    long started = System.nanoTime();
    LogPruner.ScanResult found = pruner.scan(from, StorageControl.LOG_ENTRIES_PER_STEP);
    position = found.next();
    keptBytes += found.keptBytes();
    boolean finished = position == null;
    if (finished) {
      Connections.releaseMemoryAndSchema(connection);
    }
    if (finished || !found.isEmpty()) {
      writer.call(replica -> {
        replica.storage().pruneLog(found);
        if (finished) {
          replica.storage().saveLogBytesKept(keptBytes);
        }
        return true;
      });
    }
    prunedBytes.add(found.prunedBytes());
    return Math.min(maxWaitNanos, PAUSE_FACTOR * (System.nanoTime() - started));
  }

  /// Starts a sweep if one is due.
  ///
  /// @return the start position, or null if no sweep is due
  private LogPruner.@Nullable Position startSweepIfDue() {
    VersionLog.Growth growth = logGrowth.get();
    if (!sweepRequested
        && !isSweepWorthwhile(
            keptBytes,
            growth.bytes() - growthAtLastSweep.bytes(),
            growth.overwriting() - growthAtLastSweep.overwriting())) {
      return null;
    }
    sweepRequested = false;
    growthAtLastSweep = growth;
    keptBytes = 0;
    return LogPruner.Position.START;
  }

  /// @param kept the size of the log after the last sweep, in bytes
  /// @param written the bytes written since then
  /// @param overwriting see [VersionLog.Growth]
  public static boolean isSweepWorthwhile(long kept, long written, long overwriting) {
    return written >= Math.max(kept, SWEEP_BYTES_MIN)
        && overwriting >= (kept + written) / OVERWRITTEN_SHARE_DIVISOR;
  }

  /// Returns the bytes freed by removing or shrinking chunks. Thread-safe.
  public long prunedBytes() {
    return prunedBytes.sum();
  }

  @Override
  public void close() {
    connection.close();
  }
}
