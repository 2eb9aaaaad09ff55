package dev.verdigris.live;

import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Path;
import java.time.Duration;

/// Checkpoints the write-ahead log of the results database on a separate thread. Otherwise some
/// commits of the live thread would wait for the disk.
///
/// Under continuous writes the log never restarts automatically, because it always has new frames.
/// When it grows long, the live thread checkpoints the few remaining frames and restarts it.
final class ResultCheckpointer implements WorkerPool.Resources {
  /// The number of frames that triggers a checkpoint: about 4 MiB.
  static final int CHECKPOINT_FRAMES = 1_000;

  /// The number of frames that triggers a restart. A short log stays in the operating system's page
  /// cache. The limit is about 64 MiB only if each restart makes the live thread wait for fsync.
  static final int RESTART_FRAMES = ResultTables.syncsWrites() ? 16_000 : CHECKPOINT_FRAMES;

  /// The number of frames at which the live thread waits for the checkpoint, and then for readers,
  /// which may otherwise overlap indefinitely.
  static final int OVERSIZED_FRAMES = RESTART_FRAMES + 8_000;

  /// The size to which the WAL file is truncated when it restarts.
  static final long WAL_FILE_BYTES = 2L * 4096 * RESTART_FRAMES;

  /// How long a restart waits for readers. They never wait for a client while they hold a snapshot.
  static final Duration READER_WAIT = Duration.ofMillis(50);

  private static final System.Logger LOG = System.getLogger(ResultCheckpointer.class.getName());

  private final Connection connection;

  ResultCheckpointer(Path directory) {
    connection = ResultTables.writer(directory);
  }

  /// @param syncsChanges see [ResultWriter#syncsChanges]
  void checkpoint(boolean syncsChanges) {
    try {
      ResultTables.setSynchronous(connection, syncsChanges);
      connection.checkpoint(Checkpoint.Mode.PASSIVE);
      // If the error persists, the live thread will encounter and handle it.
    } catch (SqliteException failure) {
      LOG.log(System.Logger.Level.WARNING, "checkpoint of live query results failed", failure);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
