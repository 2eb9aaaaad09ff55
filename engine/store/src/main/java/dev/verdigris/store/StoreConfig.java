package dev.verdigris.store;

/// The settings of a running node's store.
///
/// @param replica the location and settings of the database
/// @param readers the number of read connections for clients, 1 to 64; more help when queries wait
///     for the disk
/// @param localJobsMax the number of local transactions that may be queued for the writer; further
///     ones are rejected with a retryable error
/// @param walThresholdBytes the write-ahead log size at which the log is truncated, at least 1 MiB.
///     Queries that block this are logged, and are interrupted at twice the size.
/// @param reaper which tombstones are removed
public record StoreConfig(
    ReplicaConfig replica,
    int readers,
    int localJobsMax,
    long walThresholdBytes,
    ReaperConfig reaper) {
  public static final int READERS_DEFAULT = 4;
  public static final int LOCAL_JOBS_MAX_DEFAULT = 1_024;
  public static final long WAL_THRESHOLD_BYTES_DEFAULT = 5_120L << 20;
  public static final long WAL_THRESHOLD_BYTES_MIN = 1L << 20;

  public StoreConfig {
    if (readers < 1
        || readers > 64
        || localJobsMax < 1
        || walThresholdBytes < WAL_THRESHOLD_BYTES_MIN) {
      throw new IllegalArgumentException(
          "readers must be 1 to 64, localJobsMax positive and walThresholdBytes at least 1 MiB, but"
              + " they are "
              + readers
              + ", "
              + localJobsMax
              + " and "
              + walThresholdBytes);
    }
  }

  /// Creates a configuration that keeps all tombstones.
  public StoreConfig(ReplicaConfig replica, int readers, int localJobsMax, long walThresholdBytes) {
    this(replica, readers, localJobsMax, walThresholdBytes, ReaperConfig.OFF);
  }

  public StoreConfig with(ReaperConfig other) {
    return new StoreConfig(replica, readers, localJobsMax, walThresholdBytes, other);
  }

  public static StoreConfig of(ReplicaConfig replica) {
    return new StoreConfig(
        replica, READERS_DEFAULT, LOCAL_JOBS_MAX_DEFAULT, WAL_THRESHOLD_BYTES_DEFAULT);
  }
}
