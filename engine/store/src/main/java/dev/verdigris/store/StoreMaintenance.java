package dev.verdigris.store;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Monitors, reconfigures and compacts a store.
///
/// The methods may be called from any thread and block until done.
public interface StoreMaintenance {
  /// Returns the error that permanently stopped the writer, or null if the writer has not failed.
  @Nullable Throwable failure();

  /// Returns whether the disk accepts writes.
  Health health();

  /// Returns the free space on the database's disk. The value is up to one second old.
  DiskSpace room();

  /// Returns the number of client transactions committed since the store was opened.
  long clientWrites();

  StoreStats stats();

  ContentDigest digest();

  Vacuum.FreePages freePages();

  /// Returns the total size of the pages in use, whether in the database file or the write-ahead
  /// log.
  long usedBytes();

  /// Applies the settings that can change at run time: page cache size, durability, write-ahead log
  /// threshold and tombstone retention. Connections already opened with [ChangeSource#openReader]
  /// keep their cache size.
  void tune(StoreConfig config);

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
