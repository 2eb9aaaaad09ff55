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

/// When the version log is pruned. The maintenance thread's, but for the figures.
///
/// A sweep looks at the whole log, in steps, on a connection of its own; the writer is only asked
/// to remove what was found. The next one begins when as many bytes have been written to the log as
/// the last one kept, also if that was before a restart, and enough of them tell of rows that were
/// there before. So the log has about twice the size it needs at most, and however large it is, an
/// entry written pays for one look. Where rows are only added nothing is looked at, unless the node
/// restarts: it does not remember what was counted. A log that was never looked at is taken for
/// needed.
public final class LogPruning implements AutoCloseable {

  /// Smaller logs are not worth a sweep.
  public static final long SWEEP_BYTES_MIN = 256 * 1024;

  /// A sweep is worth it from where one in so many bytes of the log may have been overwritten.
  /// Who deletes rows and inserts them again overwrites twice what is counted: half of the log.
  private static final int OVERWRITTEN_SHARE_MIN = 4;

  /// Between two steps, as a multiple of what the last one took: a tenth of one core at most.
  private static final int PAUSE_FACTOR = 9;

  /// One page cache for one look after the other.
  private static final int CACHE_KIB = 2 * 1024;

  private final Connection connection;
  private final LogPruner pruner;
  private final Writer writer;
  private final Supplier<VersionLog.Growth> log;
  private final LongAdder prunedBytes = new LongAdder();
  private LogPruner.@Nullable Position at;

  /// What this sweep has kept so far, or what the last one did.
  private long keptBytes;

  private boolean isWanted;

  /// What `log` had grown by when the last sweep began.
  private VersionLog.Growth before;

  /// @param log what it has grown by
  public LogPruning(Path file, Writer writer, Supplier<VersionLog.Growth> log) {
    this.connection = Connections.plainReader(file, CACHE_KIB);
    this.pruner = new LogPruner(new EngineSql(connection));
    this.writer = writer;
    this.log = log;
    long storedBytes = pruner.storedBytes();
    long kept = pruner.keptBytes();
    this.keptBytes = kept < 0 ? storedBytes : kept;
    // What all those bytes told of was not written down.
    long since = storedBytes - keptBytes;
    VersionLog.Growth now = log.get();
    this.before = new VersionLog.Growth(now.bytes() - since, now.overwriting() - since);
  }

  /// Has a sweep begin, however little was written: what it looks for has been removed elsewhere.
  public void sweepSoon() {
    isWanted = true;
  }

  /// Does the next step if one is due.
  ///
  /// @return how long to wait for the one after it; at most `longestNanos`
  long step(long longestNanos) {
    LogPruner.Position from = at != null ? at : begin();
    if (from == null) {
      return longestNanos;
    }
    long started = System.nanoTime();
    LogPruner.Found found = pruner.look(from, StorageControl.LOG_ENTRIES_PER_STEP);
    at = found.next();
    keptBytes += found.keptBytes();
    boolean end = at == null;
    if (end || !found.isEmpty()) {
      writer.call(
          replica -> {
            replica.storage().pruneLog(found);
            if (end) {
              replica.storage().saveLogBytesKept(keptBytes);
            }
            return true;
          });
    }
    prunedBytes.add(found.prunedBytes());
    return Math.min(longestNanos, PAUSE_FACTOR * (System.nanoTime() - started));
  }

  /// @return where the next sweep begins; null if none is due
  private LogPruner.@Nullable Position begin() {
    VersionLog.Growth now = log.get();
    if (!isWanted
        && !isWorthIt(
            keptBytes, now.bytes() - before.bytes(), now.overwriting() - before.overwriting())) {
      return null;
    }
    isWanted = false;
    before = now;
    keptBytes = 0;
    return LogPruner.Position.START;
  }

  /// @param kept bytes of the log that the last sweep left
  /// @param written bytes since
  /// @param overwriting see [VersionLog.Growth]
  public static boolean isWorthIt(long kept, long written, long overwriting) {
    return written >= Math.max(kept, SWEEP_BYTES_MIN)
        && overwriting >= (kept + written) / OVERWRITTEN_SHARE_MIN;
  }

  /// Bytes of chunks that were taken out of the log, or made smaller. On any thread.
  public long prunedBytes() {
    return prunedBytes.sum();
  }

  @Override
  public void close() {
    connection.close();
  }
}
