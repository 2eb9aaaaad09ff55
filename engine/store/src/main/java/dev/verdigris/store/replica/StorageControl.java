package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.versions.LogPruner;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.FeedListener;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.connection.Connections;
import java.time.Duration;
import java.util.function.IntConsumer;

/// Manages the disk space and memory of a replica: checkpoints, version log pruning, the page cache
/// and disk probes.
public final class StorageControl {
  /// The number of version log entries that one pruning step scans, which takes a few milliseconds.
  /// A step may exceed it by one chunk.
  public static final int LOG_ENTRIES_PER_STEP = 1_000;

  /// How long a truncating checkpoint waits for live queries to catch up with the writer. Until the
  /// write-ahead log exceeds its threshold, they are allowed to block checkpoints.
  private static final Duration FEED_LISTENER_TIMEOUT = Duration.ofSeconds(5);

  private final TransactionManager transactions;
  private final Engine engine;
  private final Connection connection;

  StorageControl(TransactionManager transactions, Engine engine) {
    this.transactions = transactions;
    this.engine = engine;
    this.connection = transactions.connection();
  }

  /// Applies the page cache size and the durability of `config`.
  ///
  /// @param walBytesKept the size to which the write-ahead log file is truncated when it restarts
  public void reconfigure(ReplicaConfig config, long walBytesKept) {
    Connections.reconfigure(connection, config);
    connection.exec("PRAGMA journal_size_limit = " + walBytesKept);
  }

  /// Disables SQLite's automatic checkpoints. The caller becomes responsible for checkpoints.
  ///
  /// @param afterCommit see [Connection#afterCommit]
  /// @param walBytesKept the size to which the write-ahead log file is truncated when it restarts
  public void disableAutoCheckpoints(IntConsumer afterCommit, long walBytesKept) {
    connection.exec("PRAGMA journal_size_limit = " + walBytesKept);
    connection.afterCommit(afterCommit);
  }

  /// Copies the write-ahead log into the database file. Writes are blocked meanwhile.
  ///
  /// @param readerTimeout how long to wait for readers that still use the log
  /// @return false if a reader still uses the log
  public boolean checkpoint(Checkpoint.Mode mode, Duration readerTimeout) {
    connection.busyTimeout(readerTimeout);
    Duration listenerTimeout =
        mode == Checkpoint.Mode.TRUNCATE ? FEED_LISTENER_TIMEOUT : readerTimeout;
    FeedListener listener = transactions.feedListener();
    boolean released = listener == null || listener.releaseSnapshots(listenerTimeout);
    try {
      return released && connection.checkpoint(mode).complete();
    } finally {
      connection.busyTimeout(Connections.BUSY_TIMEOUT);
      if (listener != null) {
        listener.reacquireSnapshot();
      }
    }
  }

  /// Scans the whole version log and removes the entries that have been overwritten.
  public void pruneWholeLog() {
    var pruner = new LogPruner(engine.sql());
    LogPruner.Position position = LogPruner.Position.START;
    while (position != null) {
      LogPruner.ScanResult found = pruner.scan(position, LOG_ENTRIES_PER_STEP);
      if (!found.isEmpty()) {
        pruneLog(found);
      }
      position = found.next();
    }
  }

  /// Removes the version log entries that a scan has found.
  public void pruneLog(LogPruner.ScanResult found) {
    transactions.inTransaction(() -> engine.prune(found));
  }

  /// Stores the size of the version log after a sweep; see [LogPruner#keptBytes].
  public void saveLogBytesKept(long bytes) {
    transactions.inTransaction(() -> engine.saveLogKeptBytes(bytes));
  }

  /// See [Engine#logGrowth].
  public VersionLog.Growth logGrowth() {
    return engine.logGrowth();
  }

  /// Writes some data and deletes it again, to test whether the disk accepts writes.
  public void probeDisk() {
    transactions.inTransaction(engine::writeProbe);
    transactions.inTransaction(engine::dropWriteProbe);
  }

  /// Frees the page cache and the buffers of the last transaction.
  public void releaseMemory() {
    engine.clearCaptured();
    Connections.releaseMemory(connection);
  }
}
