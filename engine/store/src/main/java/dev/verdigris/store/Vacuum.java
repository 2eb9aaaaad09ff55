package dev.verdigris.store;

import dev.verdigris.sqlite.SqliteException;
import java.time.Duration;

/// Returns the free pages of a database file to the file system while the node is running. Without
/// it, SQLite keeps those pages for later writes. An instance can be run once.
///
/// 1. All rows are copied into a file next to the database.
/// 2. That file's contents replace the database in one transaction, so a crash leaves either the
///    old or the new contents. Writes are blocked during steps 1 and 2, and reads continue.
/// 3. The write-ahead log is checkpointed and truncated, which shrinks the file. Writes continue.
///
/// SQLite's `VACUUM` is not used because it would change the rowids of tables without a primary
/// key, and stores its copy in the system's temporary directory. `incremental_vacuum` would not
/// block writes, but it searches the freelist for every page. With 1 GB of free pages that takes
/// 0.3 ms per page, and the cost grows with their number.
public interface Vacuum {
  /// The unused pages of a database file, which SQLite keeps for later writes.
  record FreePages(long count, long bytes) {}

  /// The current step of a vacuum.
  enum Stage {
    /// Waiting for the writer.
    WAITING,
    /// Step 1: copying the rows.
    COPYING,
    /// Step 2: replacing the database's contents.
    REPLACING,
    /// Step 3: truncating the files.
    CUTTING
  }

  /// The progress within a stage.
  ///
  /// @param doneBytes the bytes processed so far
  /// @param totalBytes the total to process, or 0 if the stage cannot be measured
  record Progress(Stage stage, long doneBytes, long totalBytes) {}

  /// The result of a vacuum.
  sealed interface Outcome {
    /// The database was compacted.
    ///
    /// @param isTruncated false if the file has not shrunk yet because a reader still uses the old
    ///     contents; it then shrinks automatically later
    record Done(long bytesBefore, long bytesAfter, Duration writersWaited, boolean isTruncated)
        implements Outcome {}

    /// The disk lacks space for the copy and an equally large write-ahead log. The database is
    /// unchanged.
    record InsufficientSpace(long neededBytes, long freeBytes) implements Outcome {}

    /// The vacuum was stopped or would have blocked writes for too long. The database is unchanged.
    record Abandoned(Progress progress) implements Outcome {}
  }

  /// Runs the vacuum and waits for it. May be called from any thread.
  ///
  /// @throws SqliteException if the disk fails or is full; the database is unchanged
  /// @throws StoreException if the store is closing or its queue is full
  Outcome run();

  /// Returns the current progress. Thread-safe.
  Progress progress();

  /// Abandons the vacuum, unless the database has already been replaced. Thread-safe.
  void stop();
}
