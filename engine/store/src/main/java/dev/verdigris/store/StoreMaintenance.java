package dev.verdigris.store;

import dev.verdigris.crr.Engine;
import dev.verdigris.sqlite.SqliteException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Monitors, reconfigures and compacts a store.
///
/// The methods may be called from any thread and block until done.
public interface StoreMaintenance {
  /// Returns whether the disk accepts writes.
  Health health();

  /// Returns the free space on the database's disk. The value is up to one second old.
  DiskSpace diskSpace();

  /// Sets the listener for errors that show the database file to be damaged. It is called on the
  /// thread of the reader or writer that met the damage, and must not call the store.
  void onCorruption(Consumer<SqliteException> listener);

  /// Returns a number that identifies the writer's running job if other jobs are waiting for it, or
  /// else 0. Does not wait for the writer.
  long blockingWriterJob();

  /// Returns the number of remote versions that are stored but cannot be applied.
  long parkedVersionCount();

  /// The most versions that are parked. Further ones that cannot be applied are rejected.
  int PARKED_VERSIONS_MAX = Engine.PARKED_VERSIONS_MAX;

  /// Describes each limit that past tables and columns count towards, and of which 80 % is used.
  List<String> nearLimits();

  StoreStats stats();

  ContentDigest digest();

  Vacuum.FreePages freePages();

  /// Applies the settings that can change at run time: page cache size, durability, write-ahead log
  /// threshold and tombstone retention. Connections already opened with [ChangeSource#openReader]
  /// keep their cache size.
  void reconfigure(StoreConfig config);

  /// Copies the write-ahead log into the database file and truncates it. Writes are blocked
  /// meanwhile.
  ///
  /// @param readerTimeout how long to wait for readers that still use the log
  /// @return false if a reader still uses the log
  boolean checkpoint(Duration readerTimeout);

  /// Prepares a vacuum, which returns the free pages of the database file to the file system.
  ///
  /// @param maxWritePause the vacuum is abandoned, without changes, if it blocks writes for longer
  Vacuum vacuum(Duration maxWritePause);
}
