package dev.verdigris.node.settings;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.store.ReplicaConfig;
import java.nio.file.Path;

/// Where a node stores its data, and how it uses memory and the disk.
///
/// @param database the SQLite file, which is created if it does not exist
/// @param liveQueryDirectory the directory for the results of live queries
/// @param cacheKib the page cache that all connections share, at least [#CACHE_KIB_MIN]
/// @param durability what a commit waits for
/// @param walThresholdMib the size at which the node forces the write-ahead log to be emptied
public record StorageSettings(
    Path database,
    Path liveQueryDirectory,
    int cacheKib,
    ReplicaConfig.Durability durability,
    long walThresholdMib) {
  public static final int CACHE_KIB_MIN = 64;

  /// Small, because the rest of the file is in the operating system's cache, which releases memory
  /// on demand.
  public static final int CACHE_KIB_DEFAULT = 65_536;

  public static final long WAL_THRESHOLD_MIB_DEFAULT = 5_120;

  /// Returns the default settings for a database file.
  public static StorageSettings of(Path database) {
    return new StorageSettings(
        database,
        defaultLiveQueryDirectory(database),
        (int) limitToHeap(CACHE_KIB_DEFAULT),
        ReplicaConfig.Durability.NORMAL,
        WAL_THRESHOLD_MIB_DEFAULT);
  }

  public static Path defaultLiveQueryDirectory(Path database) {
    return database.toAbsolutePath().resolveSibling("subscriptions/" + database.getFileName());
  }

  /// Limits a default cache size to its share of the memory plan, so that it is small on a small host.
  public static long limitToHeap(long cacheKib) {
    return Math.min(cacheKib, MemoryPlan.PROCESS.pageCacheBytes() >> 10);
  }
}
