package dev.verdigris.sqlite;

/// The result of a WAL checkpoint.
///
/// @param complete false if a reader or writer prevented the checkpoint from completing
/// @param walFrames the number of frames in the write-ahead log, or -1 if the database has none
/// @param copiedFrames the number of those frames that are now in the database file, or -1
public record Checkpoint(boolean complete, int walFrames, int copiedFrames) {

  /// The checkpoint mode.
  ///
  /// Sources: sqlite.org/c3ref/wal_checkpoint_v2.html.
  public enum Mode {
    /// Copies as many frames as possible without waiting for readers or writers.
    PASSIVE(0),
    /// Waits for writers, then copies everything.
    FULL(1),
    /// Like `FULL`, then waits for readers so that the next writer restarts the log from the
    /// beginning.
    RESTART(2),
    /// Like `RESTART`, then truncates the log to zero bytes.
    TRUNCATE(3);

    final int code;

    Mode(int code) {
      this.code = code;
    }
  }
}
