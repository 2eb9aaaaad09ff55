package dev.verdigris.store;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.connection.Connections;
import java.nio.file.Path;
import java.time.Duration;

/// A database to which nobody can write until this is closed, and of which all is in its one file,
/// so that a copy of the file is whole. Reading goes on. For one platform thread.
public final class QuiescedDatabase implements AutoCloseable {
  private static final long PAUSE_MILLIS = 20;

  private final Connection writer;

  private QuiescedDatabase(Connection writer) {
    this.writer = writer;
  }

  /// @param wait how long to wait, first for who writes and then for who reads an old state
  /// @throws dev.verdigris.sqlite.SqliteException that is busy if somebody writes for longer
  /// @throws IllegalStateException if somebody reads for longer
  public static QuiescedDatabase hold(Path database, Duration wait) throws InterruptedException {
    Connection writer = Connection.open(database, OpenMode.READ_WRITE);
    boolean held = false;
    try {
      writer.busyTimeout(wait);
      writer.exec("BEGIN IMMEDIATE");
      emptyLog(database, System.nanoTime() + wait.toNanos());
      held = true;
      return new QuiescedDatabase(writer);
    } finally {
      if (!held) {
        writer.close();
      }
    }
  }

  private static void emptyLog(Path database, long deadlineNanos) throws InterruptedException {
    try (Connection copier = Connections.checkpointer(database)) {
      Checkpoint done = copier.checkpoint(Checkpoint.Mode.PASSIVE);
      while (!done.complete() || done.copiedFrames() < done.walFrames()) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw new IllegalStateException(
              "somebody reads an old state of the database,"
                  + " which keeps its write-ahead log from being copied into the file");
        }
        Thread.sleep(PAUSE_MILLIS);
        done = copier.checkpoint(Checkpoint.Mode.PASSIVE);
      }
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
