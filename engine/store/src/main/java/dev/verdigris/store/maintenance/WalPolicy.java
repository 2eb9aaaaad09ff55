package dev.verdigris.store.maintenance;

import java.time.Duration;

/// When the write-ahead log is restarted or truncated, and which readers count as blocking it.
///
/// @param thresholdBytes the size at which the log is truncated and blocking queries are logged, at
///     least 1 MiB. They are interrupted at [#INTERRUPT_FACTOR] times this size. A higher value
///     lets long queries run during heavy writes, at the cost of disk space and a longer crash
///     recovery.
/// @param restartBytes the size at which the log is restarted, and the size that its file keeps; at
///     most `thresholdBytes`
/// @param longReader the run time after which a query counts as blocking
public record WalPolicy(long thresholdBytes, long restartBytes, Duration longReader) {
  static final int INTERRUPT_FACTOR = 2;
  static final long RESTART_BYTES = 64L << 20;
  static final Duration LONG_READER = Duration.ofSeconds(10);

  public static WalPolicy of(long thresholdBytes) {
    return new WalPolicy(thresholdBytes, Math.min(thresholdBytes, RESTART_BYTES), LONG_READER);
  }
}
