package dev.verdigris.store;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.time.Duration;

/// The limits that a [StatementRegistry] enforces.
///
/// @param readTimeout how long a statement may occupy a read connection; zero for no limit
/// @param writeTimeout how long it may occupy the writer; zero for no limit
/// @param slowThreshold the running time from which it is logged; zero disables the log
/// @param memoryBytes the budget that all running statements and templates share
public record StatementLimits(
    Duration readTimeout, Duration writeTimeout, Duration slowThreshold, long memoryBytes) {
  /// No time limits, and the budget that the memory plan gives to statements.
  public static final StatementLimits DEFAULT =
      new StatementLimits(
          Duration.ZERO,
          Duration.ZERO,
          Duration.ofSeconds(5),
          MemoryPlan.PROCESS.limitBytes(MemoryUse.STATEMENTS));

  public StatementLimits {
    if (readTimeout.isNegative() || writeTimeout.isNegative() || slowThreshold.isNegative()) {
      throw new IllegalArgumentException("a time limit must not be negative");
    }
    if (memoryBytes < 1) {
      throw new IllegalArgumentException("memoryBytes must be positive, but is " + memoryBytes);
    }
  }
}
