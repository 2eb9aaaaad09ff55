package dev.verdigris.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/// The configuration of live queries.
///
/// @param directory where results are stored; created if missing
/// @param queriesMax the maximum number of live queries, at least 1; further ones are rejected.
///     Each needs about 2 KiB of memory in addition to its result on disk
/// @param idleTimeout how long a query without subscribers is retained
/// @param changeRetention how long changes are retained for clients that resume or are slow; the
///     last [#CHANGES_MIN] are retained longer
/// @param historyBytesMax the disk space for the retained changes of all queries. At the limit, the
///     oldest changes of the largest histories are deleted, regardless of age and [#CHANGES_MIN]
/// @param syncsChanges whether all queries are [durable][LiveQueries#makeDurable]
/// @param nanoClock a monotonic clock
public record LiveConfig(
    Path directory,
    int queriesMax,
    Duration idleTimeout,
    Duration changeRetention,
    long historyBytesMax,
    boolean syncsChanges,
    LongSupplier nanoClock) {
  public static final int QUERIES_MAX_DEFAULT = 20_000;
  public static final Duration IDLE_TIMEOUT_DEFAULT = Duration.ofMinutes(10);
  public static final Duration CHANGE_RETENTION_DEFAULT = Duration.ofMinutes(5);
  public static final long HISTORY_BYTES_MAX_DEFAULT = 128L << 20;

  /// The number of changes per query that are retained regardless of age.
  public static final int CHANGES_MIN = 500;

  /// The most changes per query that are retained, regardless of age.
  public static final int CHANGES_MAX = 1_000_000;

  public LiveConfig {
    if (queriesMax < 1) {
      throw new IllegalArgumentException("queriesMax must be at least 1, but is " + queriesMax);
    }
  }

  /// Creates a configuration with the default limit on the size of the history.
  public LiveConfig(
      Path directory,
      int queriesMax,
      Duration idleTimeout,
      Duration changeRetention,
      LongSupplier nanoClock) {
    this(
        directory,
        queriesMax,
        idleTimeout,
        changeRetention,
        HISTORY_BYTES_MAX_DEFAULT,
        false,
        nanoClock);
  }

  public LiveConfig withSyncedChanges(boolean isSynced) {
    return new LiveConfig(
        directory, queriesMax, idleTimeout, changeRetention, historyBytesMax, isSynced, nanoClock);
  }

  public static LiveConfig of(Path directory) {
    return new LiveConfig(
        directory,
        QUERIES_MAX_DEFAULT,
        IDLE_TIMEOUT_DEFAULT,
        CHANGE_RETENTION_DEFAULT,
        System::nanoTime);
  }
}
