package dev.verdigris.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/// How live queries are kept.
///
/// @param directory for results; made if it is not there
/// @param queriesMax live queries at once, from 1; beyond it new ones are refused. One takes about
///     2 KiB of memory beside its result on disk
/// @param idle how long a query without followers is kept
/// @param logKept how long changes are kept for clients that come back or are slow; the last
///     [#CHANGES_KEPT] are kept longer
/// @param nanoClock monotonic
public record LiveConfig(
    Path directory, int queriesMax, Duration idle, Duration logKept, LongSupplier nanoClock) {
  public static final int QUERIES_MAX_DEFAULT = 20_000;
  public static final Duration IDLE_DEFAULT = Duration.ofMinutes(10);
  public static final Duration LOG_KEPT_DEFAULT = Duration.ofMinutes(5);

  /// Changes of each query that are kept however old they are.
  public static final int CHANGES_KEPT = 500;

  /// Changes of each query that are kept at most, however young they are.
  public static final int CHANGES_MAX = 1_000_000;

  public LiveConfig {
    if (queriesMax < 1) {
      throw new IllegalArgumentException(queriesMax + " live queries");
    }
  }

  public static LiveConfig of(Path directory) {
    return new LiveConfig(
        directory, QUERIES_MAX_DEFAULT, IDLE_DEFAULT, LOG_KEPT_DEFAULT, System::nanoTime);
  }
}
