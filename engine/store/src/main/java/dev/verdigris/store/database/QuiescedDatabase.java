package dev.verdigris.store.database;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.connection.Connections;
import java.nio.file.Path;
import java.time.Duration;

/// Blocks all writes to a database and checkpoints its write-ahead log, so that a plain copy of the
/// file is complete. Reads continue, and closing it allows writes again. Confined to one platform
/// thread.
public final class QuiescedDatabase implements AutoCloseable {
  private static final long RETRY_MILLIS = 20;

  private final Connection writer;

  private QuiescedDatabase(Connection writer) {
    this.writer = writer;
  }

  /// Acquires the write lock and checkpoints the log.
  ///
  /// @param timeout how long to wait for the current writer, and then again for readers of an old
  ///     snapshot
  /// @throws dev.verdigris.sqlite.SqliteException with a busy code if a writer holds the lock for
  ///     longer
  /// @throws IllegalStateException if a reader holds an old snapshot for longer
  public static QuiescedDatabase acquire(Path database, Duration timeout)
      throws InterruptedException {
    Connection writer = Connection.open(database, OpenMode.READ_WRITE);
    boolean acquired = false;
    try {
      writer.busyTimeout(timeout);
      writer.exec("BEGIN IMMEDIATE");
      checkpointFully(database, System.nanoTime() + timeout.toNanos());
      acquired = true;
      return new QuiescedDatabase(writer);
    } finally {
      if (!acquired) {
        writer.close();
      }
    }
  }

  private static void checkpointFully(Path database, long deadlineNanos)
      throws InterruptedException {
    try (Connection checkpointer = Connections.checkpointer(database)) {
      Checkpoint result = checkpointer.checkpoint(Checkpoint.Mode.PASSIVE);
      while (!result.complete() || result.copiedFrames() < result.walFrames()) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IllegalStateException(
              "timed out waiting for a long-running reader that prevents the write-ahead log from"
                  + " being copied into the database file");
        }
        Thread.sleep(RETRY_MILLIS);
        result = checkpointer.checkpoint(Checkpoint.Mode.PASSIVE);
      }
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
