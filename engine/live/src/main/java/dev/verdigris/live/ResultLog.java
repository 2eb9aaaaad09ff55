package dev.verdigris.live;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Path;

/// Copies the write-ahead log of the results into their file beside the live thread, which would
/// otherwise wait for the disk in some of its commits.
///
/// Under steady writing the log does not begin anew by itself, as some of it is always new. When it
/// is long, the live thread copies the little that is left.
final class ResultLog implements WorkerPool.Tools {
  /// Frames after which the log is copied: about 4 MiB.
  static final int COPY_FRAMES = 1_000;

  /// Frames after which it is begun anew. A short log stays in the system's cache; only where the
  /// live thread has to wait for the disk each time is it about 64 MiB.
  static final int RESTART_FRAMES = ResultTables.waitsForDisk() ? 16_000 : COPY_FRAMES;

  private static final System.Logger LOG = System.getLogger(ResultLog.class.getName());

  private final Connection connection;

  ResultLog(Path directory) {
    connection = ResultTables.writer(directory);
  }

  void copy() {
    try {
      connection.checkpoint(Checkpoint.Mode.PASSIVE);
    } catch (SqliteException failure) { // the live thread will meet it where it matters
      LOG.log(System.Logger.Level.WARNING, "live.checkpoint-failed", failure);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
